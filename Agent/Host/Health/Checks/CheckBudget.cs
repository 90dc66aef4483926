namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>How many health checks of each kind may be under way at once. The other descriptors are left for failover.</summary>
internal readonly record struct CheckBudget(int Connects, int Conversations, int Programs, int HostProbes)
{
    /// <summary>Even when every server hangs, this many are found out within one timeout.</summary>
    private const int MostSockets = 4_096;

    private const int MostPrograms = 32;

    /// <summary>
    /// A quarter of the limit for each kind of socket, less than an eighth for the pipes of programs, and an eighth for host probes, which
    /// have two sockets each.
    /// </summary>
    public static CheckBudget Within(long openFiles)
    {
        var sockets = (int)Math.Clamp(openFiles / 4, 1, MostSockets);
        return new(sockets, sockets, (int)Math.Clamp(openFiles / 64, 1, MostPrograms), (int)Math.Clamp(openFiles / 16, 1, MostSockets));
    }
}
