using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Scenarios;

/// <summary>The cluster of a scenario while it is played.</summary>
internal sealed partial class Stage
{
    private readonly Declarations _declared;
    private readonly OperatorLog _log;
    private readonly Dictionary<string, TimeSpan> _hampered = new(StringComparer.Ordinal);

    public Stage(Declarations declared, OperatorLog log, TextWriter? trace, bool packets)
    {
        (_declared, _log, _trace) = (declared, log, trace);
        Cluster = new Cluster(declared.Topology, declared.Seed ?? 1, trace, declared.Topology.Paths.Count)
        {
            Listener = log.Muted ? null : (node, said) => log.Hear(Cluster!.Elapsed, node, said),
            Notified = (node, notify) =>
                log.Add(Cluster!.Elapsed, node, $"{notify.Group}: notify {notify.Transition.ToString().ToLowerInvariant()}"),
            LogPackets = packets,
            BearsSplits = declared.BearsSplits,
            OneInterface = declared.OneInterface,
        };
        if (declared is { BearsSplits: true, Topology.Nodes.Count: 2 })
            new PairChecker(Cluster).Watch();
        if (!Varied)
        {
            Cluster.HostRandom.Even = true;
            Cluster.Network.Weather = Calm;
        }

        foreach (var (machine, timeout) in declared.Watchdogs)
            Cluster[machine].WatchdogSetting = timeout;
        foreach (var (machine, lifetime) in declared.Lifetimes)
            Cluster[machine].Lifetime = lifetime;
        foreach (var machine in declared.WithoutEbpf)
            Cluster[machine].HasEbpf = false;
        foreach (var machine in declared.Outdated)
            Cluster[machine].Outdated = true;
    }

    public static Weather Calm => new() { DelayMin = TimeSpan.FromMicroseconds(200), DelayMax = TimeSpan.FromMicroseconds(200) };

    public Cluster Cluster { get; }

    /// <value>A history drawn from a seed: what it asks for may be impossible at the moment, and then nothing happens.</value>
    /// <value>The newest revision, with its disabled resources.</value>
    public Shared.Topology.ClusterTopology Configured => _declared.Topology;

    private bool Varied => _declared.Seed is not null;

    public void Run(TimeSpan time) => Cluster.Run(time);

    /// <summary>The usual beginning: everything is on, and what runs where is said in one line.</summary>
    public void Start()
    {
        _log.Muted = true;
        PowerOn(Cluster.Machines.Select(machine => machine.Name));
        Run(TimeSpan.FromSeconds(3));
        _log.Muted = false;
        var places = Cluster.Topology.Groups.Select(group => $"{group.Name} on {(Runners(group.Name) is { Count: > 0 } nodes ? string.Join(", ", nodes) : "no node")}");
        _log.Add(Cluster.Elapsed, Report(Cluster.Machines[0].Name).Membership.Coordinator ?? "", $"coordinates; {string.Join("; ", places)}");
    }

    /// <summary>As in a rack: one after the other.</summary>
    public void PowerOn(IEnumerable<string> machines)
    {
        foreach (var machine in machines)
        {
            Cluster[machine].PowerOn(Varied ? Cluster.AnyRate() : 0);
            if (!Varied)
                Run(TimeSpan.FromMilliseconds(70));
        }
    }

    /// <summary>Others keep the machine's processors busy: its agent runs only now and then.</summary>
    public void Hamper(string machine, TimeSpan still, TimeSpan every)
    {
        _hampered[machine] = still;
        if (still > TimeSpan.Zero)
            Turn();

        void Turn()
        {
            if (_hampered.GetValueOrDefault(machine) != still)
                return;
            var agent = Cluster[machine].Agent;
            agent?.Pause();
            Cluster.Scheduler.After(still, () => agent?.Resume());
            Cluster.Scheduler.After(every, Turn);
        }
    }

    public AgentProcess? AgentOn(string machine) =>
        Cluster[machine].Agent ?? (Varied ? null : throw new FormatException($"no agent runs on {machine}"));

    public void Tell(string machine, NodeInput input) => AgentOn(machine)?.Enqueue(input);

    /// <summary>The resource fails at this moment, and its monitor says so, as a real one names its last good call.</summary>
    public void Fail(string machine, GroupFailure failure) => Tell(machine, failure with { WellAt = Cluster[machine].Now });

    /// <summary>As the portal does with what concerns the whole cluster.</summary>
    public void TellCoordinator(NodeInput input)
    {
        if (Cluster.Machines.FirstOrDefault(machine => machine.Healthy && Report(machine.Name).Membership is { ViewInstalled: true } view && view.Coordinator == machine.Name) is { } coordinator)
            coordinator.Agent!.Enqueue(input);
        else if (!Varied)
            throw new FormatException("nobody coordinates");
    }

