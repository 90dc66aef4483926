using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>
/// The votes and the quorum policy of one revision. Majority and witness need more than half of all votes, so any two quorums intersect.
/// With two-node, ping and the no-quorum policy ignore, one vote is enough.
/// </summary>
public sealed class QuorumRule : IEquatable<QuorumRule>
{
    /// <summary>Nobody has a vote.</summary>
    public static readonly QuorumRule Nobody = new(0, QuorumTraits.None, 0, []);

    /// <summary>By node, up to the last that votes.</summary>
    private readonly int[] _votes;

    public QuorumRule(ClusterTopology topology, Roster roster, long revision = 0)
        : this(revision, TraitsOf(topology), VotesOutsideRoster(topology, roster), Voters(topology, roster))
    {
    }

    /// <param name="revision">The revision that declared it. Equality ignores it.</param>
    /// <param name="unknownVotes">Votes of nodes that the roster has no place for: they count in the total and never answer.</param>
    public QuorumRule(long revision, QuorumTraits traits, int unknownVotes, IReadOnlyList<(int Node, int Votes)> voters)
    {
        (Revision, Traits, UnknownVotes, Total) = (revision, traits, unknownVotes, unknownVotes);
        for (var i = 0; i < voters.Count; i++)
        {
            if (voters[i].Votes > 0)
                Nodes = Nodes.With(voters[i].Node);
        }

        _votes = new int[Nodes.Length];
        for (var i = 0; i < voters.Count; i++)
        {
            if (voters[i].Votes > 0)
                _votes[voters[i].Node] = voters[i].Votes;
            Total += voters[i].Votes;
        }

        Needed = traits.HasFlag(QuorumTraits.AnyVote) ? 1 : Total / 2 + 1;
    }

    public long Revision { get; }

    public QuorumTraits Traits { get; }

    public int UnknownVotes { get; }

    /// <summary>The voters.</summary>
    public NodeSet Nodes { get; }

    public int Total { get; }

    /// <summary>Votes that make quorum.</summary>
    public int Needed { get; }

    /// <summary>Any two quorate sets share a node, so two halves of a split never both have quorum.</summary>
    public bool Exclusive => Needed > Total / 2;

    public int VotesOf(int node) => node < _votes.Length ? _votes[node] : 0;

    public int Votes(NodeSet nodes)
    {
        var sum = 0;
        foreach (var node in nodes & Nodes)
            sum += _votes[node];
        return sum;
    }

    /// <summary>Each voter once.</summary>
    internal List<(int Node, int Votes)> Heads()
    {
        var heads = new List<(int, int)>();
        foreach (var node in Nodes)
            heads.Add((node, 1));
        return heads;
    }

    /// <summary>The same rule with only these nodes' votes.</summary>
    internal QuorumRule Among(NodeSet nodes)
    {
        var voters = Heads().Select(head => head.Node).Where(nodes.Contains);
        return new(Revision, Traits, unknownVotes: 0, [.. voters.Select(node => (node, _votes[node]))]);
    }

    public bool Quorate(NodeSet nodes) => Votes(nodes) >= Needed;

    /// <summary>
    /// The latest time t for which the nodes whose own time is t or later are quorate. Given the end of each node's grant, that is the end
    /// of the lease.
    /// </summary>
    /// <param name="nodes">The nodes asked.</param>
    /// <param name="times">By node.</param>
    /// <returns><see cref="Instant.Past"/> when all of them together are not quorate.</returns>
    public Instant LatestWithQuorum(NodeSet nodes, ReadOnlySpan<Instant> times)
    {
        var votes = 0;
        nodes &= Nodes;
        while (!nodes.IsEmpty)
        {
            var latest = -1;
            foreach (var node in nodes)
            {
                if (latest < 0 || times[node] > times[latest])
                    latest = node;
            }

            votes += _votes[latest];
            if (votes >= Needed)
                return times[latest];
            nodes = nodes.Without(latest);
        }

        return Instant.Past;
    }

    public bool Equals(QuorumRule? other) =>
        other is not null && Traits == other.Traits && UnknownVotes == other.UnknownVotes && _votes.AsSpan().SequenceEqual(other._votes);

    public override bool Equals(object? obj) => Equals(obj as QuorumRule);

    public override int GetHashCode() => HashCode.Combine(Traits, Total, Nodes);

    private static QuorumTraits TraitsOf(ClusterTopology topology)
    {
        var traits = topology.Quorum.Policy switch
        {
            QuorumPolicy.TwoNode => QuorumTraits.AnyVote,
            QuorumPolicy.Ping => QuorumTraits.AnyVote | QuorumTraits.PingDecides,
            _ => QuorumTraits.None,
        };
        return topology.Quorum.NoQuorum switch
        {
            NoQuorumPolicy.Freeze => traits | QuorumTraits.RunsWithoutQuorum,
            NoQuorumPolicy.Ignore => traits | QuorumTraits.RunsWithoutQuorum | QuorumTraits.AnyVote,
            _ => traits,
        };
    }

    private static int VotesOutsideRoster(ClusterTopology topology, Roster roster) =>
        topology.Nodes.Where(node => roster.IndexOf(node.Name) < 0).Sum(node => Math.Max(0, node.Votes));

    private static List<(int, int)> Voters(ClusterTopology topology, Roster roster) =>
        [.. topology.Nodes.Where(node => roster.IndexOf(node.Name) >= 0)
            .Select(node => (roster.IndexOf(node.Name), Math.Max(0, node.Votes)))];
}

/// <summary>What makes a quorum beside votes. The numbers are on the wire.</summary>
[Flags]
public enum QuorumTraits
{
    None = 0,

    /// <summary>One vote is enough.</summary>
    AnyVote = 1,

    /// <summary>A partition needs a node that reaches the ping group.</summary>
    PingDecides = 2,

    /// <summary>A node without quorum keeps its groups, so nobody takes over from it before it is fenced.</summary>
    RunsWithoutQuorum = 4,
}
