using Microsoft.EntityFrameworkCore;

namespace ClusterPortal.Server.Data;

/// <summary>What replicas tell each other through NOTIFY: always in the transaction that made it true.</summary>
public static class Notifications
{
    public const string Channel = "portal";

    /// <summary>A cluster was created, deleted, or has a new revision, keys or progress of a trial (cluster id).</summary>
    public const string Cluster = "cluster";

    /// <summary>An agent was enrolled or revoked (cluster id).</summary>
    public const string Agents = "agents";

    /// <summary>Accounts or tokens have changed.</summary>
    public const string Access = "access";

    /// <summary>Events were stored (cluster id, first id, last id, the replica that stored them).</summary>
    public const string Events = "events";

    /// <summary>An alert was opened or resolved, or a delivery has moved on (cluster id).</summary>
    public const string Alerts = "alerts";

    /// <summary>The default recipients or the language of messages have changed.</summary>
    public const string AlertSettings = "alert-settings";

    /// <summary>An operation has moved on (cluster id, operation id, the replica that says so).</summary>
    public const string Operation = "operation";

    /// <summary>A replica has written its roster of agents (its id).</summary>
    public const string Roster = "roster";

    /// <summary>A command waits for an agent, or was answered (command id, the replica it is for).</summary>
    public const string Command = "command";

    public static Task NotifyAsync(this PortalDb db, string what, object? subject, CancellationToken cancellationToken)
    {
        var payload = $"{what} {subject}";
        return db.Database.ExecuteSqlAsync($"SELECT pg_notify({Channel}, {payload})", cancellationToken);
    }
}
