using System.Threading.Channels;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.History;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests.Fakes;

/// <summary>A portal without a portal: answers what it was given, remembers what it was asked, pushes through channels.</summary>
public sealed partial class FakePortal : IPortal
{
    private readonly Channel<IReadOnlyList<ClusterSummary>> _clusters = Channel.CreateUnbounded<IReadOnlyList<ClusterSummary>>();
    private readonly Channel<ClusterStatus> _cluster = Channel.CreateUnbounded<ClusterStatus>();

    public ClusterOperation? LastApply { get; private set; }

    public PortalUser? User { get; set; } = new("ada", Roles.Admin);

    public ClusterStatus Status { get; set; } = Samples.Healthy();

    /// <value>Besides <see cref="Status"/>.</value>
    public List<ClusterStatus> Others { get; } = [];

    public DateTimeOffset Now { get; set; } = Samples.Now;

    public IReadOnlyList<ClusterSummary>? Clusters { get; set; }

    public List<ClusterEvent> History { get; } = [.. Samples.Events()];

    public List<EventQuery> Queries { get; } = [];

    /// <value>The traffic of so many hours; null: a sample.</value>
    public Func<int, TrafficHistory>? Recorded { get; set; }

    /// <value>Calls that change something, in order.</value>
    public List<string> Calls { get; } = [];

    public string? LastPassword { get; private set; }

    public PortalError? Refusal { get; set; }

    public TopologyDocument Document { get; set; } = new(CanonicalJson.WriteIndented(Samples.Topology()), "\"12\"", 12);

    public TopologyPlan PlanToGive { get; set; } = new([], [new("/nodes/web1/priority", "changed", "50", "60")]);

    public ImportReport? Report { get; set; }

    public List<ImportRequest> Imports { get; } = [];

    public void Push(ClusterStatus status)
    {
        Status = status;
        _cluster.Writer.TryWrite(status);
    }

    public void Push(IReadOnlyList<ClusterSummary> clusters) => _clusters.Writer.TryWrite(clusters);

    public Task<PortalUser?> WhoAmI() => Task.FromResult(User);

    public Task<bool> LacksSealingKey() => Task.FromResult(false);

    public Feed<IReadOnlyList<ClusterSummary>> WatchClusters() =>
        new(Clusters ?? ClusterJudge.WorstFirst(Others.Prepend(Status).Select(s => ClusterJudge.Summary(s, Now))), _clusters.Reader.ReadAllAsync());

    public Feed<ClusterStatus>? WatchCluster(string cluster) =>
        Find(cluster) is { } status ? new Feed<ClusterStatus>(status, _cluster.Reader.ReadAllAsync()) : null;

    public Task<EventPage> Events(string cluster, EventQuery query, CancellationToken cancellationToken = default)
    {
        Queries.Add(query);
        var found = History
            .Where(e => query.Node is null || e.Node == query.Node)
            .Where(e => query.Kind is null || e.Kind == query.Kind)
            .Where(e => query.Severity is null || e.Severity >= query.Severity)
            .ToList();
        return Task.FromResult(new EventPage(found, query.Cursor is null && found.Count > 3 ? "next" : null));
    }

    public Task<Answer<IReadOnlyList<ClusterEvent>>> ServerEvents(
        string cluster, DateTimeOffset? at, CancellationToken cancellationToken = default) =>
        Task.FromResult(Answers.Ok<IReadOnlyList<ClusterEvent>>(
            History.FindAll(e => e.Kind is EventKind.CheckFailed or EventKind.CheckRecovered or EventKind.OperatorAction)));

    public List<RevisionInfo> LaterRevisions { get; } = [];

    public Task<Answer<FailoverReadiness>> Readiness(string cluster, CancellationToken cancellationToken = default) =>
        Task.FromResult(Answers.Ok(TrafficSamples.AtRisk));

