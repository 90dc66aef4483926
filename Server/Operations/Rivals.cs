using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Operations;

/// <summary>The kinds of operation that keep another from starting while they run in the same cluster.</summary>
internal sealed record Rivals(string[] Kinds, Sentence Refusal)
{
    /// <returns>Null: the kind has none. A second rollout is refused by the commit of its revision.</returns>
    public static Rivals? Of(string kind) => kind switch
    {
        OperationKind.TakeOver or OperationKind.CheckTakeOver or OperationKind.HandBack => new(
            [OperationKind.TakeOver, OperationKind.CheckTakeOver, OperationKind.HandBack, OperationKind.Apply],
            $"A take-over, hand-back or rollout is in progress. Wait until it has finished."),
        OperationKind.Drill => new([OperationKind.Drill, OperationKind.Apply],
            $"Another drill or a staged rollout is in progress. Wait until it has finished, or cancel it."),
        OperationKind.RotateKeys => new([OperationKind.RotateKeys], $"A key rotation is already in progress."),
        _ => null,
    };

    public PortalError Error => PortalError.Of(Codes.Conflict, Refusal);

    public bool Include(ClusterOperation other) =>
        other.State == OperationState.Running && Kinds.Contains(other.Kind, StringComparer.Ordinal);
}
