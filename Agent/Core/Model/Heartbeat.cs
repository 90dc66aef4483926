using System.Collections.Immutable;
using System.Runtime.InteropServices;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>
/// A node's whole state, sent at every keepalive and at each change. There are no requests and responses, so loss, duplication and
/// reordering cost time but never safety. Nodes are indexes of the local <see cref="Roster"/>.
/// </summary>
public sealed record Heartbeat
{
    public int Sender { get; init; }

    /// <summary>Random at every start of the agent.</summary>
    public ulong Incarnation { get; init; }

    /// <summary>From 1, rising with every packet of an incarnation; copies on several paths share it.</summary>
    public ulong Sequence { get; init; }

    /// <summary>The sender's revision: its number and the first eight bytes of its hash.</summary>
    public long Revision { get; init; }

    public ulong RevisionHash { get; init; }

    /// <summary>The requested length of the lease: deadtime, or the rest of an older, longer lease.</summary>
    public TimeSpan Lease { get; init; }

    /// <summary>The highest term ever seen, so that a proposer goes above it.</summary>
    public ulong HighestTerm { get; init; }

    public View Accepted { get; init; }

    public View Proposed { get; init; }

    /// <summary>The peers with which heartbeats pass in both directions.</summary>
    public NodeSet Up { get; init; }

    /// <summary>The partition the sender computes.</summary>
    public NodeSet Partition { get; init; }

    public bool Standby { get; init; }

    /// <summary>The sender cannot stop a resource, and has a fence device.</summary>
    public bool FenceMe { get; init; }

    /// <summary>The shutdown notice: the agent has stopped everything and exits.</summary>
    public bool ShutDown { get; init; }

    /// <summary>How long after the end of its lease the sender's watchdog has surely reset it; zero: it has none.</summary>
    public TimeSpan Watchdog { get; init; }

    /// <summary>The ping group of the quorum policy answers the sender.</summary>
    public bool ReachesPing { get; init; }

    /// <summary>Whose votes the sender counts.</summary>
    public VoteState Votes { get; init; } = VoteState.None;

    /// <summary>The sender's grants to nodes that count without the pending rule have expired.</summary>
    public bool VotesClosed { get; init; }

    /// <summary>Ping groups that answer, less those that do not; 0 when none is declared.</summary>
    public short PingScore { get; init; }

    public ImmutableArray<Echo> Echoes { get; init; } = [];

    /// <summary>The sender's open grants to nodes outside its accepted view.</summary>
    public ImmutableArray<OpenGrant> OpenGrants { get; init; } = [];

    /// <summary>Nothing on the sender rests on a lease, and it uses no grant for this packet or an earlier one.</summary>
    public bool LeaseReleased { get; init; }

    /// <summary>The sender ends a grant among <see cref="OpenGrants"/> when its holder releases the lease. Only 0.7.0 reads it.</summary>
    public bool AcceptsRelease { get; init; }

    public ImmutableArray<GroupEntry> Groups { get; init; } = [];

    /// <summary>Only from the coordinator of the accepted view.</summary>
    public ImmutableArray<Order> Orders { get; init; } = [];

    /// <summary>The longest grant that the sender ever gave, if that is longer than the one for <see cref="Lease"/>; else zero.</summary>
    public TimeSpan LongestGrant { get; init; }

    /// <summary>The time that the sender allows for the stop of its slowest group. Zero without services, and from 0.7.0.</summary>
    public TimeSpan LongestStop { get; init; }

    /// <summary>For how long the sender did not run, if that has just ended; else zero.</summary>
    public TimeSpan Standstill { get; init; }

    public ImmutableArray<MoveEntry> Moves { get; init; } = [];

    public ImmutableArray<FenceEntry> Fenced { get; init; } = [];

    public ImmutableArray<FenceOrder> FenceOrders { get; init; } = [];

    /// <summary>The peers whose echo is getting old. They are asked to send before their next keepalive.</summary>
    public NodeSet Polls { get; init; }

    /// <summary>See <see cref="NodeStart.Boot"/>.</summary>
    public uint Boot { get; init; }

    /// <summary>One for each replicated disk that the sender knows, by name.</summary>
    public ImmutableArray<ReplicaEntry> Replicas { get; init; } = [];

    /// <summary>Null in a cluster that has never had a coordinated clone.</summary>
    public AttributeEntry? Attributes { get; init; }

    /// <summary>The sender's watchdog records of the nodes outside its accepted view, by name.</summary>
    public ImmutableArray<WatchdogEntry> Watchdogs { get; init; } = [];

    /// <summary>Nodes that the packet names and the roster lacked when it was read. Never written.</summary>
    public ImmutableArray<string> UnknownNodes { get; init; } = [];

