using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>What a step wants done, in order. The driver carries it out and answers with inputs.</summary>
public abstract record Effect
{
    public abstract void DispatchTo(IEffectHandler handler);
}

/// <summary>Encode and send on every path now.</summary>
public sealed record SendHeartbeat(Heartbeat Packet) : Effect
{
    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>
/// Start the group's resources left to right. For an address: gate in place, address set, gate opened until
/// <paramref name="LeaseEnd"/>, the clock read again (an overdue gate closed at once), announced. Answer with <see cref="GroupResult"/>.
/// </summary>
/// <param name="Resources">As the decision knew them: a newer revision may have come since.</param>
public sealed record StartGroup(string Group, uint Attempt, Instant LeaseEnd, IReadOnlyList<Resource> Resources) : Effect
{
    /// <value>Above 0: the group runs here with that many resources, and only those appended to them are started.</value>
    public int Keeps { get; init; }

    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>Stop the group's resources right to left, gates first. Answer with <see cref="GroupResult"/>.</summary>
/// <param name="Reason">ordered, lease-lost, standby, agent-stopping, revision, failed.</param>
public sealed record StopGroup(string Group, uint Attempt, string Reason) : Effect
{
    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>
/// A resource failed and may be tried again here: stop the group's resources right to left down to this one and start them again left to
/// right; what stands left of it goes on. Answer with <see cref="GroupResult"/>, as for <see cref="StartGroup"/>.
/// </summary>
public sealed record RestartGroup(string Group, uint Attempt, string Resource) : Effect
{
    /// <value>Not null: the group keeps that many resources. The others are stopped and not started again.</value>
    public int? TrimsTo { get; init; }

    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>
/// Cut the node off by its fence devices, in the order of the topology until one says that it is done. Answer with <see cref="NodeFenced"/> or
/// <see cref="FenceFailed"/>; one that is asked for again while it runs is the same.
/// </summary>
/// <param name="Reason">As in <see cref="EventKind.NodeFencing"/>.</param>
public sealed record FenceNode(string Node, string Reason) : Effect
{
    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>The right to run now ends at this moment: give every open gate what is left of it. A refusal is <see cref="FilterExpired"/>.</summary>
public sealed record RenewLease(Instant End) : Effect
{
    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>Announce the group's addresses again (gratuitous ARP): after a heal.</summary>
public sealed record AnnounceGroup(string Group) : Effect
{
    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>Run the group's notify hook for this transition. Nothing waits for it, and nothing is answered.</summary>
public sealed record NotifyGroup(string Group, NotifyEvent Transition) : Effect
{
    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>Write and fsync, one after the other, then hand the same <see cref="StatePersisted"/> back as an input. The next start reads the last.</summary>
public sealed record PersistState(StatePersisted State) : Effect
{
    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>Something worth telling people; the driver adds sequence and clocks.</summary>
public sealed record EmitEvent(string Kind, EventSeverity Severity, IReadOnlyDictionary<string, string> Data) : Effect
{
    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>After <see cref="StopRequested"/>: everything that can be stopped is, and the others are told.</summary>
public sealed record HandoverDone : Effect
{
    /// <value>Groups whose stop failed.</value>
    public IReadOnlyList<string> NotStopped { get; init; } = [];

    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}
