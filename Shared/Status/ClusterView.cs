using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Status.Diagnosis;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>
/// The one interpretation of a snapshot: which reports count, who is a member, what runs where, and what is wrong. Everything that
/// shows or judges a cluster reads this, so that no two of them disagree. It is immutable, and computed once for each snapshot.
/// </summary>
public sealed class ClusterView
{
    /// <summary>A snapshot carries at most so many problems.</summary>
    public const int MostProblems = 200;

    private static readonly PerSnapshot<ClusterView> Views = new((status, now) => new(status, now));

    private readonly Dictionary<string, NodeStatus> _current;
    private readonly List<NodeStatus> _probes;
    private readonly Dictionary<string, GroupView> _groups;
    private readonly ILookup<string, string> _holders;
    private readonly DateTimeOffset _now;
    private readonly bool _isWatched;
    private IReadOnlyList<ServiceView>? _services;
    private ILookup<string, (string Node, CheckReport Check)>? _checks;
    private ILookup<string, ServiceView>? _directed;
    private IReadOnlyList<ClusterProblem>? _problems;
    private Verdict? _verdict;
    private ServedView? _served;
    private IReadOnlyList<ServedStatus>? _servedAsShown;
    private IReadOnlyList<ClientOutcome>? _clients;
    private IReadOnlyList<RootCause>? _rootCauses;
    private IReadOnlyList<MoveView>? _moves;
    private IReadOnlyList<ProbeGap>? _gaps;
    private IReadOnlyDictionary<string, string>? _evidence;
    private ServiceLevels? _levels;

    private ClusterView(ClusterStatus status, DateTimeOffset now)
    {
        Status = status;
        _now = now;
        var current = Freshness.Current(status, now);
        var sent = current.ConvertAll(node => node.Report!);
        var quorate = sent.FindAll(r => r.Membership.Quorate && !r.IsObserving());
        HasQuorum = quorate.Count > 0;
        IsObserved = Watching.OthersServe(sent, HasQuorum);
        _isWatched = IsObserved && sent.Exists(Watching.HasWatch);
        current = current.ConvertAll(Interpreted);
        _current = current.ToDictionary(node => node.Name, StringComparer.Ordinal);
        Reports = current.ConvertAll(node => node.Report!);
        _probes = [.. (status.Probes ?? []).Where(probe => Freshness.IsFresh(probe, now))];
        Deciding = HasQuorum && !_isWatched ? quorate : Reports;
        Quorum = Deciding.Select(r => r.Membership).MaxBy(m => (m.Votes, m.ViewTerm));
        Members = quorate.SelectMany(r => r.Membership.Partition).ToHashSet(StringComparer.Ordinal);
        _holders = Reports.SelectMany(r => r.HeldAddresses().Select(address => (Address: address, r.Node)))
            .ToLookup(held => held.Address, held => held.Node, StringComparer.Ordinal);

        var states = Reports.SelectMany(r => r.Groups.Select(g => (r.Node, Report: g)))
            .ToLookup(g => g.Report.Group, StringComparer.Ordinal);
        var plans = Deciding.Where(_ => !_isWatched).OrderByDescending(r => (r.Membership.ViewTerm, r.Membership.Votes))
            .SelectMany(r => r.Placement.Select(plan => (Plan: plan, r.Node)))
            // Both halves of a split pair plan. The one that runs the group knows more about it.
            .OrderByDescending(p => states[p.Plan.Group].Any(s => s.Node == p.Plan.Target && s.Report.State == GroupState.Started)
                && status.Topology.Quorum.Policy is Topology.QuorumPolicy.TwoNode or Topology.QuorumPolicy.Ping)
            .ToLookup(p => p.Plan.Group, StringComparer.Ordinal);
        Groups = [.. status.Topology.Groups.Select(group => plans[group.Name].FirstOrDefault() is ({ } plan, var node)
            ? new GroupView(group, states[group.Name], StandbyCause.AddTo(plan, status), node) { Electable = Electable(group) }
            : new GroupView(group, states[group.Name], plan: null, plannedBy: null))];
        _groups = Groups.DistinctBy(group => group.Name, StringComparer.Ordinal).ToDictionary(group => group.Name, StringComparer.Ordinal);
    }

    public ClusterStatus Status { get; }

    /// <value>The current reports, in the order of the topology. See <see cref="Freshness"/>.</value>
    public IReadOnlyList<NodeReport> Reports { get; }

    /// <value>The current reports of the nodes and the probes.</value>
    public IEnumerable<NodeReport> Observers => Reports.Concat(_probes.Select(probe => probe.Report!));

