namespace ClusterPortal.Shared.Contracts;

/// <summary>A failover, a planned move or an outage, together with the gaps in service that are less than 30 seconds from it.</summary>
/// <param name="StartedAt">When its first gap began.</param>
/// <param name="Cause">What explains most of it.</param>
public sealed record Incident(DateTimeOffset StartedAt, OutageCause Cause)
{
    /// <value>When its last gap ended; null while it lasts.</value>
    public DateTimeOffset? EndedAt { get; init; }

    /// <value>The sum of the gaps of the group or service that fared worst; null if it is unknown.</value>
    public long? DowntimeMs { get; init; }

    /// <value>at-most if downtimeMs is the high end of a range, and at-least if there is no high end; otherwise null.</value>
    public string? DowntimeBound { get; init; }

    /// <value>Clients lost at least this; null if the downtime is unknown, or was recorded before 0.7.0.</value>
    public long? DowntimeLowMs { get; init; }

    /// <value>Clients lost at most this; null also if nothing bounds the downtime.</value>
    public long? DowntimeHighMs { get; init; }

    /// <value>A probe measured all of the downtime. Otherwise it comes from what the nodes knew.</value>
    public bool Measured { get; init; }

    /// <value>It is a move or restart that no fault caused, and that took at most a minute.</value>
    public bool Planned { get; init; }

    /// <value>How many gaps make up the downtime.</value>
    public int Gaps { get; init; }

    /// <value>The groups that it affected as a whole.</value>
    public IReadOnlyList<string> Groups { get; init; } = [];

    /// <value>The virtual services that it affected.</value>
    public IReadOnlyList<string> Services { get; init; } = [];

    /// <value>The groups and services whose downtime was shorter than the incident's; null if there are none.</value>
    public IReadOnlyList<ShorterDowntime>? Shorter { get; init; }

    /// <value>The id of its longest failover, as in the status; null if none is known.</value>
    public long? FailoverId { get; init; }

    /// <value>The last change in the two minutes before it; null if there was none.</value>
    public PrecedingChange? Change { get; init; }
}

/// <summary>What one group or virtual service lost in an incident that it shares with others.</summary>
/// <param name="Subject">The name of the group or service.</param>
/// <param name="DowntimeMs">The sum of its gaps.</param>
/// <param name="Measured">A probe measured all of them.</param>
/// <param name="DowntimeBound">at-most or at-least if that is only a bound; otherwise null.</param>
public sealed record ShorterDowntime(string Subject, long DowntimeMs, bool Measured, string? DowntimeBound)
{
    /// <value>Its clients lost at least this; null if it was recorded before 0.7.0.</value>
    public long? DowntimeLowMs { get; init; }
}

/// <summary>A revision or an operator's action shortly before an incident. It need not be the cause.</summary>
/// <param name="At">When it was made.</param>
/// <param name="By">The user or token that made it.</param>
/// <param name="Revision">The revision's number; null for an action.</param>
/// <param name="Action">The kind of action, such as standby; null for a revision.</param>
/// <param name="Target">What the action applied to; null for a revision.</param>
public sealed record PrecedingChange(DateTimeOffset At, string By, long? Revision, string? Action, string? Target);

/// <summary>A page of the incidents of a period, by default of the last 30 days.</summary>
/// <param name="Incidents">The incidents, newest first.</param>
/// <param name="Cursor">Pass it as cursor to get the next page; null on the last one.</param>
/// <param name="UnplannedCount">How many unplanned incidents there were in the period.</param>
/// <param name="PlannedCount">How many planned moves there were in the period.</param>
public sealed record IncidentPage(IReadOnlyList<Incident> Incidents, string? Cursor, int UnplannedCount, int PlannedCount);

/// <summary>Selects a page of incidents.</summary>
/// <param name="Planned">Only planned moves, or only the others; null: both.</param>
/// <param name="Subject">Only those of the group or virtual service with this name.</param>
/// <param name="At">Only what had happened by then.</param>
public sealed record IncidentQuery(
    int Limit, bool? Planned = null, string? Subject = null, string? Cursor = null, DateTimeOffset? At = null)
{
    public const int UsualLimit = 20;
    public const int MostLimit = 1_000;

    /// <value>The start of the period; null: 30 days before its end.</value>
    public DateTimeOffset? From { get; init; }
}
