using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.Fleet;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Admission;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Install;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Live.Availability;
using ClusterPortal.Server.Live.Traffic;
using ClusterPortal.Server.Operations;
using ClusterPortal.Server.Planning;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Server.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Server.Pages;

/// <summary>The portal as the dashboard's pages see it, with the rights of the circuit's person.</summary>
public sealed partial class Portal(
    Refusals refusals, LiveClusters live, TopologyService topologies, ImportService imports, PlanService plans,
    AdmissionService admission, WhatIfService whatIf, OperationStore operationStore, ExportService exports,
    TrafficService traffic, ConnectionService connectionLists, AvailabilityService availability, IncidentService incidents,
    ReadinessService readiness, SealingKey sealing, DatabaseFailureLog failures,
    Past past, DemonstrationService demonstration, EventStore events, AccessStore access, AuditLog audit,
    UserService users, EnrolmentTokens enrolment, NodeCommand nodeCommand, CollectService collecting, AgentCatalog catalog,
    IncidentFiles incidentFiles, DrainOrigins drains, AcknowledgementService acknowledgements, AlertSettingsService alertSettings,
    Audience audience, AlertTest alertTest, SilenceService silences, RecipientEdits recipients, MailServerService mail,
    NavigationManager navigation) : IPortal
{
    private const int MaxRevisions = 1_000;

    [FiltersClusters]
    public Task<bool> LacksSealingKey() => Task.FromResult(sealing.File is null && Actor.Has(Roles.Admin));

    [FiltersClusters]
    public Feed<IReadOnlyList<ClusterSummary>> WatchClusters() => Actor.Visible(live.WatchOverview());

    public Feed<ClusterStatus>? WatchCluster(string cluster) => live.Find(cluster)?.Snapshots.Watch();

    [FiltersClusters]
    public Task<IReadOnlyList<SearchHit>> Search(string text)
    {
        var visible = live.All.Select(cluster => cluster.Head).Where(head => Actor.Rights.Allows(head.Name, Roles.Viewer));
        return Task.FromResult(FleetSearch.Find(visible.Select(head => head.Topology), text));
    }

    public async Task<EventPage> Events(string cluster, EventQuery query, CancellationToken cancellationToken = default) =>
        live.Find(cluster) is { } found
            ? found.WithoutSecrets(await events.PageAsync(found.Head.Id, found.Head.Name, query, cancellationToken))
            : new EventPage([], null);

    public async Task<IReadOnlyList<RevisionInfo>> Revisions(string cluster, CancellationToken cancellationToken = default) =>
        await topologies.RevisionsAsync(cluster, before: null, MaxRevisions, cancellationToken) ?? [];

    public async Task<ClusterTopology?> Revision(string cluster, long number, CancellationToken cancellationToken = default) =>
        (await topologies.RevisionAsync(cluster, number, cancellationToken))?.Topology;

    public async Task<IReadOnlyList<TopologyChange>> Diff(string cluster, long from, long to, CancellationToken cancellationToken = default) =>
        (await topologies.DiffAsync(cluster, from, to, cancellationToken)).Value ?? [];

    public Task<Answer<IReadOnlyDictionary<string, RevisionInfo>>> DrainOrigins(
        string cluster, string service, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Viewer, async _ => live.Find(cluster) is { } there
            ? Answers.Ok(await drains.OfAsync(there.Head, service, cancellationToken))
            : Answers.NoCluster<IReadOnlyDictionary<string, RevisionInfo>>(cluster));

    public Task<TopologyDocument> Topology(string cluster, CancellationToken cancellationToken = default) =>
        Task.FromResult(topologies.Document(cluster) ?? new("", "", 0));

    public Task<Answer<TopologyPlan>> Plan(string cluster, string document, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Viewer, actor => TopologyText.Parse(document) is { Error.Problems: { } problems }
            ? Task.FromResult(Answers.Ok(new TopologyPlan(problems, [])))
            : plans.PlanAsync(cluster, ReadEdited(cluster, document), actor.Has(Roles.Admin), cancellationToken));

    public Task<Answer<AgentDescription>> DescribeAgent(string cluster, string agent, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, async _ =>
            live.Find(cluster) is { } there && await catalog.DescribeAsync(there, agent, cancellationToken) is { } description
                ? Answers.Ok(description)
                : Answers.Not<AgentDescription>(Codes.Unreachable, $"No connected node has described {agent}."));

    public Task<Answer<RevisionInfo>> Save(
        string cluster, string document, string etag, string why, string? accept, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, async actor => TopologyText.Parse(document) is { Error: { } error }
            ? new Answer<RevisionInfo>(null, error)
            : (await admission.SaveAsync(new(actor, cluster, ReadEdited(cluster, document), etag, why), new(Accept: accept),
                cancellationToken)).Answer);

    public Task<Answer<TopologyPlan>> PlanRollback(string cluster, long number, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, _ => plans.PlanRollbackAsync(cluster, number, askNodes: true, cancellationToken));

    public Task<Answer<RevisionInfo>> Rollback(
        string cluster, long number, string etag, string why, string? accept, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, async actor =>
        {
            var edit = await topologies.RollbackEditAsync(actor, cluster, number, etag, why, cancellationToken);
            return edit.Error is { } error ? new Answer<RevisionInfo>(null, error)
                : (await admission.SaveAsync(edit.Value!, new(Accept: accept), cancellationToken)).Answer;
        });

    public Task<Answer<TopologyPlan>> PlanCreation(string document, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, async actor => TopologyText.Parse(document) is { Error: { } error }
            ? new Answer<TopologyPlan>(null, error)
            : Answers.Ok(await topologies.PlanCreationAsync(actor, CanonicalJson.Read(document), cancellationToken)));

    public Task<Answer<ClusterInfo>> Create(string document, string why, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => TopologyText.Parse(document) is { Error: { } error }
            ? Task.FromResult(new Answer<ClusterInfo>(null, error))
            : topologies.CreateAsync(actor, CanonicalJson.Read(document), why, cancellationToken));

    public Task<Answer<bool>> Delete(string cluster, string etag, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => admission.DeleteAsync(actor, cluster, etag, force: true, cancellationToken));

    public Task<Answer<ImportReport>> PreviewImport(ImportRequest request, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => Task.Run(() => imports.PreviewAsync(actor, request, cancellationToken), cancellationToken));

    public Task<Answer<ClusterInfo>> Import(ImportRequest request, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => imports.ImportAsync(actor, request, cancellationToken));

    public Task<Answer<bool>> Demonstrate(string cluster, string verb, string node, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Operator, actor => demonstration.DoAsync(actor, cluster, verb, node, cancellationToken));

    public Task<Answer<CreatedEnrollmentToken>> CreateEnrollmentToken(
        string cluster, string? node, int minutes, bool isProbe = false, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, async actor =>
        {
            var kind = isProbe ? AgentKinds.Probe : AgentKinds.Agent;
            var created = await enrolment.CreateAsync(actor, new(cluster, kind, minutes) { Node = node }, cancellationToken);
            return nodeCommand.AddTo(created, navigation.BaseUri);
        });

    public Task<Answer<CreatedEnrollmentToken>> CreateSharedCommand(
        string cluster, string kind, int machines, int minutes, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, async actor =>
        {
            var created = await enrolment.CreateAsync(actor, new(cluster, kind, minutes) { Machines = machines }, cancellationToken);
            return nodeCommand.AddTo(created, navigation.BaseUri);
        });

    /// <summary>A document whose shape has been checked, as the next revision of that cluster.</summary>
    private ClusterTopology ReadEdited(string cluster, string document)
    {
        var written = CanonicalJson.Read(document);
        return live.Find(cluster) is { } there ? OmittedFields.Fill(written, document, there.Head.Topology) : written;
    }
}
