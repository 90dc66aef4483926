using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Alerting;

/// <summary>A move or restart of a group that has not been told yet.</summary>
/// <param name="Id">That of the start which has ended it.</param>
public sealed record EndedMove(long Id, FailoverStory Story)
{
    /// <value>How many earlier moves of its group are told with it.</value>
    public int Turn { get; init; }

    /// <value>The former owner had kept its services running.</value>
    public bool WasHeld { get; init; }

    /// <summary>With their turns.</summary>
    /// <param name="moves">Oldest first.</param>
    public static IEnumerable<EndedMove> InTurn(IEnumerable<EndedMove> moves) => moves
        .GroupBy(move => move.Story.Group, StringComparer.Ordinal)
        .SelectMany(ofGroup => ofGroup.Select((move, i) => move with { Turn = i })).OrderBy(move => move.Turn);
}
