namespace ClusterPortal.Agent.Core.Model;

/// <summary>The data that has every acknowledged write, on whichever node it is.</summary>
/// <param name="Generations">DRBD's current UUID of each volume. Empty: unknown, so every whole copy that the record lists counts.</param>
/// <param name="Since">
/// Unix time in seconds from which older data lacks writes: when a copy was left behind, or else when these generations began. 0: unknown.
/// It is only ever shown.
/// </param>
/// <param name="Lost">The last copy that the record lists no longer has this data.</param>
public sealed record ReplicaData(IReadOnlyList<ulong> Generations, long Since, bool Lost)
{
    /// <summary>Further volumes are not tracked, which bounds the length of a heartbeat.</summary>
    public const int MostVolumes = 8;

    /// <summary>The end of the year 9999.</summary>
    public const long LatestTime = 253_402_300_799;

    public static ReplicaData Unknown { get; } = new([], Since: 0, Lost: false);

    /// <value>A stale copy may have these generations too: DRBD begins the next ones only after it was allowed to write alone.</value>
    public bool Provisional { get; init; }

    public bool Equals(ReplicaData? other) => other is not null
        && (Since, Lost, Provisional) == (other.Since, other.Lost, other.Provisional) && Generations.SequenceEqual(other.Generations);

    public override int GetHashCode() => HashCode.Combine(Since, Lost, Generations.Count);
}

/// <summary>The generations of one disk's data. DRBD begins one when a primary writes without a peer that has the last.</summary>
/// <param name="Current">One for each volume.</param>
/// <param name="Earlier">Those that the data descends from, as far as DRBD remembers.</param>
public sealed record DataLineage(IReadOnlyList<ulong> Current, IReadOnlyList<ulong> Earlier)
{
    /// <summary>Of a disk that is blank, invalidated or being overwritten, whatever UUIDs it has.</summary>
    public static DataLineage None { get; } = new([], []);

    public bool IsWhole => Current.Count > 0;

    public bool Includes(ReplicaData data) => data.Generations.All(one => Current.Contains(one) || Earlier.Contains(one));
}

/// <summary>Whether a disk has the data that a record names.</summary>
public enum DataMatch
{
    /// <summary>It is detached, or DRBD does not tell its generations.</summary>
    Unknown,
    Held,
    Missing,
}
