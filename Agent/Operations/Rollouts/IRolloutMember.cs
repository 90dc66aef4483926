using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>The member that drives a <see cref="MemberRollout"/>: an agent, or its simulation.</summary>
internal interface IRolloutMember
{
    RevisionEnvelope Held { get; }

    /// <summary>The reports of those nodes that answer now.</summary>
    IReadOnlyList<NodeReport> Reports(IReadOnlyList<string> nodes);

    /// <summary>Commits a topology in the place of that revision only. A commit that reports a failure may still take effect.</summary>
    CommandResult Commit(RevisionEnvelope replaced, ClusterTopology topology);

    CommandResult Send(AgentCommand command);

    void Store(RolloutProgress progress);
}