    public void TellAll(NodeInput input)
    {
        foreach (var machine in Cluster.Machines)
            machine.Agent?.Enqueue(input);
    }

    public void FailWhereItRuns(string group, string resource)
    {
        foreach (var machine in Cluster.Machines)
        {
            if (machine.Agent is { } agent && agent.StateOf(group) == GroupState.Started)
                Fail(machine.Name, new GroupFailure(group, resource, Sentence.Verbatim("it died")));
        }
    }

    /// <summary>All that a person could mend is mended at once: machines, network, disks, revisions, failures, standby.</summary>
    public void Repair()
    {
        (Cluster.Network.Weather, Cluster.Speed) = (Varied ? new Weather() : Calm, new Speed());
        Cluster.Troubles.Clear();
        Cluster.Drbd?.Unplugged.Clear();
        Cluster.Network.HealAll();
        PowerOn(Cluster.Machines.Select(machine => machine.Name));
        foreach (var machine in Cluster.Machines)
        {
            machine.Agent?.Resume();
            if (machine.Leaving || machine.Agent is null)
                machine.EndAgent();
            machine.EndClone();
            machine.SetDisk(fails: false);
            machine.PlugCables(forwardsAfter: TimeSpan.Zero);
            machine.SetLink(LinkState.Up);
            machine.Standby = false;
            machine.TakeRevision(Cluster.Revisions.Count - 1);
            machine.StartAgent();
            machine.TakeKeys();
            machine.ClearConditions();
            machine.Agent?.Enqueue(new StandbyChanged(Standby: false, "operator"));
            machine.Agent?.Enqueue(new PingScoreChanged(0));
            foreach (var group in Cluster.Topology.Groups)
                machine.Agent?.CleanUp(group.Name);
        }
    }

    /// <param name="changes">Declarations, separated by semicolons: one revision.</param>
    public void Revise(string changes, IReadOnlyList<string> machines)
    {
        if (changes.Split("; ").FirstOrDefault(change => !_declared.Take(change)) is { } unknown)
            throw new FormatException($"\"{unknown}\" declares nothing");
        var revision = Cluster.AddRevision(_declared.Topology);
        foreach (var machine in Cluster.Machines.Where(machine => machines.Contains(machine.Name)))
            machine.TakeRevision(revision);
    }

    /// <summary>Whatever befell the cluster is over, and it had time to come to rest.</summary>
    /// <returns>The groups that run then.</returns>
    public IReadOnlyList<string> Recover()
    {
        Cluster.BeforeWork = null;
        _hampered.Clear();
        Cluster.Troubles.Takes = TimeSpan.Zero;
        Cluster.Troubles.RebootAfter = TimeSpan.FromSeconds(1);
        Revise(string.Join("; ", Cluster.Topology.Nodes.Select(node => $"{node.Name} is out of maintenance")), []);
        Cluster.Network.HealAll(); // with quorum by ping, who gets the gateway back before it hears the others starts what they run
        foreach (var machine in Cluster.Machines)
            machine.TakeKeys(); // a pair without a common key is partitioned too
        Run(TimeSpan.FromSeconds(10));
        for (var i = 0; i < 2; i++)
        {
            Repair(); // once more for what failed on the way
            ConfirmRemoved();
            Run(TimeSpan.FromSeconds(30));
        }

        return [.. Cluster.Topology.Groups.Where(group => Runners(group.Name).Count > 0).Select(group => group.Name)];
    }

    /// <summary>A removed node that could not report its stop needs an operator, who switches it off and says so.</summary>
    private void ConfirmRemoved()
    {
        foreach (var removed in Cluster.Machines.Where(machine => Cluster.Topology.Nodes.All(node => node.Name != machine.Name)))
        {
            removed.PowerOff();
            TellAll(new NodeFenced(removed.Name));
        }
    }

    /// <summary>Where the group's address answers or its services run, whatever the agents believe.</summary>
    public IReadOnlyList<string> Runners(string group) =>
        Cluster.Topology.Groups.Any(g => g.Name == group) ? Cluster.Owners(group) : throw new FormatException($"there is no group {group}");

    public NodeReport Report(string machine) =>
        Cluster[machine].Agent is { } agent ? agent.Core.Report(Cluster[machine].Now) : throw new FormatException($"no agent runs on {machine}");

    /// <summary>As the coordinator has it; without quorum as the best node of a partition has it.</summary>
    public PlacementReport Placement(string group) =>
        Cluster.Machines.Where(machine => machine.Healthy).Select(machine => Report(machine.Name))
            .OrderByDescending(report => report.Membership.Quorate)
            .SelectMany(report => report.Placement).FirstOrDefault(placement => placement.Group == group)
        ?? throw new FormatException($"nobody has a plan for {group}");
}
