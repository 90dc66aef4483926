namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// What each group's clients got in the last two minutes, and which nodes ran it. Immutable; a portal keeps it in memory.
/// </summary>
public sealed record RecentService(IReadOnlyDictionary<string, RecentGroup> Groups, IReadOnlyList<ProbeGap> Gaps)
{
    public static readonly TimeSpan Length = TimeSpan.FromMinutes(2);
    public static readonly RecentService None = new(new Dictionary<string, RecentGroup>(StringComparer.Ordinal), []);

    /// <summary>A gap that ends this soon after a group's first start is part of that start, while a director fills its table.</summary>
    public static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(15);
}

/// <summary>Each value holds until the next one.</summary>
/// <param name="Owners">The names, separated by commas; empty: no reporting node.</param>
public sealed record RecentGroup(
    IReadOnlyList<(DateTimeOffset From, ServiceLevel Value)> Levels, IReadOnlyList<(DateTimeOffset From, string Value)> Owners)
{
    /// <value>By service or VIP: from when it counts for the group's level.</value>
    internal Dictionary<string, DateTimeOffset> CountsFrom { get; init; } = new(StringComparer.Ordinal);
}

/// <summary>A time in which a probe got no answer from a VIP of a group. A probe says so seconds before any test has failed.</summary>
/// <param name="Id">Of the event that shows it.</param>
/// <param name="To">Null: the probe still waits.</param>
public sealed record ProbeGap(long Id, string Group, DateTimeOffset From, DateTimeOffset? To);
