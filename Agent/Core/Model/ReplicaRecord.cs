namespace ClusterPortal.Agent.Core.Model;

/// <summary>Which copies of a replicated disk have every acknowledged write. Of two records, the later one replaces the other.</summary>
/// <param name="Disk">The DRBD resource's name, which outlives the renaming of groups and resources.</param>
/// <param name="Term">Of the view in which it was written; 0: the node has no record.</param>
/// <param name="Current">Node names in ordinal order. Empty while a peer without the record keeps the copies from being tracked.</param>
public sealed record ReplicaRecord(string Disk, ulong Term, ulong Number, string Writer, IReadOnlyList<string> Current)
{
    public static ReplicaRecord None(string disk) => new(disk, 0, 0, "", []);

    /// <value>Null: an agent before 0.4.0 wrote the record.</value>
    public ReplicaData? Data { get; init; }

    /// <summary>A record that lists no copy asks nothing of any.</summary>
    public DataMatch Match(ReplicaState state) => (state.Lineage, Data ?? ReplicaData.Unknown) switch
    {
        _ when Current.Count == 0 => DataMatch.Held,
        ({ IsWhole: false }, _) or (_, { Generations: [], Lost: true }) => DataMatch.Missing,
        (_, { Generations: [] }) when state.Local != DiskState.Unusable => DataMatch.Held,
        (null, _) => DataMatch.Unknown,
        ({ } lineage, var data) => lineage.Includes(data) ? DataMatch.Held : DataMatch.Missing,
    };

    public bool Excludes(string node) => Current.Count > 0 && !Current.Contains(node, StringComparer.Ordinal);

    public bool Equals(ReplicaRecord? other) => other is not null && IsSameWrite(other) && Data == other.Data;

    /// <summary>Equal, except that one may have lost its <see cref="Data"/> on the way through an older agent.</summary>
    public bool IsSameWrite(ReplicaRecord other) =>
        (Disk, Term, Number, Writer) == (other.Disk, other.Term, other.Number, other.Writer) && Lists(other.Current);

    public bool Lists(IReadOnlyList<string> nodes) => Current.SequenceEqual(nodes, StringComparer.Ordinal);

    public override int GetHashCode() => HashCode.Combine(Disk, Term, Number);

    internal bool IsLaterThan(ReplicaRecord other) => (Term, Number).CompareTo((other.Term, other.Number)) is not 0 and var order
        ? order > 0
        : Writer == other.Writer ? Data is not null && other.Data is null
        : string.CompareOrdinal(Writer, other.Writer) > 0;
}

/// <summary>The latest record that a node knows, as its heartbeats carry it.</summary>
/// <param name="Stored">It is on the node's disk.</param>
public readonly record struct ReplicaEntry(ReplicaRecord Record, bool Stored)
{
    /// <summary>In one heartbeat.</summary>
    public const int Most = 64;
}