    /// <value>A reporting node has quorum.</value>
    public bool HasQuorum { get; }

    /// <value>Other software runs the cluster, so quorum means nothing. The reports show what that software holds.</value>
    public bool IsObserved { get; }

    /// <summary>Observers form no partition, so their reports count instead.</summary>
    public bool IsUp(string node) => IsObserved ? IsReporting(node) : Members.Contains(node);

    /// <value>For plans, actions and rollouts. See <see cref="Watching"/>.</value>
    public ClusterView WithoutWatch => field ??= _isWatched ? Of(Status.WithoutWatch(), _now) : this;

    /// <value>The reports of the nodes with quorum, or all if none has. A partitioned node sees failures that are only its own.</value>
    public IReadOnlyList<NodeReport> Deciding { get; }

    /// <value>Of the partition with quorum, or else of the one with the most votes; null if no node reports.</value>
    public MembershipReport? Quorum { get; }

    /// <value>The nodes in a partition with quorum, whether or not they report.</value>
    public IReadOnlySet<string> Members { get; }

    /// <value>In the order of the topology.</value>
    public IReadOnlyList<GroupView> Groups { get; }

    internal HashSet<string> Unstartable => field ??= UnstartableGroups.Of(Status.Topology);

    /// <value>The new VIPs of running groups that a rollout has yet to give to the owner. They have never served.</value>
    public IReadOnlySet<string> PendingAddresses => field ??= Groups.SelectMany(PendingAddressesOf).ToHashSet(StringComparer.Ordinal);

    /// <value>Those of coordinated clones, from the newest report that a quorum confirms.</value>
    public IReadOnlyList<AttributeReport> Attributes =>
        Reports.Where(report => report.Attributes is not null).MaxBy(report => (report.Membership.ViewTerm, report.At))?.Attributes ?? [];

    /// <value>Those that a wanted group directs, in the order of the topology.</value>
    public IReadOnlyList<ServiceView> Services => _services ??= JoinServices(group => group.IsWanted);

    /// <value>Those that an unmanaged group directs. An edit reaches them at once, unlike the group's resources.</value>
    internal IReadOnlyList<ServiceView> UnmanagedServices =>
        field ??= JoinServices(group => group.Enabled is { Unmanaged: true, Disabled: false });

    /// <value>What the nodes see when they test the VIPs and services as clients.</value>
    public ServedView Served => _served ??= new(this);

    /// <value><see cref="Served"/> for people and metrics, without the claims that a warning puts in doubt. Nothing moves by it.</value>
    public IReadOnlyList<ServedStatus> ServedAsShown => _servedAsShown ??= LocalOnlyRules.Qualify(this);

    /// <value>The most severe first, and each cause before its effects.</value>
    public IReadOnlyList<ClusterProblem> Problems => _problems ??= ProblemList.Of(this);

    /// <value>The tests and the known outages together, for each wanted group with VIPs and each of its services.</value>
    public IReadOnlyList<ClientOutcome> Clients => _clients ??= ClientOutcome.Of(this);

    /// <value>A problem becomes critical if it lasts, so the verdict may change although no report does.</value>
    public bool IsProvisional => Problems.Any(Handovers.IsPassing) || (Installation.IsUnderWay(this) && Installation.IsJoining(this));

    public Verdict Verdict => _verdict ??= VerdictRules.Of(this);

    /// <value>What the tests show of the clients, with the names that <see cref="Verdict"/> uses in its data.</value>
    public IReadOnlyDictionary<string, string> Evidence => _evidence ??= VerdictRules.Evidence(this);

    public IReadOnlyList<RootCause> RootCauses => _rootCauses ??= RootCause.Of(Problems);

    /// <value>The cause of the problem that gives the verdict; null: the cluster is healthy.</value>
    public RootCause? LeadingCause => VerdictRules.Worst(this) is { } worst
        ? RootCauses.First(root => root.Consequences.Append(root.Problem).Any(problem => problem.Key == worst.Key))
        : null;

    /// <value>Those under way.</value>
    public IReadOnlyList<MoveView> Moves => _moves ??= MoveView.Of(this);

    /// <value>The move that says more than the verdict; null: none.</value>
    public MoveView? LeadingMove => MoveView.Leading(this);

    /// <value>Those among the recent events, newest first.</value>
    public IReadOnlyList<ProbeGap> Gaps => _gaps ??= [.. ProbeGaps.Of(this)];

    public ServiceLevels Levels => _levels ??= new(this);

    public static ClusterView Of(ClusterStatus status, DateTimeOffset now) => Views.Of(status, now);

