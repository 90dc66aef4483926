using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Placement;

/// <summary>All the facts that a plan depends on. Nodes are positions in <see cref="Nodes"/>.</summary>
public sealed record PlacementInput(IReadOnlyList<NodeFacts> Nodes, IReadOnlyList<GroupFacts> Groups, Instant Now)
{
    /// <value>Some node is a director: then only directors hold addresses and tables.</value>
    public bool AnyDirector { get; } = Nodes.Any(node => node.Director);

    /// <summary>By name of a group, the enabled groups that must run with it.</summary>
    internal ILookup<string, GroupFacts> Followers() => Groups
        .Where(group => !group.Declared.Disabled)
        .SelectMany(group => group.Declared.Constraints.Where(c => c.Kind == ConstraintKind.With).Select(c => (c.Group, Follower: group)))
        .Distinct()
        .ToLookup(pair => pair.Group, pair => pair.Follower, StringComparer.Ordinal);

    /// <summary>Both give the same plan, until one of its delays ends.</summary>
    internal bool SameFacts(PlacementInput other)
    {
        if (Nodes.Count != other.Nodes.Count || Groups.Count != other.Groups.Count)
            return false;
        for (var i = 0; i < Nodes.Count; i++)
        {
            if (Nodes[i] != other.Nodes[i])
                return false;
        }

        for (var i = 0; i < Groups.Count; i++)
        {
            if (!Groups[i].SameFacts(other.Groups[i]))
                return false;
        }

        return true;
    }
}

/// <summary>What the planner knows of a node.</summary>
public sealed record NodeFacts(string Name, int Priority)
{
    /// <value>In the coordinator's view.</value>
    public bool Member { get; init; }

    public Instant MemberSince { get; init; } = Instant.Never;

    public bool Director { get; init; }

    /// <value>It votes and runs nothing.</value>
    public bool Witness { get; init; }

    public bool Standby { get; init; }

    public bool Maintenance { get; init; }

    /// <value>Ping groups that answer it, less those that do not.</value>
    public int PingScore { get; init; }
}

/// <summary>What the planner knows of a group.</summary>
public sealed record GroupFacts(Group Declared, Failback Failback)
{
    /// <value>The node that runs it, or the one of several that keeps it; -1: none.</value>
    public int Owner { get; init; } = -1;

    /// <value>The node that stopped it when conditions ruled out all, and may still have its connections; -1: none.</value>
    public int LastOwner { get; init; } = -1;

    /// <value>The node on which it served until something other than an order interrupted it; -1: none.</value>
    public int FormerOwner { get; init; } = -1;

    /// <value>The owner was ordered to start in spite of its failures.</value>
    public bool OwnerIsRetry { get; init; }

    /// <value>Besides the owner, another node is stopping it or is blocked.</value>
    public bool StopsElsewhere { get; init; }

    /// <value>It cannot start before an operator confirms that a lost node is off, so no group gives way to it yet.</value>
    public bool AwaitsOperator { get; init; }

    /// <value>The best node of the last plan, and since when it has been that. It follows from the other facts.</value>
    public (int Node, Instant Since) Best { get; init; } = (-1, Instant.Past);

    /// <value>For a clone: the nodes that run it.</value>
    public NodeSet Running { get; init; }

    /// <value>For a clone of primaries: those of <see cref="Running"/> that do not serve yet, or no longer.</value>
    public NodeSet NotServing { get; init; }

    /// <value>The nodes on which a start would double a copy that runs elsewhere without an order.</value>
    public NodeSet BarredByCopies { get; init; }

    /// <value>Idle nodes whose earlier revision gives it other resources. They rank last.</value>
    public NodeSet Behind { get; init; }

    /// <value>The target of an operator's move; -1: none.</value>
    public int MoveTarget { get; init; } = -1;

    /// <value>Failures by node; missing ones are none.</value>
    public IReadOnlyList<int> FailCounts { get; init; } = [];

    public int FailCount(int node) => node < FailCounts.Count ? FailCounts[node] : 0;

    /// <value>By node; missing ones are eligible.</value>
    public IReadOnlyList<CandidateFacts> Candidates { get; init; } = [];

    public CandidateFacts At(int node) => node < Candidates.Count ? Candidates[node] : CandidateFacts.Plain;

    internal bool SameFacts(GroupFacts other) =>
        ReferenceEquals(Declared, other.Declared) && Failback == other.Failback && Owner == other.Owner && Running == other.Running
            && MoveTarget == other.MoveTarget && LastOwner == other.LastOwner && FormerOwner == other.FormerOwner
        && OwnerIsRetry == other.OwnerIsRetry && StopsElsewhere == other.StopsElsewhere && FailCounts.SequenceEqual(other.FailCounts)
        && BarredByCopies == other.BarredByCopies && NotServing == other.NotServing && AwaitsOperator == other.AwaitsOperator
        && Behind == other.Behind && Candidates.SequenceEqual(other.Candidates);
}
