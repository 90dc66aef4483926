using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>
/// What a rollout expects of its revision, and what was wrong already. Portals of 0.2.0 read and write the required properties too.
/// </summary>
internal sealed record TrialBaseline
{
    /// <summary>A deadtime that was far too long by mistake must not slow down its own correction.</summary>
    private const int LongestOldDeadtimeMs = 10_000;

    /// <value>The revision on trial.</value>
    public required long Revision { get; init; }

    /// <value>See <see cref="Data.ClusterHead.LastInForce"/>. Null: stored by 0.2.0 or earlier.</value>
    public long? InForce { get; init; }

    /// <value>Nodes that reported, and the peers that each heard.</value>
    public required IReadOnlyDictionary<string, IReadOnlyList<string>> Peers { get; init; }

    /// <value>Nodes that had quorum.</value>
    public required IReadOnlyList<string> Quorate { get; init; }

    /// <value>The groups that the revision wants served, except those that were down already.</value>
    public required IReadOnlyList<string> Running { get; init; }

    /// <value>The virtual services that the revision wants served, except those that were down already.</value>
    public required IReadOnlyList<string> Served { get; init; }

    /// <value>How long a node is watched after it has taken the revision: a loss needs deadtime to show, and a report a second to come.</value>
    public required TimeSpan Watch { get; init; }

    public Staging Staging { get; init; } = new();

    /// <value>The groups that ran, by their old names. Null: as <see cref="Running"/>.</value>
    public IReadOnlyList<string>? Ran { get; init; }

    /// <value>The keys of the harmful problems, and of <see cref="Fault"/>. Null: stored by 0.2.0 or earlier.</value>
    public IReadOnlyList<string>? Known { get; init; }

    /// <value>What a failover relied on, as keys of <see cref="Fault"/>: each group's standbys, and each node's fence devices.</value>
    public IReadOnlyList<string> Reserves { get; init; } = [];

    /// <value>The virtual services that no node has checked before, so a standby's failing checks may be an old fault.</value>
    public IReadOnlyList<string> NewServices { get; init; } = [];

    public IReadOnlyList<NewServer> NewServers { get; init; } = [];

    public IReadOnlyList<ExpectedAnswer> Answers { get; init; } = [];

    /// <value>By group. Null: stored by 0.4.0 or earlier.</value>
    public IReadOnlyDictionary<string, string>? Owners { get; init; }

    public DateTimeOffset StartedAt { get; init; }

    public long RollbackTarget() => InForce ?? Revision - 1;

    /// <summary>Something is not served, or not safe.</summary>
    public static bool IsHarm(ClusterProblem problem) =>
        problem.Severity == ProblemSeverity.Critical || problem.Code is ProblemCode.GroupIncomplete or ProblemCode.FenceDeviceDown
        || problem is { Severity: ProblemSeverity.Warning, Code: ProblemCode.GroupDown or ProblemCode.AddressNowhere };

    /// <summary>The key of a fault on one node.</summary>
    /// <param name="kind">failed or unfit for a group, dead for a virtual service, or the code of a warning.</param>
    public static string Fault(string kind, string node, string subject = "") => $"{kind} {node} {subject}";

