namespace ClusterPortal.Benchmarks.Failover;

/// <summary>How long the network may carry nothing without a takeover, at whatever moment that begins. All times are in ms.</summary>
internal static class Silence
{
    private const int ShortestPollOfDeadPeer = 30;

    public static int Survived(bool isOurs, int interval, int deadtime) =>
        isOurs ? ByAgents(interval, deadtime) : ByKeepalived(interval, deadtime);

    private static int ByAgents(int keepalive, int deadtime) =>
        Math.Max(UntilPeerIsDead(keepalive, deadtime), UntilGrantExpires(keepalive, deadtime));

    /// <summary>A grant runs from the last heartbeat, which may be a keepalive old. A poll must be answered before it expires.</summary>
    private static int UntilGrantExpires(int keepalive, int deadtime) =>
        deadtime - keepalive - Math.Max(keepalive / 4, ShortestPollOfDeadPeer);

    /// <summary>
    /// An echo gets two keepalives old, but polls renew it three quarters of a keepalive before the deadtime (Agent/Core's Polls).
    /// After the silence, the next poll comes within a quarter of a keepalive.
    /// </summary>
    private static int UntilPeerIsDead(int keepalive, int deadtime) =>
        (int)(Math.Max(deadtime - (2 * keepalive), 0.75 * keepalive) - (0.25 * keepalive));

    /// <summary>The last advert of the deadtime must arrive. The skew time does not help, because it ends before the next one.</summary>
    private static int ByKeepalived(int interval, int deadtime) => deadtime - interval;
}