    /// <summary>At the time of the snapshot. The portal publishes a new one whenever a report grows too old.</summary>
    public static ClusterView Of(ClusterStatus status)
    {
        return Of(status, status.At);
    }

    /// <summary>The snapshot with its verdict and problems.</summary>
    /// <param name="earlier">The problems of the previous snapshot. Those that still exist keep their start time.</param>
    public static ClusterStatus Judged(ClusterStatus status, IReadOnlyList<ClusterProblem>? earlier)
    {
        var view = new ClusterView(status with { Problems = earlier }, status.At);
        var judged = status with
        {
            Verdict = view.Verdict,
            Served = view.ServedAsShown,
            Recent = status.Recent?.With(view),
            Problems = [.. view.Problems.Take(MostProblems)],
            ProblemsOmitted = view.Problems.Count > MostProblems ? view.Problems.Count - MostProblems : null,
        };
        Views.Set(judged, status.At, view);
        return judged;
    }

    /// <summary>The name of the drill that was running at a time of the portal's clock, if any.</summary>
    public string? DrillAt(DateTimeOffset at) => Status.Operations?
        .FirstOrDefault(one => one.Kind == OperationKind.Drill && one.StartedAt <= at && at <= (one.EndedAt ?? at))?.Subject;

    /// <summary>The name of the drill during which a group's owner lost its peers, if any.</summary>
    public string? DrillOf(FailoverStory story)
    {
        if (story.Cause is not (OrderCause.NodeLost or EventKind.QuorumLost or EventKind.LeaseLost))
            return null;

        // A failover begins with the last heartbeat, which may be older than the drill.
        var noticedMs = story.Phases is [var first, ..] ? first.AtMs : 0;
        return DrillAt(OnPortalClock(story.To, story.StartedAt).AddMilliseconds(noticedMs));
    }

    public bool IsReporting(string node) => _current.ContainsKey(node);

    /// <summary>Null: the node has no current report.</summary>
    public NodeReport? ReportOf(string node) => _current.GetValueOrDefault(node)?.Report;

    /// <summary>A reporting node exchanges heartbeats with it.</summary>
    public bool IsSeenByPeers(string node) => Reports.Any(r => r.Peers.Any(peer => peer.Node == node && peer.Up));

    /// <summary>It is silent to the portal and to its peers, and a member only until a long lease expires.</summary>
    public bool IsUnresponsive(string node) =>
        !IsReporting(node) && Deciding.Any(r => WarningDescriptors.Names(r.Warnings, NodeWarning.FailoverDelayed, node));

    /// <summary>Null: the topology has no such group.</summary>
    public GroupView? Group(string name) => _groups.GetValueOrDefault(name);

    /// <summary>The first node on which the group has started; null: no reporting node.</summary>
    public string? OwnerOf(string group) => Group(group)?.Owners is [var owner, ..] ? owner : null;

    /// <summary>The nodes that answer for a VIP.</summary>
    public IEnumerable<string> HoldersOf(string address) => _holders[address];

    /// <summary>The holders of a routed VIP whose daemon is not known to withhold its route.</summary>
    public IEnumerable<string> AnnouncersOf(string address) =>
        HoldersOf(address).Where(node => ReportOf(node)!.Routing?.Unannounced.Contains(address, StringComparer.Ordinal) != true);

    /// <summary>The VIPs that a node answers for.</summary>
    public IEnumerable<string> AddressesOn(string node) => ReportOf(node)?.HeldAddresses() ?? [];

    /// <summary>
    /// A virtual service's real servers, by the checks of the directors that get its clients. A standby's do not count, unless no
    /// director with checks gets them.
    /// </summary>
    public ServerHealth HealthOf(string service)
    {
        var directed = (_directed ??= Services.ToLookup(s => s.Declared.Name, StringComparer.Ordinal))[service].FirstOrDefault();
        var declared = directed?.Declared ?? Status.Topology.VirtualServices.FirstOrDefault(unmanaged => unmanaged.Name == service);
        List<string?> active = [directed?.Director?.Node, .. declared?.Address is { } address ? HoldersOf(address) : []];
        var checks = ChecksOf(service).Where(found => active.Contains(found.Node, StringComparer.Ordinal)).ToList();
        return new((checks.Count > 0 ? checks : ChecksOf(service).Where(found => Deciding.Any(r => r.Node == found.Node)))
            .Select(found => found.Check));
    }

    /// <summary>The same by the checks of one director, such as the standby that would take over.</summary>
    public ServerHealth HealthOn(string node, string service) => HealthOn([node], service);

    public ServerHealth HealthOn(IReadOnlyCollection<string> nodes, string service) =>
        new(ChecksOf(service).Where(found => nodes.Contains(found.Node, StringComparer.Ordinal)).Select(found => found.Check));

