using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>
/// Which VIPs may cause an ARP request in a round. A switch with dynamic ARP inspection disables a port above 15 packets a second, and
/// the owner answers every observer. So the whole cluster asks for one VIP a second, and for more only after a miss.
/// </summary>
internal sealed class NeighbourTurns
{
    private const int MostSuspects = 2;

    private int _period = 1;
    private int? _roundsLeft;
    private bool _wasRetry;

    public void Follow(ClusterTopology topology, string node)
    {
        _period = Math.Max(1, topology.Nodes.Count - 1);

        // Nodes that get their first revision together must not ask together.
        _roundsLeft ??= topology.Nodes.TakeWhile(one => one.Name != node).Count() % _period;
    }

    /// <param name="vips">Those on this node's own links.</param>
    public HashSet<TestedVip> Next(List<TestedVip> vips, Instant now)
    {
        HashSet<TestedVip> chosen = [.. vips.Where(IsSuspect).OrderBy(vip => !vip.Neighbour.IsMissing).Take(MostSuspects)];
        if (_roundsLeft > 0)
        {
            _roundsLeft--;
        }
        else if (vips.MinBy(vip => (Rank(vip), vip.TurnAt?.Ticks)) is { } next)
        {
            chosen.Add(next);
            (_roundsLeft, _wasRetry) = (_period - 1, !_wasRetry && next.Neighbour.State == ObservationState.Failed);
        }

        foreach (var vip in chosen)
            vip.TurnAt = now;
        return chosen;
    }

    /// <summary>The next result may confirm an outage, or end one.</summary>
    private static bool IsSuspect(TestedVip vip) => vip.TurnAt is not null && vip.Neighbour switch
    {
        { State: ObservationState.Failed } failed => failed.IsWoken,
        { State: ObservationState.Pending or ObservationState.Answered } arp =>
            arp.IsMissing || (vip.Echo is { IsMissing: true, State: not ObservationState.Failed } && arp.AskedAt < vip.Echo.AskedAt),
        _ => false,
    };

    /// <summary>A whole rotation may take half an hour, which neither a group's recovery nor a move can wait for.</summary>
    private int Rank(TestedVip vip) => vip switch
    {
        { Leads: true, TurnAt: null } => 0,
        { Leads: true, Neighbour: { IsWoken: true, State: not null } } => 1,
        { Neighbour.State: ObservationState.Failed } when !_wasRetry => vip.Leads ? 1 : 2,
        _ => 3,
    };
}
