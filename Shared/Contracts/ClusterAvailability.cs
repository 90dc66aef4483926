namespace ClusterPortal.Shared.Contracts;

/// <summary>What clients got from <paramref name="From"/> until <paramref name="To"/>.</summary>
/// <param name="From">The start of the period.</param>
/// <param name="To">The end of the period.</param>
/// <param name="Items">Each group with VIPs, then each virtual service, in the order of the topology.</param>
public sealed record ClusterAvailability(DateTimeOffset From, DateTimeOffset To, IReadOnlyList<ServiceAvailability> Items)
{
    public const int Days = 30;

    /// <summary>Three years and a month, so that the oldest of 36 calendar months is still whole.</summary>
    public const int KeptDays = 1_130;

    /// <summary>The half hours of <see cref="ServiceAvailability.LastDay"/>.</summary>
    public const int Slices = 48;

    public const int UsualOutages = 20;
    public const int MostOutages = 5_000;
}

/// <summary>The history of one virtual service, or of the VIPs of one group.</summary>
/// <param name="SubjectKind">Whether this is about a group or a virtual service.</param>
/// <param name="Subject">The name of the group or virtual service.</param>
/// <param name="Total">How the whole period was spent.</param>
/// <param name="LastDay">The last 24 hours in half hours, oldest first.</param>
/// <param name="OutageCount">Also those that <paramref name="Outages"/> leaves out.</param>
/// <param name="Outages">Newest first.</param>
public sealed record ServiceAvailability(
    SubjectKind SubjectKind, string Subject, ServedTime Total, IReadOnlyList<ServedTime> LastDay, int OutageCount,
    IReadOnlyList<Outage> Outages)
{
    /// <value>The served share of the served and outage time, rounded down to three decimals; null if it was never seen served.</value>
    public double? Percent =>
        Total.ServedMs == 0 ? null : Math.Floor(100_000.0 * Total.ServedMs / (Total.ServedMs + Total.OutageMs)) / 1_000;

    /// <value>How many of the counted outages are planned moves.</value>
    public int PlannedCount { get; init; }
}

/// <summary>How a period was spent. For the rest of it no portal watched, or nothing was meant to run.</summary>
/// <param name="ServedMs">The time in which clients were seen to be served.</param>
/// <param name="OutageMs">The time in which they were not served.</param>
/// <param name="UnverifiedMs">The time in which it ran, but no test could confirm that it served.</param>
public sealed record ServedTime(long ServedMs, long OutageMs, long UnverifiedMs);

/// <param name="StartedAt">When clients stopped being served.</param>
/// <param name="DurationMs">How long it lasted; so far, if it is ongoing.</param>
/// <param name="Ongoing">It has not ended.</param>
/// <param name="Cause">What led to it.</param>
public sealed record Outage(DateTimeOffset StartedAt, long DurationMs, bool Ongoing, OutageCause Cause)
{
    /// <value>A probe measured all of its duration. Otherwise that is an estimate.</value>
    public bool Measured { get; init; }

    /// <value>It is a move or restart that no fault caused, and that took at most a minute.</value>
    public bool Planned { get; init; }

    /// <value>The last change in the two minutes before it; null if there was none.</value>
    public PrecedingChange? Change { get; init; }
}

/// <param name="Code">A problem's code, or <c>failover</c>, <c>network-paused</c>, <c>node-stood-still</c> or <c>probe</c>.</param>
/// <param name="Message">The cause, in English.</param>
public sealed record OutageCause(string Code, string Message)
{
    public const string Failover = "failover";
    public const string Probe = "probe";

    /// <value>Why the group moved or restarted, as in <see cref="FailoverStory.Cause"/>, or drill; null if it did neither.</value>
    public string? MoveCause { get; init; }

    public KeyedMessage? KeyedMessage { get => KeyedText.Of(Message); init => Message = KeyedText.Link(Message, value); }
}