    /// <summary>The sender's echo for a node; null if it has none for this incarnation.</summary>
    public Echo? EchoOf(int node, ulong incarnation)
    {
        foreach (ref readonly var echo in Echoes.AsSpan())
        {
            if (echo.Peer == node)
                return echo.Incarnation == incarnation ? echo : null;
        }

        return null;
    }

    /// <summary>It differs only in its sequence and echoes, as the packets of a quiet cluster do.</summary>
    public bool Repeats(Heartbeat earlier)
    {
        return Incarnation == earlier.Incarnation && Revision == earlier.Revision && Lease == earlier.Lease
            && HighestTerm == earlier.HighestTerm
            && Accepted == earlier.Accepted && Proposed == earlier.Proposed && Up == earlier.Up && Partition == earlier.Partition
            && Standby == earlier.Standby && FenceMe == earlier.FenceMe && ShutDown == earlier.ShutDown && Watchdog == earlier.Watchdog
            && LeaseReleased == earlier.LeaseReleased && AcceptsRelease == earlier.AcceptsRelease
            && PingScore == earlier.PingScore && ReachesPing == earlier.ReachesPing
            && VotesClosed == earlier.VotesClosed && Votes == earlier.Votes && SameGrantees(earlier.OpenGrants)
            && LongestGrant == earlier.LongestGrant && Fenced.Length == 0 && earlier.Fenced.Length == 0
            && Same(Replicas, earlier.Replicas) && Attributes == earlier.Attributes
            && Same(Watchdogs, earlier.Watchdogs) && LongestStop == earlier.LongestStop && Same(FenceOrders, earlier.FenceOrders)
            && Same(Groups, earlier.Groups) && Same(Orders, earlier.Orders) && Same(Moves, earlier.Moves);
    }

    /// <summary>The remaining time differs in every packet, but a node that waits for a grant already knows its end.</summary>
    private bool SameGrantees(ImmutableArray<OpenGrant> earlier)
    {
        if (OpenGrants.Length != earlier.Length)
            return false;
        for (var i = 0; i < earlier.Length; i++)
        {
            if (OpenGrants[i].Node != earlier[i].Node)
                return false;
        }

        return true;
    }

    private static bool Same<T>(ImmutableArray<T> a, ImmutableArray<T> b)
        where T : IEquatable<T> => a == b || a.AsSpan().SequenceEqual(b.AsSpan());
}

/// <summary>
/// Acknowledges the highest sequence received from one incarnation of a peer. If <paramref name="Granted"/>, it is also a lease grant: the
/// sender joins no takeover from the peer until the requested lease, plus a margin, has passed since that packet arrived.
/// </summary>
/// <param name="Held">The time between receiving that packet and sending this one.</param>
/// <param name="Paths">Bit i: a packet arrived within deadtime on the topology's path i.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct Echo(int Peer, ulong Incarnation, ulong Sequence, bool Granted, TimeSpan Held, byte Paths)
{
    /// <summary>The bits of <see cref="Paths"/>.</summary>
    internal const int MostPaths = 8;
}

/// <param name="Remaining">By the sender's clock, when it sent the packet.</param>
public readonly record struct OpenGrant(int Node, TimeSpan Remaining);

/// <summary>An operator's move. All members repeat it, and the higher number wins.</summary>
/// <param name="Target">-1: the move is cancelled.</param>
public readonly record struct MoveEntry(string Group, ulong Number, int Target);

/// <summary>The sender is fencing a node, or knows that it is fenced.</summary>
/// <param name="Incarnation">The one that is to end.</param>
/// <param name="Off">The fencing is confirmed.</param>
/// <param name="Since">For how long, by the sender's clock.</param>
public readonly record struct FenceEntry(int Node, ulong Incarnation, bool Off, TimeSpan Since);

/// <summary>The sender has failed to fence a node, and orders another member to try once. The order holds while it is repeated.</summary>
/// <param name="Incarnation">The one that is to end.</param>
/// <param name="Sequence">Of the sender's first packet with this order.</param>
public readonly record struct FenceOrder(int Node, ulong Incarnation, FenceReason Reason, int Deputy, ulong Sequence);

/// <summary>
/// The coordinator's decision for one group: the target runs it, and every other member stops it. A node starts only on an order with a
/// number above the last that it obeyed.
/// </summary>
/// <param name="Target">-1: stopped everywhere.</param>
public readonly record struct Order(string Group, uint Number, int Target)
{
    /// <summary>
    /// The hash of the group's resources; a node that computes another one does not start it. 0: the target keeps the group if it runs,
    /// and starts nothing.
    /// </summary>
    public uint Hash { get; init; }
}
