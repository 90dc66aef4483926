using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>A database that is killed in its recovery begins again from the same point, and so might never come up.</summary>
internal static class RecoveryOverrun
{
    /// <summary>Null: that action of the OCF agent waits for no recovery whose progress can be seen.</summary>
    public static Overrun? Of(OcfResource database, string verb, Func<bool>? isAllowed)
    {
        Func<bool>? hasProgressed = (database.Type, verb) switch
        {
            ("pgsqlms" or "pgsql", "start") => new PostgresRecovery(new(database)).HasProgressedInStart,
            ("pgsqlms" or "pgsql", "promote") => new PostgresRecovery(new(database)).HasProgressedInPromotion,
            ("redis", "start") => Loading(new(database)),
            _ => null,
        };
        return hasProgressed is null || isAllowed is null ? null : new(hasProgressed) { IsAllowed = isAllowed };
    }

    private static Func<bool> Loading(RedisServer server)
    {
        ulong before = 0;
        return () =>
        {
            var loaded = server.LoadedBytes();
            var hasMoved = loaded != before;
            before = loaded;
            return hasMoved;
        };
    }
}
