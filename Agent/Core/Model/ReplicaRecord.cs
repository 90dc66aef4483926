namespace ClusterPortal.Agent.Core.Model;

/// <summary>Which copies of a replicated disk have every acknowledged write. Of two records, the later one replaces the other.</summary>
/// <param name="Disk">The DRBD resource's name, which outlives the renaming of groups and resources.</param>
/// <param name="Term">Of the view in which it was written; 0: the node has no record.</param>
/// <param name="Current">Node names in ordinal order. Empty while older agents keep the cluster from tracking the copies.</param>
public sealed record ReplicaRecord(string Disk, ulong Term, ulong Number, string Writer, IReadOnlyList<string> Current)
{
    public static ReplicaRecord None(string disk) => new(disk, 0, 0, "", []);

    public bool Excludes(string node) => Current.Count > 0 && !Current.Contains(node, StringComparer.Ordinal);

    public bool Equals(ReplicaRecord? other) => other is not null
        && (Disk, Term, Number, Writer) == (other.Disk, other.Term, other.Number, other.Writer) && Lists(other.Current);

    public bool Lists(IReadOnlyList<string> nodes) => Current.SequenceEqual(nodes, StringComparer.Ordinal);

    public override int GetHashCode() => HashCode.Combine(Disk, Term, Number);

    internal bool IsLaterThan(ReplicaRecord other) => (Term, Number).CompareTo((other.Term, other.Number)) is not 0 and var order
        ? order > 0
        : string.CompareOrdinal(Writer, other.Writer) > 0;
}

/// <summary>The latest record that a node knows, as its heartbeats carry it.</summary>
/// <param name="Stored">It is on the node's disk.</param>
public readonly record struct ReplicaEntry(ReplicaRecord Record, bool Stored)
{
    /// <summary>In one heartbeat.</summary>
    public const int Most = 64;
}
