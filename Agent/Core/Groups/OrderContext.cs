using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>The view in which this node obeys orders.</summary>
/// <param name="LeaseEndInView">By the grants that were given in this view.</param>
/// <param name="PossibleHolders">The members, or all nodes if a node without quorum keeps its addresses.</param>
internal readonly record struct OrderContext(ulong Term, Instant LeaseEnd, Instant LeaseEndInView, NodeSet PossibleHolders);
