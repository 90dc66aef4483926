namespace ClusterPortal.Shared.Contracts;

/// <summary>Why a group would not fail over by itself.</summary>
/// <param name="Reason">What prevents the failover: one-node, no-quorum or no-fencing.</param>
/// <param name="Nodes">The nodes whose failure it would not survive.</param>
public sealed record FailoverRisk(string Reason, IReadOnlyList<string> Nodes)
{
    /// <summary>The topology allows the group on one node only.</summary>
    public const string OneNode = "one-node";

    /// <summary>The other nodes have too few votes.</summary>
    public const string NoQuorum = "no-quorum";

    /// <summary>Neither a fence device nor a watchdog can prove that the node is off.</summary>
    public const string NoFencing = "no-fencing";
}
