using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Simulation.Hosts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>A machine: clock, kernel, disk, and an agent while one runs.</summary>
public sealed partial class Machine(Cluster cluster, int index, string name)
{
    private int _revision;
    private uint _boot;

    /// <summary>One process has given up its place, and the next is not there yet: a revision waits for it, and nobody else gets the place.</summary>
    private AgentProcess? _predecessor;

    public int Index => index;

    public string Name => name;

    public bool Powered { get; private set; }

    public AgentProcess? Agent { get; private set; }

    public NodeClock Clock { get; private set; } = new(0, 0, 0);

    public Kernel Kernel { get; private set; } = new();

    public Instant Now => Clock.At(cluster.Scheduler.Now);

    /// <value>An operator's word, kept on disk.</value>
    public bool Standby { get; set; }

    /// <value>In agent.conf; zero: none. Counts from the next start of the machine.</value>
    public TimeSpan WatchdogSetting { get; set; }

    /// <value>What its agents ask of the watchdog; zero: it has none.</value>
    public TimeSpan WatchdogTimeout { get; private set; }

    /// <value>Its agent neither says nor understands what was added to heartbeats since the first version.</value>
    public bool Outdated { get; set; }

    /// <value>Without a gate in its kernel, addresses answer for so long after the right to run at most. Counts from the next start of the machine.</value>
    public TimeSpan Lifetime { get; set; }

    /// <value>Of the revision held.</value>
    public ClusterTopology Topology =>
        Outdated ? SimulatedHypervisor.WithoutMigration(cluster.Revisions[_revision]) : cluster.Revisions[_revision];

    /// <value>Its agent was asked to end.</value>
    public bool Leaving { get; private set; }

    public bool Healthy => Powered && Agent is { Alive: true, Paused: false };

    /// <value>The revision held names it: else it takes no part.</value>
    public bool Declared => Topology.Nodes.Any(node => node.Name == name);

    internal Keys Keys { get; set; } = Keys.First;

    /// <summary>The portal welcomes the agent, and gives it the newest ring.</summary>
    internal void TakeKeys()
    {
        Keys = cluster.Keys;
        if (Agent is { } agent && (agent.Core.Dismissed || agent.Paused))
            agent.Enqueue(new PortalAccepted());
    }

    public void Receive(Datagram packet, int path)
    {
        Agent?.Enqueue(packet, path);
        Clone?.Receive(packet, path);
    }

    public void PowerOn(int ratePpm)
    {
        if (Powered)
            return;
        (Powered, _boot, WatchdogTimeout) = (true, ++cluster.Boots, WatchdogSetting);
        Clock = new NodeClock(cluster.Scheduler.Now, TimeSpan.FromSeconds(3 + index).Ticks, ratePpm);
        var lateness = HasEbpf && Lifetime == TimeSpan.Zero ? TimeSpan.Zero : cluster.KernelLateness + Lifetime;
        Kernel = new Kernel { Lateness = lateness, HasFilter = Lifetime == TimeSpan.Zero, HasEbpf = HasEbpf };
        cluster.Trace.Add(3, index);
        cluster.Trace.Write(name, $"power on");
        StartAgent();
        if (WatchdogTimeout > TimeSpan.Zero)
            Watchdog.Arm(cluster, this, WatchdogTimeout);
    }

    public void PowerOff()
    {
        cluster.Trace.Add(4, index);
        cluster.Trace.Write(name, $"POWER OFF");
        EndAgent();
        Kernel.Clear();
        Powered = false;
    }

    public void KillAgent()
    {
        cluster.Trace.Add(5, index);
        cluster.Trace.Write(name, $"KILL -9");
        EndAgent();
    }

    public void AskToStop()
    {
        cluster.Trace.Write(name, $"asked to stop");
        Leaving = Agent is not null;
        Agent?.Enqueue(new StopRequested());
    }

    /// <summary>Whoever was to take its place does not come either.</summary>
    public void EndAgent()
    {
        Agent?.Kill();
        _starting?.HasEnded = true;
        (Agent, _predecessor, Copy) = (null, null, null);
    }

    /// <summary>A planned restart: the next process takes the place within the time, and what runs goes on. Nothing happens while something is being started or stopped.</summary>
    public void ReplaceAgent(TimeSpan takes)
    {
        if (!Healthy || Leaving || Agent!.HandOver() is not { } handover)
            return;
        var old = Agent;
        old.RemoveParked(); // as the next process does with every VIP that it does not inherit
        old.Kill();
        (Agent, Copy) = (null, null);
        cluster.Trace.Add(12, index);
        cluster.Trace.Write(name, $"gives its place to another process");
        _predecessor = old;
        cluster.Scheduler.After(takes, () =>
        {
            if (_predecessor != old)
                return; // killed on the way
            (_predecessor, Copy) = (null, NewCopy());
            Agent = new AgentProcess(cluster, this, Start() with { Handover = handover });
            Agent.TakeOver(old, handover);
            TellConditions(always: handover.Groups.Any(group => group.Eligibility != default)); // the agent always reports its first look
        });
    }

    /// <summary>A planned restart after an edit of the watchdog's timeout. Without an armed watchdog, it is only a restart.</summary>
    public void ReplaceAgent(TimeSpan takes, TimeSpan watchdog)
    {
        ReplaceAgent(takes);
        if (_predecessor is not null && WatchdogTimeout > TimeSpan.Zero)
            WatchdogSetting = WatchdogTimeout = watchdog;
    }

    private NodeStart Start() => new()
    {
        Name = name,
        Incarnation = cluster.HostRandom.Next(),
        Topology = Topology,
        Revision = cluster.NumberOf(_revision),
        RevisionHash = cluster.HashOf(_revision),
        Removed = Envelope?.Lineage?.Removed ?? [],
        Persisted = _disk,
        Standby = Standby,
        Watchdog = WatchdogTimeout,
        AddressesLinger = Lifetime,
        Boot = _boot,
    };

    /// <summary>A revision arrives from the portal or a member.</summary>
    public void TakeRevision(int revision)
    {
        if (_predecessor is not null)
        {
            cluster.Scheduler.After(TimeSpan.FromMilliseconds(100), () => TakeRevision(revision));
            return;
        }

        var number = cluster.NumberOf(revision);
        if (number <= cluster.NumberOf(_revision))
            return;
        _revision = revision;
        cluster.Trace.Write(name, $"takes revision {number}");
        if (Promotables.Any())
            TellConditions();
        Agent?.Enqueue(new RevisionStored(Topology, number, cluster.HashOf(revision)) { Removed = Envelope?.Lineage?.Removed ?? [] });
        _starting?.Advance();
    }
}