    public Task<Answer<IncidentPage>> Incidents(string cluster, IncidentQuery query, CancellationToken cancellationToken = default)
    {
        IncidentReads++;
        return Task.FromResult(Answers.Ok(cluster == "fresh" ? new([], null, 0, 0) : SamplesServed.Incidents(query, query.At ?? Now)));
    }

    public int IncidentReads { get; private set; }

    /// <value>Besides the samples.</value>
    public List<Incident> MoreIncidents { get; } = [];

    public int HistoryReads { get; private set; }

    public Task<Answer<IncidentSelection>> FindIncidents(
        string cluster, IncidentFilter filter, TimeRange range, CancellationToken cancellationToken = default)
    {
        HistoryReads++;
        return Task.FromResult(Answers.Ok(filter.Apply(IncidentsOf(cluster), range)));
    }

    public Task<Answer<IReadOnlyList<AvailabilityRow>>> AvailabilityByPeriod(string cluster,
        IReadOnlyList<(SubjectKind Kind, string Name)> subjects, IReadOnlyList<TimeRange> periods,
        CancellationToken cancellationToken = default)
    {
        var times = periods.Select(period => cluster == "fresh" ? new(0, 0, 0) : Spent(period)).ToList();
        var rows = subjects.Select(subject => new AvailabilityRow(subject.Kind, subject.Name, times));
        return Task.FromResult(Answers.Ok<IReadOnlyList<AvailabilityRow>>([.. rows]));

        ServedTime Spent(TimeRange period)
        {
            var within = IncidentsOf(cluster).Where(one => one.StartedAt >= period.From && one.StartedAt < period.To);
            var down = within.Sum(one => one.DowntimeMs ?? 0);
            return new((long)(period.To - period.From).TotalMilliseconds - down, down, 0);
        }
    }

    public MailForm Mail { get; set; } = new() { Port = "587", Security = "starttls" };

    public Task<Answer<bool>> HasMailServer(CancellationToken cancellationToken = default) =>
        Task.FromResult(Answers.Ok(Mail.Host.Length > 0));

    public Task<Answer<MailForm>> ReadMailServer(CancellationToken cancellationToken = default) => Task.FromResult(Answers.Ok(Mail));

    public Task<Answer<bool>> SaveMailServer(MailForm form, string password, CancellationToken cancellationToken = default)
    {
        Mail = form with { HasPassword = password.Length > 0 };
        return Give($"save mail {form.Host}:{form.Port} {password}", true);
    }

    public Task<Answer<bool>> RemoveMailServer(long version, CancellationToken cancellationToken = default) =>
        Give($"remove mail {version}", true);

    public Task<Answer<RecipientTest>> TestMailServer(
        MailForm form, string password, string recipient, CancellationToken cancellationToken = default) =>
        Give($"test mail {form.Host} {recipient}", new RecipientTest(recipient, Delivered: true, Error: null));

    public Task<Answer<TrafficHistory>> Traffic(
        string cluster, string service, int hours, string? realServer, DateTimeOffset? at, CancellationToken cancellationToken = default) =>
        Task.FromResult(Answers.Ok(Recorded?.Invoke(hours) ?? TrafficSamples.History(at ?? Now, hours, realServer)));

    /// <summary>One connection of the client that was asked for, in a list that is cut.</summary>
    public Task<Answer<ConnectionList>> Connections(
        string cluster, string service, ConnectionFilter filter, CancellationToken cancellationToken = default)
    {
        ConnectionEntry one = new("TCP", filter.Client + ":40000", "192.168.2.254:80", filter.RealServer ?? "", "ESTABLISHED", 899);
        return Task.FromResult(Answers.Ok(new ConnectionList(["lvs-master"], [one], filter.Limit, ConnectionListEnd.Limit, 101)));
    }

    public Task<IReadOnlyList<RevisionInfo>> Revisions(string cluster, CancellationToken cancellationToken = default) =>
        Task.FromResult<IReadOnlyList<RevisionInfo>>(
        [
            .. LaterRevisions,
            new(12, Now.AddHours(-1), "ada", "raise web1", new string('a', 64), 1),
            new(11, Now.AddDays(-1), "ada", "import", new string('b', 64), 42),
        ]);

