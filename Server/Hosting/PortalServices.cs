using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Admission;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Api;
using ClusterPortal.Server.Api.OpenApi;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Drills;
using ClusterPortal.Server.Install;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Live.Availability;
using ClusterPortal.Server.Live.Traffic;
using ClusterPortal.Server.Monitoring;
using ClusterPortal.Server.Operations;
using ClusterPortal.Server.Pages;
using ClusterPortal.Server.Planning;
using ClusterPortal.Server.Replication;
using ClusterPortal.Server.Support;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Server.Trials;
using ClusterPortal.Server.WhatIf;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Hosting;

/// <summary>Everything but the database.</summary>
public static class PortalServices
{
    /// <summary>The longest that an agent says in one piece is a service with all its real servers: this is room for 20,000.</summary>
    private const int MaxAgentMessage = 8 * 1024 * 1024;

    /// <summary>What a browser sends at once, such as a pasted document.</summary>
    private const int MaxPageMessage = 512 * 1024;

    public static void Add(IServiceCollection services, IConfiguration configuration)
    {
        services.AddSingleton(TimeProvider.System);
        services.AddSingleton(new DemonstrationOptions(configuration["Demonstration:Control"], configuration["Demonstration:Cluster"]));
        services.AddSingleton<LiveClusters>();
        services.AddSingleton<ClusterLoader>();
        services.AddSingleton<ReadYourWrites>();
        services.AddSingleton<LiveSync>();
        services.AddHostedService(s => s.GetRequiredService<LiveSync>());
        services.AddSingleton<Past>().AddSingleton<DrainOrigins>();
        services.AddHostedService(s => s.GetRequiredService<Past>());
        services.AddHostedService<ReportSender>();
        services.AddSingleton<ReportReceiver>();
        services.AddHostedService(s => s.GetRequiredService<ReportReceiver>());
        services.AddHostedService<Ticker>();
        AddDatabaseUpkeep(services);
        AddAgents(services);
        services.AddSingleton<PortalEvents>();
        services.AddHostedService(s => s.GetRequiredService<PortalEvents>());
        services.AddSingleton<Bootstrap>();
        services.AddSingleton<Startup>();
        services.AddSingleton<SignInGuard>();
        services.AddSingleton<TopologyService>();
        services.AddSingleton<ImportService>();
        services.AddSingleton<ExportService>();
        services.AddSingleton<SupportReport>();
        services.AddSingleton<DemonstrationService>();
        AddOperations(services);
        AddAlerts(services);
        AddHistory(services);
        AddInstallation(services);
        services.AddSingleton<UserService>();
        AccessRules.Add(services, configuration);
        RequestLimits.Add(services, configuration);
        AddJson(services);
        DashboardHost.Add(services);
        services.AddProblemDetails(o => o.CustomizeProblemDetails = Problems.Complete);
        services.AddExceptionHandler(Problems.Configure);
        services.AddAntiforgery(o => o.Cookie.Name = "clusterportal-form");
        MetricsExport.Add(services);
        ApiDescription.Add(services);
    }

    private static void AddDatabaseUpkeep(IServiceCollection services)
    {
        services.AddHostedService<Retention>();
        services.AddHostedService<DatabaseWatch>();
    }

    private static void AddAgents(IServiceCollection services)
    {
        services.AddSingleton<AgentDirectory>();
        services.AddSingleton<AgentConnections>();
        services.AddSingleton<RemoteAgents>();
        services.AddSingleton<CloneArbiter>();
        services.AddSingleton<IdentityClaims>();
        services.AddSingleton<Pacing>();
        services.AddSingleton<ForwardedCommands>();
        services.AddSingleton<AgentCommands>();
        services.AddSingleton<AgentCatalog>();
        services.AddSingleton<AgentNonces>();
        services.AddSingleton<AgentReception>();
        services.AddSingleton<ReturnBarrier>();
        services.AddSingleton<Adoption>();
        services.AddSingleton<AgentEvents>();
        services.AddSingleton<EventWriter>();
    }

