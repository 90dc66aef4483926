using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health;

/// <summary>What the director knows about this node's fitness for a group.</summary>
internal interface IBalancer
{
    /// <value>Why this node cannot balance at all; null: it can.</value>
    Sentence? Unusable { get; }

    Sentence? FailbackWaitsFor(string group);

    IEnumerable<ConditionReport> DeadServices(IReadOnlyList<Group> groups);
}
