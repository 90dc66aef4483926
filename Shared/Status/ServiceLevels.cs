using System.Runtime.CompilerServices;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status.Diagnosis;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>The level of each group: that of its worst VIP or virtual service, or partial if only some services are down.</summary>
public sealed class ServiceLevels
{
    private static readonly TimeSpan Lately = TimeSpan.FromSeconds(1);
    private static readonly ConditionalWeakTable<ClusterTopology, HashSet<string>> RarelyChecked = [];

    private readonly ClusterView _view;
    private readonly ILookup<string, ClientOutcome> _outcomes;
    private readonly ILookup<(string, string?), ServedEvidence?> _evidence;

    internal ServiceLevels(ClusterView view)
    {
        _view = view;
        _outcomes = view.Clients.ToLookup(one => one.Seen.Group, StringComparer.Ordinal);
        _evidence = view.Served.All.ToLookup(one => (one.Group, one.Service), one => one.Evidence);
    }

    /// <summary>An answer from before a probe's gap or a failover says nothing about this moment.</summary>
    public ServiceLevel Now(string group)
    {
        var gaps = _view.Gaps.Where(gap => gap.Group == group && !(_view.Status.At - gap.To > Lately)).ToList();
        var (open, move) = (gaps.Find(gap => gap.To is null), _view.Moves.FirstOrDefault(one => one.Group == group));
        if (open is not null && (move is not null || _view.Status.At - open.From > Lately / 2))
            return ServiceLevel.Down;
        var level = move?.IsOutage == true ? ServiceLevel.EstimatedDown : Tested(group, _outcomes[group]);
        return level > ServiceLevel.Partial && (open is not null || gaps.Count > 1) ? ServiceLevel.Partial : level;
    }

    internal IEnumerable<ClientOutcome> OutcomesOf(string group) => _outcomes[group];

    /// <summary>What the clients of all VIPs get now.</summary>
    public ServiceLevel OfCluster()
    {
        var groups = _view.Groups.Where(group => group.IsWanted && group.Addresses.Any());
        var levels = groups.Select(group => Now(group.Name)).DefaultIfEmpty(ServiceLevel.Unmeasured).ToList();
        return levels.Min() < ServiceLevel.Partial && levels.Exists(Answers) ? ServiceLevel.Partial : levels.Min();
    }

    internal ServiceLevel Tested(string group, IEnumerable<ClientOutcome> outcomes)
    {
        var level = outcomes.Select(Of).DefaultIfEmpty(ServiceLevel.Unmeasured).Min();
        if (level < ServiceLevel.Partial && LacksOnlySomeServices(group))
            return ServiceLevel.Partial;
        return level == ServiceLevel.Served && (_view.Reports.Any(Balancing.IsSimulated)
            || RarelyChecked.GetValue(_view.Status.Topology, RareGroups).Contains(group))
                ? ServiceLevel.Reachable : level;
    }

    internal DateTimeOffset? FailsSince(string group) =>
        _outcomes[group].Where(one => one.Seen.State == ServedState.NotServed).Min(one => one.Seen.Since);

    private static HashSet<string> RareGroups(ClusterTopology topology) => topology.Groups
        .Where(group => ClientCheck.Of(topology, EnabledResources.Of(group)).Any(VerdictRules.IsRare))
        .Select(group => group.Name).ToHashSet(StringComparer.Ordinal);

    private static bool Answers(ServiceLevel level) => level is ServiceLevel.Partial or >= ServiceLevel.Reachable;

    /// <summary>A service without real servers says nothing about the others, so these count even if no test reaches them.</summary>
    private bool LacksOnlySomeServices(string group)
    {
        var byFailure = _outcomes[group].ToLookup(one => Of(one) < ServiceLevel.Partial);
        var otherServices = byFailure[false].Where(one => one.Seen.Service is not null);
        var lacksOnlyServers = byFailure[true].All(one => one.Outage?.Code == ProblemCode.ServiceDead);
        return otherServices.Any(one => lacksOnlyServers || Answers(Of(one)));
    }

    public ServiceLevel Of(ClientOutcome outcome) => outcome switch
    {
        { Seen.State: ServedState.NotServed } => ServiceLevel.Down,
        { Outage: not null } => ServiceLevel.EstimatedDown,
        { Seen: { FailsFor.Count: > 0 } or { LossyFor.Count: > 0 } } => ServiceLevel.Partial,
        { State: ServedState.Unverified } => ServiceLevel.Unmeasured,

        // A group's check goes to only one of its VIPs.
        _ => _evidence[(outcome.Seen.Group, outcome.Seen.Service)].Max() >= ServedEvidence.HealthPath ? ServiceLevel.Served
            : ServiceLevel.Reachable,
    };
}