    public Task<ClusterTopology?> Revision(string cluster, long number, CancellationToken cancellationToken = default) =>
        Task.FromResult(Earlier.GetValueOrDefault(number) ?? (number <= 12 ? CanonicalJson.Parse(Document.Json).Topology : null));

    /// <value>The revisions that differ from <see cref="Document"/>.</value>
    public Dictionary<long, ClusterTopology> Earlier { get; } = [];

    public Task<IReadOnlyList<TopologyChange>> Diff(string cluster, long from, long to, CancellationToken cancellationToken = default) =>
        Task.FromResult<IReadOnlyList<TopologyChange>>([new("/nodes/web1/priority", "changed", "50", "60")]);

    public Task<TopologyDocument> Topology(string cluster, CancellationToken cancellationToken = default) =>
        Task.FromResult(Others.Find(s => s.Cluster.Name == cluster) is { } other ? new TopologyDocument(CanonicalJson.WriteIndented(other.Topology), other.Cluster.ETag, other.Cluster.Revision) : Document);

    public Task<Answer<TopologyPlan>> Plan(string cluster, string document, CancellationToken cancellationToken = default) =>
        Give($"plan {cluster}", PlanOf?.Invoke(document) ?? PlanToGive);

    /// <value>The plan of a document, where it is not <see cref="PlanToGive"/>.</value>
    public Func<string, TopologyPlan?>? PlanOf { get; init; }

    public Task<Answer<TopologyPlan>> PlanCreation(string document, CancellationToken cancellationToken = default) =>
        Task.FromResult(new Answer<TopologyPlan>(PlanToGive, null));

    public Task<Answer<RevisionInfo>> Save(
        string cluster, string document, string etag, string why, string? accept, CancellationToken cancellationToken = default) =>
        Give($"save {cluster} {etag} {why} {document}", new RevisionInfo(13, Now, "ada", why, new string('c', 64), 1));

    public Task<Answer<TopologyPlan>> PlanRollback(string cluster, long number, CancellationToken cancellationToken = default) =>
        Task.FromResult(Answers.Ok(PlanToGive));

    public Task<Answer<RevisionInfo>> Rollback(
        string cluster, long number, string etag, string why, string? accept, CancellationToken cancellationToken = default) =>
        Give($"rollback {cluster} {number} {etag} {why}", new RevisionInfo(13, Now, "ada", why, new string('c', 64), 1));

    public Task<Answer<ClusterOperation>> StageRollback(
        string cluster, long number, string etag, string why, string? accept, CancellationToken cancellationToken = default) =>
        Within(accept, $"stage rollback {cluster} {number} {etag} {why}", Operation(OperationKind.Apply, "revision 13") with { Revision = 13 });

    public Task<Answer<TopologyPlan>> ActionPlan { get; set; } = Task.FromResult(Answers.Ok(new TopologyPlan([], [])));

    public Task<Answer<TopologyPlan>> PlanAction(
        string cluster, OperationRequest request, CancellationToken cancellationToken = default) =>
        ActionPlan;

    public Task<Answer<ClusterOperation>> Apply(
        string cluster, string document, string etag, string why, string? accept, CancellationToken cancellationToken = default) =>
        Within(accept, $"apply {cluster} {etag} {why} {document}", LastApply = Operation(OperationKind.Apply, "revision 13") with { Revision = 13 });

    public List<ExportedFile> Files { get; init; } = [new("topology.json", "{}")];

    public Task<Answer<IReadOnlyList<ExportedFile>>> Export(string cluster, string format, long? revision = null, CancellationToken cancellationToken = default) =>
        Give<IReadOnlyList<ExportedFile>>($"export {cluster} {format} {revision}", Files);

    public WhatIfAnswer Prediction { get; set; } = new();

