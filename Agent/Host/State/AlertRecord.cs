namespace ClusterPortal.Agent.Host.State;

/// <summary>What the cluster's alert command was last told. Every member keeps it, so that another can go on after a failure.</summary>
/// <param name="Sequence">Counts the runs of the command.</param>
/// <param name="Problems">Their keys.</param>
internal sealed record AlertRecord(long Sequence, IReadOnlyList<string> Problems)
{
    public static AlertRecord None { get; } = new(0, []);

    /// <summary>Both halves of a split may have told of it. The one with problems stands, so that their end is told too.</summary>
    public AlertRecord OrNewer(AlertRecord? other) =>
        other is { Problems: not null } && (other.Sequence, other.Problems.Count).CompareTo((Sequence, Problems.Count)) > 0 ? other : this;
}
