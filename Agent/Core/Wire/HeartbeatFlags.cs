namespace ClusterPortal.Agent.Core.Wire;

internal static class HeartbeatFlags
{
    public const int Standby = 1;

    /// <summary>The proposed view is the accepted one and is not written again.</summary>
    public const int SameView = 2;

    public const int FenceMe = 4;

    /// <summary>The time of a watchdog follows the ping score.</summary>
    public const int Watchdog = 8;

    public const int ShutDown = 16;

    public const int ReachesPing = 32;

    public const int VotesClosed = 64;

    public const int Known = Standby | SameView | FenceMe | Watchdog | ShutDown | ReachesPing | VotesClosed;

    /// <summary>An order's target: stopped everywhere.</summary>
    public const byte Nowhere = 0xFF;
}
