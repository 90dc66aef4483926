using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Status.Changes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>A staged rollout, as the portal stores it.</summary>
internal sealed record StagedBaseline : HarmBaseline
{
    /// <summary>A deadtime that was far too long by mistake must not slow down its own correction.</summary>
    private const int LongestOldDeadtimeMs = 10_000;

    /// <value>The revision that a rollback returns to. After an unfinished rollout, it is not the one before.</value>
    public long InForce { get; init; }

    /// <value>How long a node is watched after it has taken the revision: a loss needs deadtime to show, and a report a second to come.</value>
    public required TimeSpan Watch { get; init; }

    public Staging Staging { get; init; } = new();

    public IReadOnlyList<NewServer> NewServers { get; init; } = [];

    /// <value>By group.</value>
    public IReadOnlyDictionary<string, string> Owners { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <value>The groups that the move back may have pinned.</value>
    public IReadOnlyList<string> Pinned { get; init; } = [];

    /// <summary>Where the next portal goes on, if it finds the revision that has undone this one.</summary>
    public RolloutProgress ProgressAfter(long rollback) => new(RolloutPhase.MovingBack, [], Pinned) { Rollback = rollback };

    public HarmScope ScopeOf(IReadOnlySet<string> released, bool isLast, TimeSpan age) => new(Staging, released, isLast, age)
    {
        IsCutOff = Staging.Order == RolloutOrder.PathsFirst && !isLast,
        MayReplacePaths = Staging.Order is RolloutOrder.PathsFirst or RolloutOrder.Together,
    };

    /// <param name="status">With the topology in force.</param>
    /// <param name="after">What the revision declares: what it takes away itself is not missed.</param>
    public static StagedBaseline Of(ClusterStatus status, ClusterTopology before, ClusterTopology after, long revision)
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
        var unmanaged = delta.After.Groups.Where(g => g is { Disabled: false, Unmanaged: true } && ran.Contains(g.Name));
        var dead = view.Problems.Where(p => p.Code == ProblemCode.ServiceDead).Select(p => p.Subject).ToHashSet(StringComparer.Ordinal);
        return new()
        {
            Revision = revision,
            InForce = revision - 1,
            StartedAt = status.At,
            Staging = Staging.Of(view, delta),
            Peers = nodes.ToDictionary(r => r.Node,
                r => (IReadOnlyList<string>)[.. r.Peers.Where(p => p.Up && stays.Contains(p.Node)).Select(p => p.Node)],
                StringComparer.Ordinal),
            Quorate = [.. nodes.Where(r => r.Membership.Quorate).Select(r => r.Node)],
            Running = running.ConvertAll(g => g.Name),
            Ran = [.. running.SelectMany(delta.Predecessors).Where(ran.Contains).Distinct(StringComparer.Ordinal)],
            Served = [.. running.Concat(unmanaged).SelectMany(g => IpvsCompiler.ServicesOf(after, g))
                .Where(s => ServerHealth.Candidates(s).Any() && !dead.Contains(s.Name))
                .Select(s => s.Name).Distinct(StringComparer.Ordinal)],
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
