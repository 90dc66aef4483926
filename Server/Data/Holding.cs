using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Data;

/// <summary>What a node, or a replica's memory, holds of a cluster.</summary>
/// <param name="Holder">For the audit log.</param>
/// <param name="Number">0: no revision.</param>
public sealed record Holding(string Holder, long Number, string Hash)
{
    /// <value>Null: not a node.</value>
    public AgentRecord? Agent { get; init; }

    /// <value>Its signature is verified. Null: the holder has not sent it.</value>
    public RevisionEnvelope? Revision { get; init; }

    public KeyRing? Keys { get; init; }

    /// <value>The nodes known to have the revision while it is on trial; null: it is in force.</value>
    public IReadOnlyCollection<string>? OnTrialAt { get; init; }

    /// <value>Of a replica's <see cref="ClusterHead"/>. The stored version must exceed it, or replicas ignore the result.</value>
    public long Version { get; init; }
}
