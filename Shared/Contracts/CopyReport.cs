namespace ClusterPortal.Shared.Contracts;

/// <summary>A running copy of a coordinated clone.</summary>
/// <param name="Resource">The clone's name.</param>
/// <param name="Primary">This copy is promoted.</param>
/// <param name="Score">Its promotion score. Null or negative: it cannot be promoted.</param>
public sealed record CopyReport(string Resource, bool Primary, int? Score = null)
{
    /// <value>It keeps up with a primary. Null for a primary, and where the cluster has only the OCF agent's score.</value>
    public bool? Replicating { get; init; }

    /// <value>As primary, it commits only with so many replicating standbys. Null: none, or unknown.</value>
    public int? NeededStandbys { get; init; }

    /// <value>True: it is a PostgreSQL primary that waits for no standby. Null: it is not, or that is unknown.</value>
    public bool? Asynchronous { get; init; }

    /// <value>True: it is a primary, and a majority has recorded that only this copy is current. Null: it is not.</value>
    public bool? Alone { get; init; }

    /// <value>
    /// Only where the topology omits commitAlone. True: it counts as true. False: the server has refused the agent's setting. Null: the
    /// administrator's own setting holds, or not all agents are upgraded.
    /// </value>
    public bool? CommitAlone { get; init; }

    /// <value>A primary's own words for refusing the agent's change of synchronous_standby_names. Null: it refuses none.</value>
    public string? SettingRefusal { get; init; }
}