    public IEnumerable<(string Node, CheckReport Check)> ChecksOf(string service) =>
        (_checks ??= Reports.SelectMany(r => r.Checks, (r, check) => (r.Node, Check: check))
            .ToLookup(found => found.Check.Service, StringComparer.Ordinal))[service];

    /// <summary>The time of an event on the portal's clock. A difference of under 2 s may be only the delay of a report.</summary>
    /// <param name="node">Whose clock gave it; null: any member's.</param>
    public DateTimeOffset OnPortalClock(string? node, DateTimeOffset at) =>
        _current.Values.Concat(_probes).FirstOrDefault(one => node is null || one.Name == node) is { } source
        && (source.CountersAt ?? source.ReportedAt) - source.Report!.At is { TotalSeconds: > 2 or < -2 } skew
            ? new(Math.Clamp(at.UtcTicks + skew.Ticks, DateTimeOffset.UnixEpoch.Ticks, Status.At.UtcTicks), TimeSpan.Zero)
            : at;

    /// <summary>A time from a current report on the portal's clock, whatever the node's clock shows.</summary>
    public DateTimeOffset? OnPortalClock(NodeReport report, DateTimeOffset? at) =>
        at is { } moment && moment != default && moment <= report.At
        && (_current.GetValueOrDefault(report.Node) ?? _probes.Find(probe => probe.Name == report.Node)) is { } node
            ? Freshness.Before(node, report.At - moment)
            : null;

    /// <summary>Once agents run groups, a node that still observes is only a node that has not joined.</summary>
    private NodeStatus Interpreted(NodeStatus node) => node.Report!.HasWatch()
        ? node with { Report = IsObserved ? node.Report!.WithWatchedGroups() : node.Report!.WithoutWatch() }
        : node;

    /// <summary>A node lists all VIPs of its revision.</summary>
    private IEnumerable<string> PendingAddressesOf(GroupView group)
    {
        if (!PortalRules.IsRollingOut(Status) || group.Owners.Count == 0)
            return [];
        var owner = ReportOf(group.Owners[0])!;
        if (owner.RevisionNumber >= Status.Cluster.Revision)
            return [];
        var unheld = group.Addresses.Where(address => !HoldersOf(address).Any());
        return unheld.Except(owner.Addresses.Select(known => known.Address), StringComparer.Ordinal);
    }

    private List<ServiceView> JoinServices(Func<GroupView, bool> counts)
    {
        var tables = new Dictionary<string, (ILookup<string?, ServiceReport> Rows, ILookup<string, CheckReport> Checks)>(
            StringComparer.Ordinal);
        var directing = Groups.Where(counts).Where(group => group.Enabled.Resources.Any(resource => resource is DirectorResource))
            .SelectMany(group => IpvsCompiler.ServicesOf(Status.Topology, group.Enabled).Select(s => (s.Name, Group: group.Name)))
            .ToLookup(held => held.Name, held => held.Group, StringComparer.Ordinal);
        return [.. Status.Topology.VirtualServices.Where(service => directing.Contains(service.Name)).Select(Join)];

        // An active-active service is dead only if it is so on every director.
        ServiceView Join(VirtualService service)
        {
            var group = service.Group ?? directing[service.Name].First();
            var first = On(service.Address is { } address ? HoldersOf(address).FirstOrDefault() : OwnerOf(group), service);
            return Group(group) is not { } held || !held.Enabled.IsActiveActive() ? first
                : held.Owners.Select(node => On(node, service)).Prepend(first)
                    .FirstOrDefault(one => one.Director is not null && one.Outage(Status.Cluster.Revision) is null, first);
        }

        ServiceView On(string? node, VirtualService service)
        {
            if (node is null || ReportOf(node) is not { } director)
                return new(service, Director: null, Row: null, []);
            if (!tables.TryGetValue(node, out var table))
            {
                tables[node] = table = (director.Table.Services.ToLookup(s => s.Name, StringComparer.Ordinal),
                    director.Checks.ToLookup(c => c.Service, StringComparer.Ordinal));
            }

            return new(service, director, table.Rows[service.Name].FirstOrDefault(), [.. table.Checks[service.Name]]);
        }
    }

    private List<string> Electable(Topology.Group holder) =>
    [
        .. from role in holder.Resources.OfType<Topology.PrimaryResource>()
           where !role.OnEveryMember && Reports.Any(report => report.Runs(holder.Name))
           from report in Reports
           where report.Copies?.Contains(new CopyReport(role.Of, Primary: false, Score: null)) == true
           select report.Node,
    ];
}