    public Task<Answer<WhatIfAnswer>> WhatIf(string cluster, WhatIfQuestion question, CancellationToken cancellationToken = default) => Give($"what if {cluster}", Prediction);

    public Dictionary<string, AgentMetadata> Agents { get; } = new(StringComparer.Ordinal);

    public Task<Answer<AgentDescription>> DescribeAgent(string cluster, string agent, CancellationToken cancellationToken = default) =>
        Task.FromResult(new Answer<AgentDescription>(
            Refusal is null ? new(Agents.ContainsKey(agent), Agents.GetValueOrDefault(agent)) : null, Refusal));

    public Task<IReadOnlyList<DrillPlan>> DrillPresets(string cluster, CancellationToken cancellationToken = default) =>
        Task.FromResult(Presets);

    public IReadOnlyList<DrillPlan> Presets { get; set; } = [new("firewall", [new("1", [new("web1", "web2")], 20)])];

    public Task<Answer<ClusterOperation>> Drill(string cluster, DrillPlan plan, CancellationToken cancellationToken = default) => Give($"drill {cluster} {plan.Name}", Operation(OperationKind.Drill, plan.Name));

    public Task<Answer<ClusterOperation>> Start(
        string cluster, OperationRequest request, string? accept, CancellationToken cancellationToken = default) =>
        Within(accept, $"start {(LastRequest = request).Kind} {cluster} {request.Node ?? request.Group ?? request.Service ?? request.Target}", Operation(request.Kind, request.Node ?? request.Group ?? request.Service ?? cluster));

    public Task<Answer<TopologyPlan>> PlanCancel(string cluster, Guid operation, CancellationToken cancellationToken = default) =>
        ActionPlan;

    public Task<Answer<ClusterOperation>> Cancel(
        string cluster, Guid operation, string? accept, CancellationToken cancellationToken = default) =>
        Within(accept, $"cancel {cluster} {operation}", Operation(OperationKind.Apply, "revision 13") with { Id = operation, State = OperationState.Cancelled });

    public Task<IReadOnlyList<ClusterOperation>> Operations(string cluster, CancellationToken cancellationToken = default) => Task.FromResult(Status.Operations);

    public Task<ClusterStatus?> StatusAt(string cluster, DateTimeOffset at, CancellationToken cancellationToken = default) => Task.FromResult(Find(cluster) is { } status ? status with { At = at } : null);

    private ClusterOperation Operation(string kind, string subject) => new() { Id = Guid.NewGuid(), Kind = kind, Subject = subject, By = "ada", StartedAt = Now, State = OperationState.Running, MayCancel = true };

    public Task<Answer<ClusterInfo>> Create(string document, string why, CancellationToken cancellationToken = default) =>
        Give("create", Status.Cluster with { Name = CanonicalJson.Read(document).Name });

    public Task<Answer<bool>> Delete(string cluster, string etag, CancellationToken cancellationToken = default) => Give($"delete {cluster} {etag}", true);

    public List<(CollectRequest Request, bool DryRun)> Collections { get; } = [];

    public Task<Answer<ImportReport>> Collect(string cluster, CollectRequest request, bool dryRun,
        CancellationToken cancellationToken = default)
    {
        Collections.Add((request, dryRun));
        return Task.FromResult(Answers.Ok(new ImportReport { Lines = [], Differences = [new("The advert interval differs.", [])] }));
    }

    public Task PreviewDelay { get; set; } = Task.CompletedTask;

    public async Task<Answer<ImportReport>> PreviewImport(ImportRequest request, CancellationToken cancellationToken = default)
    {
        Imports.Add(request);
        await PreviewDelay;
        return await Give("preview " + request.Name, Report ?? ClusterPortal.Shared.Formats.Importer.Read(request));
    }

    public Task<Answer<ClusterInfo>> Import(ImportRequest request, CancellationToken cancellationToken = default)
    {
        Imports.Add(request);
        return Give("import " + request.Name, Status.Cluster with { Name = request.Name });
    }

