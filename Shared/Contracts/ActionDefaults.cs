namespace ClusterPortal.Shared.Contracts;

/// <summary>What holds for an action whose caller has not said otherwise.</summary>
public static class ActionDefaults
{
    /// <summary>How long out-of-service silences a node that is not returned.</summary>
    public const int SilenceMinutes = 120;

    /// <summary>The <see cref="Allowance"/> of an action; null: the usual default. Fencing is its own consent.</summary>
    public static string? AllowanceOf(string kind) => kind == OperationKind.Fence ? Allowance.Stop : null;
}
