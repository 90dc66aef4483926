using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.State;

/// <summary>Who this agent is, as enrolment decided: identity.json.</summary>
public sealed record AgentIdentity
{
    public required Guid AgentId { get; init; }

    public required Guid ClusterId { get; init; }

    /// <value>The cluster's name, for display.</value>
    public required string Cluster { get; init; }

    /// <value>This node's name in the topology; a probe's own name otherwise.</value>
    public required string Node { get; init; }

    /// <value>agent or probe.</value>
    public string Kind { get; init; } = "agent";

    /// <value>http(s)://… or unix:/path; null: this agent works without a portal.</value>
    public string? Portal { get; init; }

    /// <value>The key that signs this cluster's revisions, SubjectPublicKeyInfo, base64.</value>
    public required string PortalKey { get; init; }

    /// <value>After an adoption: the lost portal's key. It is good only for the revision that is already on disk.</value>
    public string? FormerPortalKey { get; init; }

    public bool IsSameNode(AgentIdentity? other) => (ClusterId, Node) == (other?.ClusterId, other?.Node);

    /// <summary>The identity by which to judge a revision from this node's own disk.</summary>
    public AgentIdentity SignerOf(RevisionEnvelope stored) =>
        FormerPortalKey is { } former && RevisionSigning.Verify(stored, former) == RevisionVerdict.Valid
            ? this with { PortalKey = former }
            : this;
}

/// <summary>What the core must not forget, never below the truth: core.json.</summary>
/// <param name="TermCeiling">No term above it was used.</param>
/// <param name="LongestPromiseMs">The longest promise given.</param>
/// <param name="Promised">To whom one may be open.</param>
/// <param name="Votes">Whose votes count.</param>
/// <param name="Forgetful">There was nothing on disk, and the wait that follows is not over.</param>
public sealed record CoreState(
    ulong TermCeiling, double LongestPromiseMs, IReadOnlyList<string>? Promised = null, VoteRecord? Votes = null, bool Forgetful = false)
{
    /// <inheritdoc cref="StatePersisted.Cluster"/>
    public Guid? ClusterId { get; init; }

    /// <value>Of nodes that are away; null: none.</value>
    public IReadOnlyList<AbsentNode>? LastLives { get; init; }

    /// <value>Of peers with an armed watchdog; null: none.</value>
    public IReadOnlyList<WatchdogRecord>? Watchdogs { get; init; }

    /// <value>Null: none.</value>
    public IReadOnlyList<Core.Model.ReplicaRecord>? Replicas { get; init; }

    public Core.Model.AttributeRecord? Attributes { get; init; }

    /// <inheritdoc cref="StatePersisted.RecordsUnknown"/>
    public bool? RecordsUnknown { get; init; }

    /// <value>Null: none.</value>
    public IReadOnlyList<PeerRecord>? PeerRecords { get; init; }

    /// <value>Null: none.</value>
    public IReadOnlyList<ProvenPart>? Proven { get; init; }

    public IReadOnlyList<ServedYield>? Yields { get; init; }

    /// <value>Removed nodes that may still run something; null: none.</value>
    public IReadOnlyList<RemovedNode>? Removed { get; init; }

    /// <value>Those of the topology when <see cref="Removed"/> was written; null in the files of older agents.</value>
    public IReadOnlyList<string>? Nodes { get; init; }

    /// <value>Null: none.</value>
    public Dismissal? Dismissal { get; init; }

    /// <value>The identity that <see cref="Dismissal"/> is about. A new enrolment voids it.</value>
    public Guid? DismissedAgent { get; init; }
}