    public Task<Answer<bool>> Demonstrate(string cluster, string verb, string node, CancellationToken cancellationToken = default) => Give($"demo {verb} {cluster} {node}", true);

    public Task<IReadOnlyList<UserInfo>> Users(CancellationToken cancellationToken = default) =>
        Task.FromResult<IReadOnlyList<UserInfo>>([new("ada", Roles.Admin, Now.AddDays(-3), Now.AddMinutes(-1), "\"a1\""), new("li", Roles.Viewer, Now.AddDays(-2), null, "\"b2\"")]);

    public Task<Answer<UserInfo>> SaveUser(
        string name, Grant grant, string? password, string? etag, CancellationToken cancellationToken = default)
    {
        LastPassword = password;
        return Give($"user {name} {Words(grant)} {etag}", new UserInfo(name, grant.Role, Now, null, "\"c3\""));
    }

    public Task<Answer<ClusterAlerts>> TestAlerts(string cluster, CancellationToken cancellationToken = default) =>
        Give($"test alerts {cluster}", ClusterAlerts.None);

    public Task<Answer<RecipientTest>> TestRecipient(string cluster, string recipient, CancellationToken cancellationToken = default) =>
        Give($"test {cluster} {recipient}", new RecipientTest(recipient, false, "HTTP 404"));

    public Task<Answer<RevisionInfo>> AddRecipient(string cluster, string recipient, CancellationToken cancellationToken = default) =>
        Give<RevisionInfo>($"add recipient {cluster} {recipient}", null!);

    public Task<Answer<RevisionInfo>> RemoveRecipient(
        string cluster, int index, string etag, CancellationToken cancellationToken = default) =>
        Give<RevisionInfo>($"remove recipient {cluster} {index}", null!);

    public Task<Answer<ClusterAlerts>> Silence(
        string cluster, string? node, int minutes, string reason, CancellationToken cancellationToken = default) =>
        Give($"silence {cluster} {node} {minutes} {reason}", ClusterAlerts.None);

    public Task<Answer<ClusterAlerts>> EndSilence(string cluster, string? node, CancellationToken cancellationToken = default) =>
        Give($"end silence {cluster} {node}", ClusterAlerts.None);

    public Task<Answer<bool>> DeleteUser(string name, string etag, CancellationToken cancellationToken = default) => Give($"delete user {name} {etag}", true);

    public Task<IReadOnlyList<TokenInfo>> Tokens(CancellationToken cancellationToken = default) =>
        Task.FromResult<IReadOnlyList<TokenInfo>>([new(Guid.Empty, "ci", Roles.Operator, Now.AddDays(-3), Now.AddDays(27), null, "\"d4\"")
        {
            Clusters = ["web-pair"],
        }]);

    public Task<Answer<CreatedToken>> CreateToken(string name, Grant grant, int days, CancellationToken cancellationToken = default) =>
        Give($"token {name} {Words(grant)} {days}",
            new CreatedToken(new(Guid.NewGuid(), name, grant.Role, Now, Now.AddDays(days), null, "\"e5\""), "cp_secret_once"));

    private static string Words(Grant grant) => string.Join(' ', [grant.Role, .. grant.Clusters ?? []]);

    public Task<Answer<bool>> RevokeToken(Guid id, string etag, CancellationToken cancellationToken = default) => Give($"revoke {id} {etag}", true);

    public Task<IReadOnlyList<EnrollmentTokenInfo>> EnrollmentTokens(CancellationToken cancellationToken = default) =>
        Task.FromResult<IReadOnlyList<EnrollmentTokenInfo>>([new(Guid.Empty, "web-pair", "web1", "agent", Now.AddMinutes(-5), Now.AddMinutes(55), null, null)]);

    public Task<Answer<bool>> RevokeEnrollmentToken(Guid id, CancellationToken cancellationToken = default) =>
        Give($"revoke enrolment {id}", true);

