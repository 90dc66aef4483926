namespace ClusterPortal.Agent.Simulation;

/// <summary>Something happened that never may.</summary>
public sealed class InvariantException(string message) : Exception(message)
{
    /// <value>Two owners, two leases or a lost write: what a second quorum can cause.</value>
    public bool IsSplit { get; init; }

    internal static InvariantException Split(string message) => new(message) { IsSplit = true };
}
