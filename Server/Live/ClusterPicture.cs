using System.Collections.Immutable;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live;

/// <summary>What <see cref="LiveCluster"/> keeps between snapshots. Immutable: each change answers a new one, or the same when nothing changed.</summary>
public sealed record ClusterPicture(ClusterHead Head, bool Demonstration)
{
    /// <summary>The most history that is held to tell stories from.</summary>
    public const int HeldEvents = 5_000;

    public const int ShownOperations = 20;

    public const int ShownEvents = 200;
    public const int ShownStories = 20;

    private const int MostProbes = 16;

    /// <value>Rises with everything that people want to see at once; not with counters.</value>
    public long News { get; init; } = 1;

    public FailoverReadiness? Readiness { get; init; }

    public IReadOnlyList<UpkeepItem> Upkeep { get; init; } = [];

    /// <value>The portal's, as they may be shown.</value>
    public IReadOnlyList<string> DefaultRecipients { get; init; } = [];

    /// <value>The one part that changes in place. All later pictures share it.</value>
    public Confirmations Confirmations { get; } = new();

    /// <value>Of all replicas, this one has the first connected node's agent, or none is connected.</value>
    public bool IsLedHere =>
        Head.Topology.Nodes.FirstOrDefault(n => IsConnected(n.Name)) is not { } first || ConnectedNodes.Contains(first.Name);

    private ImmutableDictionary<string, HeardReport> Reports { get; init; } =
        ImmutableDictionary.Create<string, HeardReport>(StringComparer.Ordinal);

    private ImmutableHashSet<string> ConnectedNodes { get; init; } = ImmutableHashSet.Create<string>(StringComparer.Ordinal);

    /// <value>To other replicas. An agent that changes replicas is in both sets for a while.</value>
    private ImmutableHashSet<string> ConnectedElsewhere { get; init; } = ImmutableHashSet.Create<string>(StringComparer.Ordinal);

    private ImmutableHashSet<string> EnrolledNodes { get; init; } = ImmutableHashSet.Create<string>(StringComparer.Ordinal);

    /// <value>By node: the version of an agent that this replica has refused as too old.</value>
    private ImmutableDictionary<string, string> RefusedVersions { get; init; } =
        ImmutableDictionary.Create<string, string>(StringComparer.Ordinal);

    internal ClusterHistory History { get; private init; } = ClusterHistory.Empty(Head.Topology);

    /// <value>What everybody may see of the topology.</value>
    private ClusterTopology Shown { get; init; } = Secrets.Hide(Head.Topology);

    /// <value>Newest first.</value>
    private ImmutableList<ClusterOperation> Operations { get; init; } = [];

    private string? PortalTrouble { get; init; }

    private ClusterAlerts Alerts { get; init; } = ClusterAlerts.None;

    private List<FailoverStory> Stories { get; init; } = [];

    private ClusterAlerts ShownAlerts => UsesDefaultRecipients ? Alerts with { DefaultRecipients = DefaultRecipients } : Alerts;

    private bool UsesDefaultRecipients => DefaultRecipients.Count > 0 && Head.Topology.Alerts is { Mail.Count: 0, Webhooks.Count: 0 };

    public ClusterPicture WithHead(ClusterHead head) =>
        this with { Head = head, Shown = Secrets.Hide(head.Topology), History = History.With(head.Topology) };

    public ClusterPicture WithReport(NodeReport report, DateTimeOffset at)
    {
        var known = Reports.GetValueOrDefault(report.Node);
        if (known?.Report.Incarnation == report.Incarnation && known.Report.Sequence >= report.Sequence)
            return this; // late or sent twice
        var reports = Reports.SetItem(report.Node, new(report, at));
        if (known is not null && ReportState.Same(known.Report, report))
            return this with { Reports = reports };
        var next = WithRefusal(report.Node, version: null) with { Reports = reports, News = News + 1 };
        return Stories is [{ Candidates.Count: 0 } newest, ..] && next.Reasons(newest) is { Count: > 0 } reasons
            ? next with { Stories = [newest with { Candidates = reasons }, .. Stories.Skip(1)] }
            : next;
    }

    /// <summary>Another replica may still hold what the agent said before it restarted and moved on.</summary>
    public ClusterPicture WithReportFromElsewhere(NodeReport report, DateTimeOffset at)
    {
        return Reports.TryGetValue(report.Node, out var known) && known.Report.Incarnation != report.Incarnation && known.ArrivedAt > at
            ? this
            : WithReport(report, at);
    }

    public bool IsOnlyElsewhere(string node) => ConnectedElsewhere.Contains(node) && !ConnectedNodes.Contains(node);

    public ClusterPicture WithConnectionElsewhere(string node, bool connected) =>
        this with { ConnectedElsewhere = connected ? ConnectedElsewhere.Add(node) : ConnectedElsewhere.Remove(node) };

    public ClusterPicture WithConnection(string node, bool connected) =>
        this with { ConnectedNodes = connected ? ConnectedNodes.Add(node) : ConnectedNodes.Remove(node) };

    public bool IsRefused(string node) => RefusedVersions.ContainsKey(node);

    /// <param name="version">Null ends the refusal.</param>
    public ClusterPicture WithRefusal(string node, string? version)
    {
        if (version == RefusedVersions.GetValueOrDefault(node))
            return this;
        return this with { RefusedVersions = version is null ? RefusedVersions.Remove(node) : RefusedVersions.SetItem(node, version) };
    }

    public ClusterPicture WithEnrolled(IReadOnlySet<string> nodes) =>
        this with { EnrolledNodes = [with(StringComparer.Ordinal), .. nodes] };

