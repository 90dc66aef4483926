using System.Collections.Immutable;
using System.Runtime.InteropServices;
using ClusterPortal.Agent.Core.Coordination;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Replication;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>
/// All that a node says, with every keepalive and at each change: state repeated, never request and answer, so loss,
/// duplication and reordering cost time and never safety. Nodes are indexes of the local <see cref="Roster"/>.
/// </summary>
public sealed record Heartbeat
{
    public int Sender { get; init; }

    /// <summary>Random at every start of the agent.</summary>
    public ulong Incarnation { get; init; }

    /// <summary>From 1, rising with every packet of an incarnation; copies on several paths share it.</summary>
    public ulong Sequence { get; init; }

    /// <summary>Revision held: its number and the first eight bytes of its hash.</summary>
    public long Revision { get; init; }

    public ulong RevisionHash { get; init; }

    /// <summary>The length of the lease this packet asks for: deadtime, or what is left of an older, longer lease.</summary>
    public TimeSpan Lease { get; init; }

    /// <summary>The highest term ever seen, so that a proposer goes above it.</summary>
    public ulong HighestTerm { get; init; }

    public View Accepted { get; init; }

    public View Proposed { get; init; }

    /// <summary>Nodes heard both ways.</summary>
    public NodeSet Up { get; init; }

    /// <summary>The partition the sender computes.</summary>
    public NodeSet Partition { get; init; }

    public bool Standby { get; init; }

    /// <summary>Something here cannot be stopped, and a fence device can cut this node off.</summary>
    public bool FenceMe { get; init; }

    /// <summary>The last packet of an agent that has stopped everything and ends.</summary>
    public bool ShutDown { get; init; }

    /// <summary>How long after the end of its lease the sender's watchdog has surely reset it; zero: it has none.</summary>
    public TimeSpan Watchdog { get; init; }

    /// <summary>The ping group of the quorum policy answers the sender.</summary>
    public bool ReachesPing { get; init; }

    /// <summary>Whose votes the sender counts.</summary>
    public VoteState Votes { get; init; } = VoteState.None;

    /// <summary>Every promise that the sender gave to a node that counts without the pending change is over.</summary>
    public bool VotesClosed { get; init; }

    /// <summary>Ping groups that answer, less those that do not; 0 when none is declared.</summary>
    public short PingScore { get; init; }

    public ImmutableArray<Echo> Echoes { get; init; } = [];

    /// <summary>Nodes outside the accepted view to which a promise still holds.</summary>
    public ImmutableArray<OpenGrant> OpenGrants { get; init; } = [];

    /// <summary>Nothing on the sender rests on a lease, and it uses no grant for this packet or an earlier one.</summary>
    public bool LeaseReleased { get; init; }

    /// <summary>The sender ends a grant among <see cref="OpenGrants"/> when its holder releases the lease. Older agents do not.</summary>
    public bool AcceptsRelease { get; init; }

    public ImmutableArray<GroupEntry> Groups { get; init; } = [];

    /// <summary>Only from the coordinator of the accepted view.</summary>
    public ImmutableArray<Order> Orders { get; init; } = [];

    /// <summary>The longest promise the sender ever gave, where that is longer than the one for <see cref="Lease"/>; else zero.</summary>
    public TimeSpan LongestGrant { get; init; }

    public ImmutableArray<MoveEntry> Moves { get; init; } = [];

    public ImmutableArray<FenceEntry> Fenced { get; init; } = [];

    /// <summary>Those of <see cref="Up"/> whose echo is getting old: they are to speak before their next keepalive.</summary>
    public NodeSet Polls { get; init; }

    /// <summary>See <see cref="NodeStart.Boot"/>.</summary>
    public uint Boot { get; init; }

    /// <summary>One for each replicated disk that the sender knows, by name. Older agents send none.</summary>
    public ImmutableArray<ReplicaEntry> Replicas { get; init; } = [];

    /// <summary>Nodes that the packet speaks of and the roster did not know when it was read; never written.</summary>
    public ImmutableArray<string> UnknownNodes { get; init; } = [];

    /// <summary>What the sender last heard of a node; null: nothing of this incarnation.</summary>
    public Echo? EchoOf(int node, ulong incarnation)
    {
        foreach (ref readonly var echo in Echoes.AsSpan())
        {
            if (echo.Peer == node)
                return echo.Incarnation == incarnation ? echo : null;
        }

        return null;
    }

