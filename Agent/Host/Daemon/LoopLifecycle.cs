using System.Globalization;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Daemon.Loop;
using ClusterPortal.Agent.Host.Health.Conditions;
using ClusterPortal.Agent.Host.Health.Verification;
using ClusterPortal.Agent.Host.Inspection.CutOver;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Resources.Fencing;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>Starts and ends the loop, with the watchdog and the kernel watch that exist only while it runs.</summary>
internal sealed class LoopLifecycle(StatePart state, LoopParts parts, VipsPart vips, ConditionWatch conditions) : IDisposable
{
    /// <summary>Nothing runs here before the loop's first turn, which a busy machine may reach later than its watchdog allows.</summary>
    private static readonly TimeSpan LongestLoopStart = TimeSpan.FromMinutes(1);

    private readonly uint _boot = BootId.Short(state.Host.Kernel);
    private volatile AgentLoop? _loop;
    private volatile NodeInput? _portalsWord;
    private KernelWatch? _watch;
    private WatchdogKeeper? _watchdog;
    private string? _watchdogRefusal;

    /// <value>Null until a revision names this node, and after the shutdown.</value>
    public AgentLoop? Current => _loop;

    public IReadOnlyList<string> KernelWarnings => _watch?.Warnings ?? [];

    public string? WatchdogRefusal => _watchdogRefusal;

    /// <param name="handover">From the process that this one replaces.</param>
    /// <param name="leftOvers">What an earlier run of the agent has left.</param>
    /// <param name="adoption">Of a node that has observed until now.</param>
    public void Begin(
        ClusterTopology topology, RevisionEnvelope revision, NodeHandover? handover, LeftOverPrograms leftOvers, Adoption? adoption)
    {
        if (state.Memory.Keys is { } keys)
            parts.Packets.Use(keys, state.Memory.RetiredKeys);
        if (state.Host.Watchdog is var (device, timeout) && adoption is not { DefersWatchdog: true })
        {
            _watchdog = WatchdogKeeper.Arm(device, timeout, state.Log<WatchdogKeeper>(), out _watchdogRefusal,
                handover?.Watchdog ?? TimeSpan.Zero);
        }

        if (handover is null)
            _watchdog?.MayFeedUntil(LeaseClock.Now + LongestLoopStart);
        parts.Keeper.Ownership.AllowFor(state.Memory.Core?.LongestGrant ?? TimeSpan.Zero);
        vips.Follow(topology);
        state.Loop.Current = _loop = new AgentLoop(parts with { Watchdog = _watchdog }, new NodeStart
        {
            Name = state.Node,
            Cluster = state.Host.Identity.ClusterId,
            Incarnation = state.Host.Incarnation,
            Topology = topology,
            Revision = revision.Number,
            RevisionHash = AgentMemory.ShortHash(revision.Hash),
            Removed = revision.Lineage?.Removed ?? [],
            Persisted = state.Memory.Core,
            Standby = state.Memory.Standby || adoption is { Owners.Count: > 0 },
            Handover = handover,
            LeftRunning = [.. leftOvers.Running.Union(adoption?.Groups ?? [], StringComparer.Ordinal)],
            Unedited = leftOvers.Unedited,
            Unstopped = leftOvers.Unstopped,
            Watchdog = _watchdog?.ResetsWithin ?? TimeSpan.Zero,
            AddressesLinger = parts.Gate.Supported ? TimeSpan.Zero : AddressKeeper.Linger,
            Boot = _boot,
        });
        // A successor has a lease to renew first, and knows the conditions from its predecessor meanwhile.
        if (handover is null)
            conditions.Follow(topology, adoption?.Groups ?? []);
        if (_portalsWord is { } word)
            _loop.Post(word);
        _loop.Start();
        if (handover is not null)
            conditions.Follow(topology, [.. handover.Groups.Where(g => g.State is GroupState.Started).Select(g => g.Group)]);
        vips.Duplicates.Start();
        _watch = new KernelWatch(state.Host.Kernel, _loop, state.Node, topology, state.Log<KernelWatch>());
        parts.Events.Emit(EventKind.RevisionApplied, EventSeverity.Info,
            ("revision", revision.Number.ToString(CultureInfo.InvariantCulture)));
    }

    /// <summary>Passes a newer revision to the loop; false when there is no loop.</summary>
    public bool Follow(ClusterTopology topology, RevisionEnvelope revision)
    {
        if (_loop is not { } loop)
            return false;
        vips.Follow(topology);
        conditions.Follow(topology, []);
        loop.Post(new RevisionStored(topology, revision.Number, AgentMemory.ShortHash(revision.Hash))
        {
            Removed = revision.Lineage?.Removed ?? [],
        });
        _watch?.Follow(topology);
        return true;
    }

    /// <summary>Passes on that the portal has accepted or revoked this agent, now or when the loop begins.</summary>
    public void Judged(NodeInput word)
    {
        _portalsWord = word;
        _loop?.Post(word);
    }

    /// <summary>Only when nothing runs here any more.</summary>
    public void DisarmWatchdog()
    {
        _watchdog?.Disarm();
        _watchdog = null;
    }

    public void End()
    {
        _loop?.Dispose();
        state.Loop.Current = _loop = null;
    }

    /// <summary>Leaves the watchdog armed for the process that replaces this one.</summary>
    public void PassWatchdogOn()
    {
        _watchdog?.PassOn();
        _watchdog = null;
    }

    /// <summary>Stops feeding the watchdog and leaves it armed.</summary>
    public void ReleaseWatchdog()
    {
        _watchdog?.Dispose();
        _watchdog = null;
    }

    /// <summary>Leaves the watchdog alone: it is released later in the shutdown.</summary>
    public void Dispose()
    {
        _watch?.Dispose();
        _loop?.Dispose();
    }
}
