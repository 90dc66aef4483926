using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Simulation.Databases;
using ClusterPortal.Agent.Simulation.Hosts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>Machines on a network, all on one seed: the same seed and the same calls give the same history.</summary>
public sealed partial class Cluster
{
    private readonly Prng _random;
    private readonly List<ClusterTopology> _revisions;

    public Cluster(ClusterTopology topology, ulong seed, TextWriter? log = null, int paths = 2)
    {
        _random = new Prng(seed);
        _revisions = [EnabledResources.Of(topology)];
        Paths = paths;
        Trace = new Trace(Scheduler, log);
        Network = new Network(Scheduler, _random.Fork(), Trace, topology.Nodes.Count, paths)
        {
            Deliver = (to, path, packet) => Machines![to].Receive(packet, path),
        };
        HostRandom = _random.Fork();
        KernelLateness = TimeSpan.FromMilliseconds(_random.Below(5));
        Gates = new GateChecker(this);
        Delivery = new DeliveryChecker(this);
        Views = new ViewChecker(this);
        Machines = [.. topology.Nodes.Select((node, index) => new Machine(this, index, node.Name))];
        Attributes = new AttributeChecker(this, new Prng(~seed));
        Drbd = ReplicatedDisk.In(topology) is [var disk] ? new SimulatedDrbd(this, disk) : null;
        Database = SimulatedDatabase.In(this);
    }

    public Scheduler Scheduler { get; } = new();

    public Trace Trace { get; }

    public Network Network { get; }

    public GateChecker Gates { get; }

    internal Exemptions Exemptions { get; } = new();

    internal VoterHistory Voters => field ??= new(this);

    internal StagingChecker Staging { get; } = new();

    internal DeliveryChecker Delivery { get; }

    public ViewChecker Views { get; }

    public IReadOnlyList<Machine> Machines { get; }

    public IReadOnlyList<ClusterTopology> Revisions => _revisions;

    public ClusterTopology Topology => _revisions[Current];

    public int Paths { get; }

    /// <value>The newest ring, as the portal has it.</value>
    internal Keys Keys { get; set; } = Keys.First;

    internal AttributeChecker Attributes { get; }

    internal SimulatedDrbd? Drbd { get; }

    internal SimulatedDatabase? Database { get; }

    /// <value>The latest one.</value>
    internal NetworkPause? Pause { get; set; }

    internal uint Boots { get; set; }

    /// <value>Clones too.</value>
    public IEnumerable<Machine> AllMachines => Machines.Concat(Machines.Select(machine => machine.Clone).OfType<Machine>());

    public Prng HostRandom { get; }

    public Speed Speed { get; set; } = new();

    public Troubles Troubles { get; } = new();

    /// <value>By virtual machine: rises whenever it runs on, which makes the copies of earlier migrations stale.</value>
    public Dictionary<string, long> GuestAges { get; } = new(StringComparer.Ordinal);

    /// <value>Virtual machines that went on from a migration's copy.</value>
    public int LiveMigrations { get; set; }

    /// <value>Hears every event that an agent says, and whose.</value>
    public Action<string, EmitEvent>? Listener { get; set; }

    /// <value>The agents that start from now on also tell the listener their facts, by their own clocks.</value>
    public bool TellsFacts { get; set; }

    /// <value>The orders that named a cause, such as "stop standby", oldest first.</value>
    public List<(string Group, string Order)> Causes { get; } = [];

    /// <value>Called before each piece of work that an agent does on its machine; it may be killed there.</value>
    public Action<Machine>? BeforeWork { get; set; }

    public TimeSpan KernelLateness { get; }

    /// <value>Two halves that both run are what was declared: only the end is judged.</value>
    public bool BearsSplits { get; init; }

    /// <value>Heartbeats and VIPs share an interface.</value>
    public bool OneInterface { get; init; }

    public bool LogPackets { get; set; }

    /// <value>True time of the last order to start or stop anything that an agent carried out.</value>
    public long LastMove { get; private set; }

    public void Moved() => LastMove = Scheduler.Now;

    /// <value>Hours, minutes of simulated time so far.</value>
    public TimeSpan Elapsed => new(Scheduler.Now);

    public Machine this[string name] => Machines[IndexOf(name)];

    public int IndexOf(string name)
    {
        for (var i = 0; i < Machines.Count; i++)
        {
            if (Machines[i].Name == name)
                return i;
        }

        throw new ArgumentException($"There is no machine {name}.", nameof(name));
    }

