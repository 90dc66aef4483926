using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Agent.Host.Health.Conditions;
using ClusterPortal.Agent.Host.Health.Verification;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health;

/// <summary>What the director knows about this node's fitness for a group, and what it needs to know about its clients.</summary>
internal interface IBalancer
{
    /// <value>Why this node cannot balance at all; null: it can.</value>
    Sentence? Unusable { get; }

    IReadOnlySet<IPAddress> OwnAddresses { get; }

    /// <summary>Does not block.</summary>
    void SeeTraffic(IReadOnlyList<ServerTraffic> servers);

    Sentence? FailbackWaitsFor(string group);

    IEnumerable<ConditionReport> DeadServices(IReadOnlyList<Group> groups);

    /// <summary>By the name of each group that has real servers. Safe from any thread.</summary>
    IReadOnlyDictionary<string, ServerReach> Reach();

    /// <summary>A blocking test of whether the owner forwards a virtual service; null: this node has none. Safe from any thread.</summary>
    Func<CheckOutcome>? OwnerTestOf(string service);
}
