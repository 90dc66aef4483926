using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Peers;

/// <summary>What this node has received from each peer, and what it has sent.</summary>
internal sealed class PeerTable
{
    private readonly Peer[] _peers = new Peer[Roster.Capacity];

    public Peer this[int node] => _peers[node] ??= new Peer();

    /// <summary>The peers with which heartbeats pass in both directions. Each has a <see cref="Peer.Last"/>.</summary>
    public NodeSet Up { get; set; }

    public SentLog Sent { get; } = new();

    /// <summary>This node's own loop was late, so no peer is declared dead before this time.</summary>
    public Instant GraceUntil { get; set; } = Instant.Past;

    /// <summary>When the loop was last late.</summary>
    public Instant AwakeSince { get; set; } = Instant.Past;

    /// <summary>Every live peer among the nodes reports this revision, so all of them rank the nodes alike.</summary>
    public bool AllHave(long revision, NodeSet nodes)
    {
        foreach (var other in nodes & Up)
        {
            if (this[other].Last!.Revision != revision)
                return false;
        }

        return true;
    }

    /// <summary>The first live peer whose report of the group matches; -1: none.</summary>
    public int FirstReporting(string group, Func<GroupEntry, bool> matches)
    {
        foreach (var other in Up)
        {
            if (this[other].ReportOf(group) is { } report && matches(report))
                return other;
        }

        return -1;
    }

    public bool AnyReports(string group, Func<GroupEntry, bool> matches) => FirstReporting(group, matches) >= 0;
}