    public void PowerOnAll()
    {
        foreach (var machine in Machines)
            machine.PowerOn(AnyRate());
    }

    /// <summary>Parts per million, at most a hundredth off.</summary>
    public int AnyRate() => (int)_random.Between(-10_000, 10_000);

    public string? RandomStartFailure() => HostRandom.Chance(Speed.StartFails) ? "it would not start" : null;

    public void Run(TimeSpan time) => Scheduler.RunUntil(Scheduler.Now + time.Ticks);

    /// <value>Some group holds what no lease ends.</value>
    public bool HasServices => Topology.Groups.Any(group => group.Resources.Any(resource => !resource.EndsWithLease));

    /// <summary>Both directions.</summary>
    public void Cut(string a, string b)
    {
        Trace.Write("network", $"CUT {a} - {b}");
        SetLink(a, b, open: false);
    }

    public void Join(string a, string b)
    {
        Trace.Write("network", $"joined {a} - {b}");
        SetLink(a, b, open: true);
    }

    private void SetLink(string a, string b, bool open)
    {
        Network.Set(this[a].Index, this[b].Index, open);
        Network.Set(this[b].Index, this[a].Index, open);
    }

    /// <summary>Names of the machines on which the group, as it is declared now, runs: an address of it answers, or it has none and a service of it runs.</summary>
    public IReadOnlyList<string> Owners(string group)
    {
        var declared = Topology.Groups.First(g => g.Name == group);
        var addresses = declared.Resources.OfType<IpResource>().ToList();
        var services = addresses.Count > 0 ? [] : declared.Resources.Where(resource => !resource.EndsWithLease).Select(resource => resource.Identity).ToList();
        return [.. AllMachines.Where(machine => addresses.Exists(machine.Serves)
                || services.Except(machine.Kernel.Abandoned, StringComparer.Ordinal).Any(machine.Kernel.Services.Contains))
            .Select(machine => machine.Name)];
    }

    /// <value>Gets each notify hook that a machine runs.</value>
    public Action<string, NotifyGroup>? Notified { get; set; }

    public int AddRevision(ClusterTopology topology)
    {
        _revisions.Add(EnabledResources.Of(topology));
        _numbers.Add(_numbers.Max() + 1);
        return Current = _revisions.Count - 1;
    }

    public static void HandedOver(AgentProcess process, IReadOnlyList<string> notStopped)
    {
        // By the revision that it has read: a newer one may still wait behind the request to stop.
        var topology = process.Topology;
        var maintained = topology.Nodes.Any(node => node.Name == process.Machine.Name && node.Maintenance);
        var unmanaged = process.Cluster.Revisions.SelectMany(revision => revision.Groups) // an edit of such a group waits
            .Where(group => topology.Groups.Any(now => now.Name == group.Name && now.Unmanaged == true))
            .SelectMany(group => group.Resources).Select(r => r.Identity);
        var kernel = process.Machine.Kernel;
        if (notStopped is []
            && kernel.Addresses.Select(address => address.ToString())
                .Concat(maintained ? [] : kernel.Services.Except(unmanaged.Concat(kernel.ByHand), StringComparer.Ordinal))
                .FirstOrDefault(held => !process.Cluster.Exemptions.Excuse(Exemption.LeftRunning, kernel.Abandoned.Contains(held)))
                is { } left)
            throw new InvariantException($"{process.Machine.Name} says it has handed everything over and still has {left}");

        if (!process.Core.Withdrawn || process.Machine.Leaving)
            process.Machine.EndAgent();
    }

    /// <summary>Who hears whom both ways, among machines whose agent runs.</summary>
    public NodeSet[] Links()
    {
        var links = new NodeSet[Machines.Count];
        foreach (var a in Machines)
        {
            foreach (var b in Machines)
            {
                if (a.Healthy && b.Healthy && (a == b || (Hears(a, b) && Hears(b, a))))
                    links[a.Index] = links[a.Index].With(b.Index);
            }
        }

        return links;
    }

    /// <summary>Nobody listens to a node that is removed and whose vote it does not count.</summary>
    private bool Hears(Machine listener, Machine speaker) =>
        Network.Open(speaker.Index, listener.Index)
        && (listener.Topology.Nodes.Any(node => node.Name == speaker.Name)
            || (listener.Agent!.Core is var core && core.QuorumRules.Any(rule => core.Roster.Names(rule.Nodes).Contains(speaker.Name))));
}

internal static class RosterText
{
    public static string Show(this Roster roster, NodeSet nodes) => "{" + string.Join(',', roster.Names(nodes)) + "}";
}