    public ClusterPicture WithOperation(ClusterOperation operation)
    {
        var others = Operations.RemoveAll(o => o.Id == operation.Id);
        return this with { Operations = [.. others.Add(operation).OrderByDescending(o => o.StartedAt).Take(ShownOperations)] };
    }

    public bool HasEnded(Guid operation) => Operations.Any(o => o.Id == operation && o.EndedAt is not null);

    public ClusterPicture WithAlerts(ClusterAlerts alerts) => this with { Alerts = alerts };

    /// <summary>A database that has lost writes uses event ids again, so what was held would hide new events.</summary>
    public ClusterPicture WithOnlyEvents(IReadOnlyList<ClusterEvent> events, DateTimeOffset now, int held) =>
        (this with { History = History.WithoutEvents() }).WithEvents(events, now, held);

    public ClusterPicture WithTrouble(string? trouble) => trouble == PortalTrouble ? this : this with { PortalTrouble = trouble };

    public ClusterPicture WithEvents(IReadOnlyList<ClusterEvent> events, DateTimeOffset now, int held = HeldEvents)
    {
        var history = History.With(events, held);
        return ReferenceEquals(history, History) ? this : (this with { History = history }).Told(now);
    }

    internal ClusterPicture WithStored(IEnumerable<AvailabilitySpan> outages, DateTimeOffset now) =>
        (this with { History = History.WithStored(outages) }).Told(now);

    /// <summary>What is told of a failover under way depends on the time, too.</summary>
    public ClusterPicture WithTick(DateTimeOffset now) => Stories.Exists(s => !s.Finished) ? Told(now) : this;

    public ClusterStatus Snapshot(long version, DateTimeOffset now) => new()
    {
        Version = version,
        At = now,
        Cluster = Head.Info,
        RevisionHash = Head.Revision.Hash,
        StagedFrom = Head.Trial?.Base.Number < Head.Revision.Number ? Head.Trial.Base.Number : null,
        UnknownRevisions = [.. Head.Unknown.Values.OrderBy(u => u.Node, StringComparer.Ordinal)],
        Alerts = ShownAlerts,
        Readiness = Readiness,
        Upkeep = Upkeep.Concat(UnreachedRecipients.Of(Head.Topology, ShownAlerts)).ToList() is [_, ..] upkeep ? upkeep : null,
        Topology = Shown,
        Nodes = [.. Head.Topology.Nodes.Select(n => StatusOf(n.Name))],
        Probes = Probes() is [_, ..] probes ? probes : null,
        RecentEvents = History.Events.Newest(ShownEvents),
        Failovers = Stories,
        Operations = Operations,
        Leaving = [.. EnrolledNodes.Where(IsLeaving).Order(StringComparer.Ordinal)],
        Demonstration = Demonstration,
        PortalTrouble = PortalTrouble,
    };

    /// <summary>Whoever is connected and reports, but is not enrolled as a node.</summary>
    internal List<NodeStatus> Probes() =>
    [
        .. Reports.Keys.Where(name => !EnrolledNodes.Contains(name) && IsConnected(name) && Head.Topology.Nodes.All(n => n.Name != name))
            .Order(StringComparer.Ordinal).Take(MostProbes).Select(name => StatusOf(name) with { Enrolled = true }),
    ];

    /// <summary>Its agent may not know yet that it is no node any more.</summary>
    private bool IsLeaving(string node) =>
        Head.Topology.Nodes.All(n => n.Name != node) && !(Reports.TryGetValue(node, out var r) && r.Report.RevisionNumber >= Head.VotersSince);

    private ClusterPicture Told(DateTimeOffset now)
    {
        var stories = History.Failovers(ShownStories, now);
        if (stories.Count == 0 && Stories.Count == 0)
            return this;
        return this with { Stories = [.. stories.Select((s, i) => s with { Candidates = Known(s) ?? (stories.FindIndex(o => o.Group == s.Group) == i ? Reasons(s) : []) })] };
    }

    private static bool IsOwnerGone(FailoverStory story) =>
        story.Cause == OrderCause.NodeLost || (story.Cause is EventKind.QuorumLost or EventKind.NodeStoodStill && story.From != story.To);

    private bool IsConnected(string node) => ConnectedNodes.Contains(node) || ConnectedElsewhere.Contains(node);

    private NodeStatus StatusOf(string node)
    {
        var (heard, confirmedAt) = (Reports.GetValueOrDefault(node), Confirmations.Of(node));
        return new()
        {
            Name = node,
            Enrolled = EnrolledNodes.Contains(node),
            Connected = IsConnected(node),
            ReportedAt = confirmedAt,
            CountersAt = heard?.ArrivedAt < confirmedAt ? heard!.ArrivedAt : null,
            RefusedVersion = EnrolledNodes.Contains(node) ? RefusedVersions.GetValueOrDefault(node) : null,
            Report = heard?.Report,
        };
    }

    /// <summary>Kept from when it was told first: the plan of today has other reasons.</summary>
    private IReadOnlyList<CandidateReport>? Known(FailoverStory story) =>
        Stories.Find(s => s.Id == story.Id && s.To == story.To) is { Candidates: { Count: > 0 } known } ? known : null;

    /// <summary>
    /// The plan's reasons are no events: those of a group's last move are taken from the report of whoever placed it where the story put it.
    /// That was not the node that died: cut off, it saw its own groups fail, and may have planned on its own for a moment.
    /// </summary>
    private IReadOnlyList<CandidateReport> Reasons(FailoverStory story) =>
        Reports.Values.Where(r => r.Report.Node != story.From || !IsOwnerGone(story)).SelectMany(r => r.Report.Placement)
            .FirstOrDefault(p => p.Group == story.Group && p.Target is not null && p.Target == story.To)?.Candidates ?? [];
}
