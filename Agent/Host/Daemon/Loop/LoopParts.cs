using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Signals;
using ClusterPortal.Agent.Host.Peers.Heartbeat;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Resources.Fencing;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Daemon.Loop;

/// <summary>What the loop is made of.</summary>
internal sealed record LoopParts
{
    public required IKernel Kernel { get; init; }

    public required PacketGate Packets { get; init; }

    public required AgentCounters Counters { get; init; }

    public required EventLog Events { get; init; }

    public required SignalLog Signals { get; init; }

    public required ReportBoard Board { get; init; }

    public required VipFilterControl Gate { get; init; }

    public required AddressKeeper Keeper { get; init; }

    public required Inheritance Inheritance { get; init; }

    internal OtherClusters? OtherClusters { get; init; }

    internal NewVips? NewVips { get; init; }

    public required ProgramRunner Programs { get; init; }

    public required FenceRunner Fencing { get; init; }

    /// <value>Null: this machine has none.</value>
    public WatchdogKeeper? Watchdog { get; init; }

    public required LeaseClock Lease { get; init; }

    /// <value>Writes core.json, fsynced, on another thread; then calls back from there.</value>
    public required Action<StatePersisted, Action> Persist { get; init; }

    /// <value>Asked once a second; it must not block.</value>
    public Func<bool> DiskFails { get; init; } = () => false;

    /// <value>Revisions then come from other members.</value>
    public required Func<bool> PortalIsAway { get; init; }

    /// <value>Takes a parcel from another member, on the loop's thread, to look into it elsewhere.</value>
    public required Action<ReadOnlyMemory<byte>, string> RevisionReceived { get; init; }

    /// <value>See <see cref="HeartbeatTraffic.Relayed"/>.</value>
    internal Func<RelayMessage, Instant, RelayMessage?>? Relayed { get; init; }

    /// <value>A group's tables are to be held (true) or may go.</value>
    public required Action<string, bool> Directing { get; init; }

    /// <value>Must return at once.</value>
    public Action<ServedVips> Serving { get; init; } = _ => { };

    /// <value>Passes on the connections of a stopped group. If it returns true, it calls back from another thread, promptly.</value>
    internal Func<string, Action, bool>? HandOverConnections { get; init; }

    /// <value>See <see cref="PlannedStops"/>.</value>
    internal bool ResetsClients { get; init; }

    /// <value>Queues a notify hook and returns at once.</value>
    public Action<NotifyGroup>? Notify { get; init; }

    /// <value>See <see cref="RunnerPorts.AwaitHooks"/>.</value>
    public Action<string, TimeSpan, Action> AwaitHooks { get; init; } = (_, _, done) => done();

    /// <value>Must return at once.</value>
    public Action<Core.Model.ReplicaStatus>? ReplicaChanged { get; init; }

    /// <value>Must not block.</value>
    public Action<Core.Model.AttributeStatus>? AttributesChanged { get; init; }

    public required ILoggerFactory Loggers { get; init; }
}