    /// <summary>Nothing in it but a later sequence and fresher echoes: the packets of a cluster at rest.</summary>
    public bool Repeats(Heartbeat earlier)
    {
        ArgumentNullException.ThrowIfNull(earlier);
        return Incarnation == earlier.Incarnation && Revision == earlier.Revision && Lease == earlier.Lease && HighestTerm == earlier.HighestTerm
            && Accepted == earlier.Accepted && Proposed == earlier.Proposed && Up == earlier.Up && Partition == earlier.Partition
            && Standby == earlier.Standby && FenceMe == earlier.FenceMe && ShutDown == earlier.ShutDown && Watchdog == earlier.Watchdog
            && LeaseReleased == earlier.LeaseReleased && AcceptsRelease == earlier.AcceptsRelease
            && PingScore == earlier.PingScore && ReachesPing == earlier.ReachesPing
            && VotesClosed == earlier.VotesClosed && Votes == earlier.Votes && SamePromised(earlier.OpenGrants)
            && LongestGrant == earlier.LongestGrant && Fenced.Length == 0 && earlier.Fenced.Length == 0
            && Same(Replicas, earlier.Replicas)
            && Same(Groups, earlier.Groups) && Same(Orders, earlier.Orders) && Same(Moves, earlier.Moves);
    }

    /// <summary>Promises to the same nodes: each packet says anew what is left of them, and who waits for their end knows when it comes.</summary>
    private bool SamePromised(ImmutableArray<OpenGrant> earlier)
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
/// "I heard you": the highest sequence heard of one incarnation of a peer.
/// With support it is a promise tied to that packet: the sender takes part in no takeover from the peer before the lease it asked
/// for, and a margin, has passed since the packet was received.
/// </summary>
/// <param name="Held">Time between hearing that packet and sending this one.</param>
/// <param name="Paths">Bit i: heard within deadtime on the path of index i of the topology.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct Echo(int Peer, ulong Incarnation, ulong Sequence, bool Granted, TimeSpan Held, byte Paths);

/// <param name="Remaining">Of the promise, by the sender's clock when it sent.</param>
public readonly record struct OpenGrant(int Node, TimeSpan Remaining);

/// <summary>Where an operator wants a group. All members repeat it, so it outlives whoever heard it first; of two words the one with the higher number counts.</summary>
/// <param name="Target">-1: nowhere in particular any more.</param>
public readonly record struct MoveEntry(string Group, ulong Number, int Target);

/// <summary>The sender is having a node cut off, or knows that it is.</summary>
/// <param name="Incarnation">The node's incarnation that is to end.</param>
/// <param name="Off">It is cut off.</param>
/// <param name="Since">For how long, by the sender's clock.</param>
public readonly record struct FenceEntry(int Node, ulong Incarnation, bool Off, TimeSpan Since);

/// <summary>What the sender runs of one group.</summary>
/// <param name="Obeyed">The last order obeyed: term and number.</param>
public readonly record struct GroupEntry(string Group, GroupState State, ulong ObeyedTerm, uint ObeyedNumber, int FailCount)
{
    /// <summary>What it was started with (<see cref="GroupHash"/>), whatever the sender's revision says now; 0 when nothing runs.</summary>
    public uint Hash { get; init; }

    /// <summary>What the sender's conditions for the group add up to.</summary>
    public Eligibility Eligibility { get; init; }

    public MigrationEntry Migration { get; init; }

    public ProbeEntry Probe { get; init; }

    /// <summary>-1: there is no word of that group. Agents list groups by name, but the format does not require it.</summary>
    internal static int PositionIn(ReadOnlySpan<GroupEntry> words, string group)
    {
        for (var (low, high) = (0, words.Length - 1); low <= high;)
        {
            var middle = (low + high) / 2;
            var order = string.CompareOrdinal(words[middle].Group, group);
            if (order == 0)
                return middle;
            (low, high) = order < 0 ? (middle + 1, high) : (low, middle - 1);
        }

        for (var i = 0; i < words.Length; i++)
        {
            if (words[i].Group == group)
                return i;
        }

        return -1;
    }
}

/// <summary>
/// The coordinator's will for one group, in its accepted view. Target runs it; everyone else stops it. A node starts only on an
/// order with a number above the last it obeyed.
/// </summary>
/// <param name="Target">-1: stopped everywhere.</param>
public readonly record struct Order(string Group, uint Number, int Target)
{
    /// <summary>What the coordinator means by the group (<see cref="GroupHash"/>): who means something else does not start it. 0: the target keeps it if it runs, and starts nothing.</summary>
    public uint Hash { get; init; }
}