    /// <param name="status">With the topology in force.</param>
    /// <param name="after">What the revision declares: what it takes away itself is not missed.</param>
    public static TrialBaseline Of(ClusterStatus status, ClusterTopology before, ClusterTopology after, long revision)
    {
        var (view, delta) = (ClusterView.Of(status), new TopologyDelta(before, after));
        var stays = after.Nodes.Select(n => n.Name).ToHashSet(StringComparer.Ordinal);
        var nodes = view.Reports.Where(r => stays.Contains(r.Node)).ToList();
        var ran = view.Reports.SelectMany(r => r.Groups)
            .Where(g => g is { State: GroupState.Started } or { State: GroupState.Starting, FailCount: 0 })
            .Select(g => g.Group).ToHashSet(StringComparer.Ordinal);
        var down = view.Groups.Where(g => g.IsWanted && !ran.Contains(g.Name)).Select(g => g.Name).ToHashSet(StringComparer.Ordinal);
        var running = delta.After.Groups.Where(g => g is { Disabled: false, Unmanaged: not true, Resources.Count: > 0 })
            .Where(g => g.OnEveryMember || !after.Nodes.Any(n => n.Maintenance && n.Name == view.OwnerOf(g.Name))) // its edit waits
            .Where(g => delta.Predecessors(g).ToList() is var old && (old.Exists(ran.Contains) || !old.Exists(down.Contains))).ToList();
        var dead = view.Problems.Where(p => p.Code == ProblemCode.ServiceDead).Select(p => p.Subject).ToHashSet(StringComparer.Ordinal);
        return new()
        {
            Revision = revision,
            StartedAt = status.At,
            Staging = Staging.Of(view, delta),
            Peers = nodes.ToDictionary(r => r.Node,
                r => (IReadOnlyList<string>)[.. r.Peers.Where(p => p.Up && stays.Contains(p.Node)).Select(p => p.Node)],
                StringComparer.Ordinal),
            Quorate = [.. nodes.Where(r => r.Membership.Quorate).Select(r => r.Node)],
            Running = running.ConvertAll(g => g.Name),
            Ran = [.. running.SelectMany(delta.Predecessors).Where(ran.Contains).Distinct(StringComparer.Ordinal)],
            Served = [.. running.SelectMany(g => IpvsCompiler.ServicesOf(after, g)).Where(s => ServerHealth.Candidates(s).Any())
                .Select(s => s.Name).Where(name => !dead.Contains(name)).Distinct(StringComparer.Ordinal)],
            Known =
            [
                .. view.Problems.Where(IsHarm).Select(p => ClusterProblem.KeyOf(p.Code, p.Subject, p.Item)),
                .. nodes.SelectMany(report => FaultsOf(report, delta, running)),
                .. from report in nodes
                   where ServiceHealth.ReachesNoServer(report, view)
                   from service in after.VirtualServices
                   select Fault("dead", report.Node, service.Name),
            ],
            NewServices = [.. delta.NewServices()],
            NewServers = [.. NewServer.Of(delta)],
            Answers = [.. ExpectedAnswer.Of(view, after).Where(one => running.Exists(group => group.Name == one.Group))],
            Owners = PlacementReturn.OwnersIn(view),
            Reserves = [.. ReservesOf(view)],
            Watch = TimeSpan.FromMilliseconds(
                (2L * Math.Max(Math.Min(before.Timing.DeadtimeMs, LongestOldDeadtimeMs), after.Timing.DeadtimeMs)) + 1_500),
        };
    }

    private static IEnumerable<string> ReservesOf(ClusterView view) =>
        view.Groups.SelectMany(group => (group.Plan?.Candidates ?? []).Where(c => c.Verdict != "ruled-out")
            .Select(c => Fault("standby", c.Node, group.Name)))
        .Concat(view.Reports.SelectMany(r => r.FenceDevices.Where(test => test.Ok).Select(test => Fault("fence", r.Node, test.Device))));

    private static IEnumerable<string> FaultsOf(NodeReport report, TopologyDelta delta, List<Group> running)
    {
        var unfit = report.Conditions.Where(c => c.RulesOut).Select(c => c.Group).ToHashSet(StringComparer.Ordinal);
        return
        [
            .. report.Groups.Where(g => (g.Failures ?? g.FailCount) > 0 || g.State == GroupState.Blocked)
                .Select(g => Fault("failed", report.Node, g.Group)),
            // A node that could not run a group before, also because the group is new, loses nothing.
            .. running.Where(g => !delta.Predecessors(g).Any(old => !unfit.Contains(old) && IsCandidate(old)))
                .Select(g => Fault("unfit", report.Node, g.Name)),
            .. ServiceHealth.Doubtful(report, delta.Before.VirtualServices, []).Where(s => s.IsDead)
                .Select(s => Fault("dead", report.Node, s.Service)),
            .. report.Pings.Where(ping => !ping.Reachable).Select(_ => Fault("ping-lost", report.Node)),
            .. report.Warnings.Select(warning => Fault(NodeWarning.CodeOf(warning), report.Node)),
        ];

        bool IsCandidate(string group) => delta.Before.Groups.FirstOrDefault(g => g.Name == group) is { } declared
            && delta.Before.Nodes.Any(n => n.Name == report.Node) && Planner.IsCandidate(delta.Before, declared, report.Node);
    }
}
