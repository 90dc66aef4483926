using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>An action that a step requests. The driver carries effects out in order, and answers with inputs.</summary>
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
/// Carry the change out. Resources stop right to left, and start left to right. To start an address: add it to the VIP filter, set it, open
/// the filter until the end of the lease, close it again if that has passed meanwhile, and announce it. Answer with
/// <see cref="GroupResult"/>.
/// </summary>
public sealed record ChangeGroup(string Group, uint Attempt, GroupChange Change) : Effect
{
    /// <value>For a start: run the hooks with a <see cref="NotifyHook.WaitMs"/> first, and wait at most so long for them.</value>
    public TimeSpan? HookWait { get; init; }

    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>Close the VIP filter, then stop the group's resources right to left. Answer with <see cref="GroupResult"/>.</summary>
/// <param name="Reason">As in <see cref="EventKind.GroupStopping"/>.</param>
public sealed record StopGroup(string Group, uint Attempt, string Reason) : Effect
{
    /// <value>No node takes over and the VIPs may return here, so their clients get no reset.</value>
    public bool KeepsConnections { get; init; }

    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>
/// Remove the group's VIPs and routes without resets, end its monitors, and leave its services running. If it had any to remove, answer
/// with <see cref="GroupResult"/>: Starting, or Blocked. <see cref="GroupChange.Resume"/> then brings them back.
/// </summary>
public sealed record HoldGroup(string Group, uint Attempt) : Effect
{
    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>Ends the hold of a group without VIPs and routes.</summary>
public sealed record ResumeMonitors(string Group) : Effect
{
    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>
/// Fence the node, trying its devices in the order of the topology until one succeeds. Answer with <see cref="NodeFenced"/> or
/// <see cref="FenceFailed"/>. A repeated request joins the one under way.
/// </summary>
/// <param name="Reason">As in <see cref="EventKind.NodeFencing"/>.</param>
public sealed record FenceNode(string Node, string Reason) : Effect
{
    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>
/// The node of a <see cref="FenceNode"/> is a member again. Unless a device has already acted, drop the delay and all further attempts, and
/// answer that request with <see cref="FenceFailed"/>.
/// </summary>
public sealed record WithdrawFencing(string Node) : Effect
{
    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>
/// The lease now ends at this time: extend the VIP filter's deadline. If that is refused, answer with <see cref="FilterExpired"/>.
/// </summary>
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
    /// <value>The hooks with a <see cref="NotifyHook.WaitMs"/> have run before this start.</value>
    public bool SkipsAwaited { get; init; }

    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>
/// Write and fsync, in order, then return the same <see cref="StatePersisted"/> as an input. The next start reads the last one.
/// </summary>
public sealed record PersistState(StatePersisted State) : Effect
{
    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>An event for operators. The driver adds sequence and clocks.</summary>
public sealed record EmitEvent(string Kind, EventSeverity Severity, IReadOnlyDictionary<string, string> Data) : Effect
{
    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}

/// <summary>After <see cref="StopRequested"/>: everything that can stop has stopped, and the peers have been notified.</summary>
public sealed record HandoverDone : Effect
{
    /// <value>Groups whose stop failed.</value>
    public IReadOnlyList<string> NotStopped { get; init; } = [];

    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}