    /// <summary>What takes its time, and what is asked before it.</summary>
    private static void AddOperations(IServiceCollection services)
    {
        services.AddSingleton<OperationRunner>();
        services.AddHostedService<OperationAdopter>();
        services.AddSingleton<ActionService>();
        services.AddSingleton<NodeSilences>();
        services.AddSingleton<CollectService>();
        services.AddSingleton<WatchCollector>().AddHostedService<WatchRounds>();
        services.AddSingleton<WatchEnding>();
        services.AddSingleton<CutOverService>();
        services.AddSingleton(s => s.GetRequiredService<CutOverService>().Resuming(Shared.Contracts.OperationKind.TakeOver));
        services.AddSingleton(s => s.GetRequiredService<CutOverService>().Resuming(Shared.Contracts.OperationKind.HandBack));
        services.AddSingleton(s => s.GetRequiredService<CutOverService>().Resuming(Shared.Contracts.OperationKind.CheckTakeOver));
        foreach (var kind in ActionOrigin.Kinds)
            services.AddSingleton<IResumable>(s => new Resumable(kind, s.GetRequiredService<ActionService>().ResumeAsync));
        services.AddSingleton<KeyRotation>();
        services.AddSingleton<IResumable>(s => s.GetRequiredService<KeyRotation>());
        services.AddSingleton<RolloutServices>().AddSingleton<TrialService>();
        services.AddSingleton<ChangeWatchStore>().AddSingleton<ChangeWatch>().AddHostedService(s => s.GetRequiredService<ChangeWatch>());
        services.AddSingleton<IResumable>(s => s.GetRequiredService<TrialService>());
        services.AddSingleton<WhatIfService>();
        services.AddSingleton<ReadinessService>();
        services.AddHostedService<ReadinessWatch>();
        services.AddSingleton<DrillService>();
        services.AddSingleton<PlanService>();
        services.AddSingleton<Situations>();
        services.AddSingleton<AdmissionService>();
    }

    private static void AddHistory(IServiceCollection services)
    {
        services.AddSingleton<TrafficMarks>();
        services.AddSingleton<TrafficService>();
        services.AddSingleton<ConnectionService>();
        services.AddHostedService<TrafficRecorder>();
        services.AddHostedService<TrafficRollup>();
        services.AddSingleton<AvailabilityService>().AddSingleton<IncidentService>().AddSingleton<IncidentFiles>();
        services.AddHostedService<FirstStartRecorder>();
        services.AddSingleton<PortalClock>();
        services.AddHostedService<AvailabilityRecorder>();
        services.AddHostedService<StoredOutageLoader>();
    }

    private static void AddInstallation(IServiceCollection services)
    {
        services.AddSingleton<Enrolment>().AddSingleton<EnrolmentTokens>().AddSingleton<InstallCheck>();
        services.AddSingleton<PortalCertificate>();
        services.AddSingleton<PublicAddress>();
        services.AddSingleton<AgentDownloads>();
        services.AddSingleton<NodeCommand>();
    }

    private static void AddAlerts(IServiceCollection services)
    {
        services.AddSingleton<MailSettings>().AddSingleton<MailSender>().AddSingleton<MailServerService>();
        services.AddSingleton<WebhookSender>();
        services.AddSingleton<SilenceService>().AddSingleton<AcknowledgementService>();
        services.AddSingleton<Audience>().AddSingleton<AlertSettingsService>().AddSingleton<Courier>();
        services.AddSingleton<RecipientEdits>();
        services.AddSingleton<AlertTest>();
        services.AddSingleton<RollbackAlert>();
        services.AddSingleton<UnstoredDeliveries>();
        services.AddSingleton<UpkeepWatch>().AddHostedService(s => s.GetRequiredService<UpkeepWatch>());
        services.AddHostedService<AlertWatch>();
        services.AddHostedService<AlertSender>();
    }

    private static void AddJson(IServiceCollection services)
    {
        services.Configure<RouteHandlerOptions>(o => o.ThrowOnBadRequest = true); // so that the problem says what was not understood
        services.ConfigureHttpJsonOptions(o =>
        {
            o.SerializerOptions.AllowOutOfOrderMetadataProperties = true;
            o.SerializerOptions.UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow; // a misspelt member is a mistake, not a default
            o.SerializerOptions.RespectNullableAnnotations = true;
            o.SerializerOptions.RespectRequiredConstructorParameters = true;
            o.SerializerOptions.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull;
            o.SerializerOptions.Converters.Add(new JsonStringEnumConverter());
            o.SerializerOptions.TypeInfoResolver = new DefaultJsonTypeInfoResolver().WithAddedModifier(RequestLists.Limit);
        });
        services.AddSignalR(o =>
        {
            o.MaximumReceiveMessageSize = MaxPageMessage;
            o.KeepAliveInterval = TimeSpan.FromSeconds(5);
            o.ClientTimeoutInterval = TimeSpan.FromSeconds(15);
        }).AddHubOptions<AgentHub>(o =>
        {
            o.MaximumReceiveMessageSize = MaxAgentMessage;
            o.KeepAliveInterval = TimeSpan.FromSeconds(12); // the answers to reports come sooner; agents wait 35 s
        }).AddJsonProtocol(o =>
        {
            o.PayloadSerializerOptions.TypeInfoResolverChain.Insert(0, ContractJson.Default);
            o.PayloadSerializerOptions.TypeInfoResolverChain.Add(new DefaultJsonTypeInfoResolver()); // for the live hub
            o.PayloadSerializerOptions.AllowOutOfOrderMetadataProperties = true;
            o.PayloadSerializerOptions.RespectNullableAnnotations = true; // a null where none belongs is refused at the door
            o.PayloadSerializerOptions.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull;
        });
    }
}
