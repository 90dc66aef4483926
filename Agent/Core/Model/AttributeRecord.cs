using System.Collections.ObjectModel;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>One version of the attributes. Only a view's coordinator writes, so term and number identify it.</summary>
/// <param name="Term">0: the node has no record.</param>
/// <param name="Table">Null in a heartbeat whose receivers all have it.</param>
public sealed record AttributeRecord(ulong Term, ulong Number, AttributeTable? Table)
{
    public static readonly AttributeRecord None = new(0, 0, AttributeTable.Empty);

    public bool Equals(AttributeRecord? other) => other is not null && Order(other) == 0 && Table is null == other.Table is null;

    public override int GetHashCode() => HashCode.Combine(Term, Number);

    internal int Order(AttributeRecord other) => (Term, Number).CompareTo((other.Term, other.Number));
}

/// <summary>What a node's heartbeats say about the attributes.</summary>
/// <param name="Stored">The record is on the node's disk.</param>
/// <param name="Settled">The node has no open grant outside its accepted view.</param>
/// <param name="Write">What it asks the coordinator to write.</param>
public sealed record AttributeEntry(AttributeRecord Record, bool Stored, bool Settled, AttributeRequest? Write)
{
    /// <value>The agent manages synchronous replication where commitAlone is omitted. One of 0.7.0 does not.</value>
    public bool KnowsCommitDefault { get; init; }
}

/// <summary>A read or write, which an <see cref="AttributeStatus"/> answers.</summary>
/// <param name="Id">Above 0, and never used before by this incarnation.</param>
/// <param name="Change">Null for a read.</param>
public sealed record AttributeRequest(ulong Id, AttributeValue? Change) : NodeInput;

public enum AttributeOutcome
{
    /// <summary>The status's table has every write that was acknowledged before the request, and the request's own.</summary>
    Done,

    OverLimit,

    /// <summary>No quorum answered. A write may still have taken effect.</summary>
    Unavailable,
}

public enum AttributeAccess
{
    NoQuorum,

    /// <summary>The node has a lease, and waits for its first committed table.</summary>
    Joining,

    Current,

    /// <summary>Some member's heartbeat has no attributes, as when its revision has no coordinated clone.</summary>
    MemberWithoutEntry,

    /// <summary>An absent voter may have a later table than any member.</summary>
    Unconfirmed,
}

/// <summary>What ails the group that has a database's primary role on this node.</summary>
public enum RoleTrouble
{
    None,

    /// <summary>Its VIP is out of service, so neither clients nor standbys reach the primary.</summary>
    LostVip,

    /// <summary>It has failed here for another resource than the role, and another node could run it.</summary>
    Yields,

    /// <summary>It has failed here, and another node is starting it.</summary>
    StartsElsewhere,
}

/// <summary>The attributes or the access to them have changed, or requests have ended.</summary>
/// <param name="Table">The last one that this node knew to be committed, or the one from its disk.</param>
public sealed record AttributeStatus(
    AttributeAccess Access, AttributeTable Table, IReadOnlyList<(ulong Id, AttributeOutcome Outcome)> Answers) : Effect
{
    /// <value>The nodes on which a held copy may run, although the table shows none.</value>
    public IReadOnlyList<string> UnseenCopies { get; init; } = [];

    /// <value>By the name of the clone.</value>
    public IReadOnlyDictionary<string, RoleTrouble> Troubles { get; init; } = ReadOnlyDictionary<string, RoleTrouble>.Empty;

    /// <value>No node has an agent that lacks <see cref="AttributeEntry.KnowsCommitDefault"/>.</value>
    public bool AreAllUpgraded { get; init; }

    /// <value>Each <c>recover</c> begins a new one. A table of an earlier era may lack writes that the lost nodes have stored.</value>
    public ulong Era { get; init; }

    /// <value>This node is neither in standby nor in maintenance.</value>
    public bool IsInService { get; init; }

    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}
