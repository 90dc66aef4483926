namespace ClusterPortal.Agent.Host.Checks;

/// <summary>How many health checks of each kind may be under way at once. The other descriptors are left for failover.</summary>
internal readonly record struct CheckBudget(int Connects, int Conversations, int Programs)
{
    /// <summary>Even when every server hangs, this many are found out within one timeout.</summary>
    private const int MostSockets = 4_096;

    private const int MostPrograms = 32;

    /// <summary>A quarter of the limit for each kind of socket, and less than an eighth for the pipes of programs.</summary>
    public static CheckBudget Within(long openFiles)
    {
        var sockets = (int)Math.Clamp(openFiles / 4, 1, MostSockets);
        return new(sockets, sockets, (int)Math.Clamp(openFiles / 64, 1, MostPrograms));
    }
}
