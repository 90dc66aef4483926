using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Quorum;

/// <summary>
/// Explains leases that were granted under a longer deadtime. A revision cannot shorten them, and until one has expired its holder is
/// not declared dead, so nothing else in the status would show why a failover does not begin.
/// </summary>
internal static class LongLeases
{
    /// <summary>A lease may exceed deadtime for a planned restart, and by four seconds on a node without the VIP filter.</summary>
    private static readonly TimeSpan UsualExcess = TimeSpan.FromSeconds(5);

    public static IEnumerable<string> Warnings(ClusterConfig cluster, PeerTable peers, Instant now)
    {
        var (usual, latest, warnings) = (cluster.Deadtime + UsualExcess, Instant.Past, new List<string>());
        foreach (var other in peers.Up)
        {
            if (peers[other] is not { Last: { } last } peer || last.Lease <= usual)
                continue;
            var end = peer.UpUntil(last.Lease);
            // With another revision the peer may have a longer keepalive too.
            if (now - peer.ReceivedAt > (last.Revision == cluster.Revision ? cluster.Deadtime : last.Lease / 2))
                warnings.Add(Delayed(cluster.Name(other), Seconds(end - now)));
            else
                latest = Instant.Max(latest, end);
        }

        if (!peers.Up.IsEmpty && peers.Sent.LongestLeaseEnd > now + usual)
            latest = Instant.Max(latest, peers.Sent.LongestLeaseEnd);
        return warnings.Count == 0 && latest > now ? [Long(Seconds(latest - now))] : warnings;
    }

    private static long Seconds(TimeSpan time) => (long)Math.Max(0, Math.Ceiling(time.TotalSeconds));

    private static string Long(long seconds) => NodeWarning.Of(NodeWarning.LongLease,
        $"Leases that were granted under a longer deadtime last for another {seconds} s. A failover would wait for them.");

    private static string Delayed(string peer, long seconds) => NodeWarning.Of(NodeWarning.FailoverDelayed,
        $"{peer} is unresponsive, but holds a lease that was granted under a longer deadtime. A failover waits for another {seconds} s.");
}
