using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;

namespace ClusterPortal.Agent.Core.Fencing;

/// <summary>
/// How long a silent node may take to return before its fence device is called. A power cycle costs minutes, and the stun of a virtual
/// machine only seconds. This delays nothing but that call, so no proof depends on it.
/// </summary>
internal sealed class FencePatience(StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers)
{
    /// <summary>A stun of 5 s, and a keepalive on either side of it.</summary>
    private static readonly TimeSpan LongestStun = TimeSpan.FromSeconds(6);

    /// <summary>The default hold. A node that returns within it still runs its services.</summary>
    private static readonly TimeSpan WithoutTakeover = TimeSpan.FromMinutes(1);

    /// <summary>There is one wait for each absence, so a flapping link cannot prevent fencing.</summary>
    private readonly Instant?[] _silentSince = new Instant?[Roster.Capacity];

    public void Forget(int member) => _silentSince[member] = null;

    /// <summary>When a service may no longer wait for the node. A short deadtime asks for speed, so it shortens this too.</summary>
    public Instant EndForTakeover(int other)
    {
        var byDeadtime = cluster.Deadtime * 3;
        var end = SilentSince(other) + (byDeadtime < LongestStun ? byDeadtime : LongestStun);

        // A node that is heard again needs up to a deadtime to join the view.
        return peers.Up.Contains(other) ? Instant.Max(end, Instant.Min(peers[other].UpSince, end) + cluster.Deadtime) : end;
    }

    /// <summary>The same if no other node could run the service. A node that this agent has never heard may still be booting.</summary>
    public Instant EndWithoutTakeover(int other) => Instant.Max(SilentSince(other), self.Started) + cluster.Deadtime + WithoutTakeover;

    private Instant SilentSince(int other) => _silentSince[other] ??= Instant.Min(step.Now, peers[other].AliveAt(cluster.Keepalive));
}
