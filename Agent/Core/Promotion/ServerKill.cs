using ClusterPortal.Agent.Core.Routines;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>Decides whether a failed server is killed, or left to its OCF agent's stop.</summary>
internal static class ServerKill
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    public static async Routine<bool> IsNeeded(IDatabase database)
    {
        // A database on disk recovers from its log. One in memory gets to save its data for as long as it can.
        if (database is IDiskDatabase)
            return true;

        // Each action of the OCF agent would wait for a hung server until its timeout.
        var answer = await database.Ask(Patience);
        if (answer.HasTimedOut)
            return true;

        // Redis refuses to exit while it cannot save, and a failed stop would fence the node.
        return await database.Read() is { IsPrimary: false, WriteObstacle: not null };
    }
}