    public Task<Answer<CreatedEnrollmentToken>> CreateSharedCommand(
        string cluster, string kind, int machines, int minutes, CancellationToken cancellationToken = default) =>
        Give($"{kind} {cluster} on {machines} machines {minutes}", new CreatedEnrollmentToken(
            new(Guid.Empty, cluster, null, kind, Now, Now.AddMinutes(minutes), null, null) { Machines = machines }, "enrol_secret_once")
        {
            Command = "echo enrol_secret_once | enrol",
            PortalUrl = "http://localhost",
            Installs = HasDownloads,
        });

    public Task<Answer<CreatedEnrollmentToken>> CreateEnrollmentToken(
        string cluster, string? node, int minutes, bool isProbe = false, CancellationToken cancellationToken = default) =>
        Give($"enrol {cluster} {node} {minutes}{(isProbe ? " as probe" : "")}", new CreatedEnrollmentToken(
            new(Guid.NewGuid(), cluster, node, isProbe ? "probe" : "agent", Now, Now.AddMinutes(minutes), null, null), "enrol_secret_once")
        {
            Command = "echo enrol_secret_once | enrol",
            PortalUrl = "http://localhost",
            Installs = HasDownloads,
        });

    public bool HasDownloads { get; set; }

    public Task<IReadOnlyList<AuditEntry>> Audit(int limit, CancellationToken cancellationToken = default) =>
        Task.FromResult<IReadOnlyList<AuditEntry>>(User?.Role is Roles.Operator or Roles.Viewer ? [] :
        [
            new(7, Now.AddMinutes(-12), "li", OperationKind.Drill, "web-pair", "firewall", "ok"),
            new(6, Now.AddMinutes(-41), "li", AuditAction.SignIn, null, Sentence.Text($"with a password"), "refused")
            {
                Address = "198.51.100.7",
            },
            new(5, Now.AddHours(-1), "ada", AuditAction.ChangeTopology, "web-pair",
                Sentence.Text($"revision {12}, one change: {"raise web1"}"), "ok"),
            new(4, Now.AddHours(-2), "portal", AuditAction.Rollback, "web-pair",
                Sentence.Text($"revision {11}, {2} changes: {(Sentence)$"revision {10} rolled back: {PeerLost}"}"), "ok"),
            new(3, Now.AddHours(-2), "ada", OperationKind.Apply, "web-pair", Sentence.Text($"revision {10}"),
                Sentence.Text($"Rolled back: {PeerLost}.")),
            new(2, Now.AddDays(-1), Sentence.Text($"token of {"ada"}"), AuditAction.Enroll, "web-pair", "web1", "ok"),
            new(1, Now.AddDays(-2), "ada", AuditAction.CreateUser, null, Sentence.Text($"{"li"} as operator"), "ok"),
        ]);

    private List<Incident> IncidentsOf(string cluster)
    {
        var unplanned = SamplesServed.Incidents(new(IncidentQuery.MostLimit), Now).Incidents;
        var planned = SamplesServed.Incidents(new(1, Planned: true), Now).Incidents[0] with { Planned = true };
        return cluster == "fresh" ? [] : [.. unplanned.Append(planned).Concat(MoreIncidents).OrderByDescending(one => one.StartedAt)];
    }

    private ClusterStatus? Find(string cluster) => Others.Prepend(Status).FirstOrDefault(s => s.Cluster.Name == cluster);

    /// <value>The only consent with which a change is made; null: any.</value>
    public string? Needs { get; set; }

    private Task<Answer<T>> Within<T>(string? accept, string call, T value) => Needs is null || accept == Needs ? Give(call, value)
        : Task.FromResult(new Answer<T>(default, new(Codes.ImpactNotAllowed, "")));

    private Task<Answer<T>> Give<T>(string call, T value)
    {
        Calls.Add(call);
        return Task.FromResult(Refusal is { } refusal ? new Answer<T>(default, refusal) : new Answer<T>(value, null));
    }

    private static Sentence PeerLost => $"heartbeats from {"web2"} no longer reach {"lvs-backup"}";
}
