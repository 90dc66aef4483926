using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>A cluster as a seed declares it, in the words of scenarios, and what a storm has to know of it.</summary>
internal sealed class ClusterDraw
{
    private readonly Prng _random;
    private readonly int _pace;

    /// <summary>No kernel has a gate.</summary>
    private readonly bool _lingers;

    public ClusterDraw(Prng random, Plan plan)
    {
        _random = random;
        HasBadEdits = plan.Seed % 3 == 0;
        HasPool = plan.Seed % 10 == 1;
        if (plan.Drbd)
        {
            var policy = random.Pick([QuorumPolicy.Majority, QuorumPolicy.Witness]);
            plan = plan with { Policy = policy, NoQuorum = NoQuorumPolicy.Stop, Nodes = plan.Nodes ?? random.Pick([3, 3, 4, 5]) };
            Copies = random.OneIn(3) ? 3 : 2;
        }

        Policy = plan.Policy ?? random.Below(20) switch { < 12 => QuorumPolicy.Majority, < 15 => QuorumPolicy.Witness, < 18 => QuorumPolicy.TwoNode, _ => QuorumPolicy.Ping };
        var count = Policy switch
        {
            QuorumPolicy.TwoNode => 2,
            QuorumPolicy.Ping when plan.Nodes is null && random.OneIn(2) => 2,
            QuorumPolicy.Witness => Math.Max(3, plan.Nodes ?? random.Pick([3, 3, 5])),
            _ => plan.Nodes ?? random.Pick([2, 3, 3, 3, 4, 4, 5, 5, 5, 6, 7, random.Pick([8, 10, 13, 16])]),
        };
        Nodes = [.. Enumerable.Range(1, count).Select(i => $"host{i}")];
        // As many packets a second whatever the size, so that large clusters do not eat up the time of all others; the largest still get to do something.
        _pace = Math.Clamp(count * (count - 1) * 10, 20, 1_200);
        _lingers = random.OneIn(8);
        Fast = _lingers && random.OneIn(3);
        Initdead = (LongestDeadtime * 11 / 10) + (_lingers ? 3_400 : 100); // longer than any promise of any revision: a lost disk is made up for by it
        NoQuorum = plan.NoQuorum ?? (Policy == QuorumPolicy.Majority && random.OneIn(6) ? random.Pick([NoQuorumPolicy.Freeze, NoQuorumPolicy.Freeze, NoQuorumPolicy.Ignore]) : NoQuorumPolicy.Stop);
        HasServices = random.OneIn(3) || plan.Guests || plan.Drbd;
        AllFenced = NoQuorum != NoQuorumPolicy.Stop || (HasServices && random.OneIn(2));
        BearsSplits = !Exclusive && random.OneIn(2);
        Groups = plan.Guests ? [.. DrawGroups().Select((group, i) => (group.Item1, $"migrating vm guest{i + 1}"))] : DrawGroups();
        HasPrimary = plan.Drbd || (HasServices && !plan.Guests && !BearsSplits && Exclusive && random.OneIn(2));
        UsesAttributes = Exclusive && NoQuorum == NoQuorumPolicy.Stop && random.OneIn(count <= 5 ? 2 : 8);
        if (HasPrimary)
            Groups[0] = (Groups[0].Name, "primary disk-primary, " + Groups[0].Resources);
    }

    public string[] Nodes { get; }

    public QuorumPolicy Policy { get; }

    public NoQuorumPolicy NoQuorum { get; }

    /// <value>Each group's resources as they are declared; they may change places.</value>
    public List<(string Name, string Resources)> Groups { get; }

    public string? Witness => Policy == QuorumPolicy.Witness ? Nodes[^1] : null;

    /// <value>Safety fast without gates: exclusive only while no agent hangs or dies without its machine.</value>
    public bool Fast { get; }

    /// <value>Its operator makes mistakes and rolls them back.</value>
    public bool HasBadEdits { get; }

    /// <value>The group pool has so many VIPs that a move stages them.</value>
    public bool HasPool { get; }

    public bool HasServices { get; }

    /// <value>vip1 holds the primary role of the clone disk.</value>
    public bool HasPrimary { get; }

    /// <value>Of a DRBD resource, on the first nodes; 0: there is none.</value>
    public int Copies { get; }

    public bool UsesAttributes { get; }

    public bool AllFenced { get; }

    public bool HasWatchdogs { get; private set; }

    /// <value>No two halves can have quorum, or fencing stands between them.</value>
    public bool Exclusive => Policy is QuorumPolicy.Majority or QuorumPolicy.Witness || NoQuorum != NoQuorumPolicy.Stop;

    /// <value>Two nodes, each of which is a quorum.</value>
    public bool IsPair => Nodes.Length == 2 && !Exclusive;

    /// <value>Where two halves may run by declaration: the network is cut all the same, and only the end is judged.</value>
    public bool BearsSplits { get; }

    /// <value>Some group needs a place beside another, or may wait for a person while a node is away.</value>
    public bool NeedsAll { get; private set; }

    /// <value>At most one at a time is declared no more.</value>
    public string? Removed { get; set; }

    /// <value>Declared without a vote for now.</value>
    public HashSet<string> Voteless { get; } = new(StringComparer.Ordinal);

    /// <value>Runs nothing that needs a director.</value>
    public string? Voter { get; private set; }

    public int Initdead { get; }

    public int Keepalive { get; private set; }

    public int Deadtime { get; private set; }

    public int LongestDeadtime => _pace * 8 * 6;

    public List<string> Declare(ulong seed)
    {
        var lines = new List<string> { $"{Nodes.Length} nodes" };
        if (_random.OneIn(4))
            lines.Add($"{_random.Pick([1, 3])} paths");
        lines.AddRange(DrawTiming());
        lines.Add($"initdead {Initdead} ms");
        lines.Add(DrawFailback());
        if (_random.OneIn(2))
            lines.AddRange(Nodes.Select(DrawPriority));
        Voter = Witness ?? (Nodes.Length > 2 && _random.OneIn(3) ? _random.Pick(Nodes) : null);
        if (Voter is not null)
            lines.Add($"{Voter} only votes");
        lines.Add(Policy switch
        {
            QuorumPolicy.TwoNode => "quorum as two nodes",
            QuorumPolicy.Ping => "quorum by ping",
            QuorumPolicy.Witness => $"quorum with witness {Witness}",
            _ => "quorum by majority",
        });
        if (NoQuorum != NoQuorumPolicy.Stop)
            lines.Add($"without quorum {NoQuorum}");
        if (AllFenced)
            lines.Add($"fence device for {string.Join(", ", Nodes)}");
        HasWatchdogs = !AllFenced && HasServices && _random.OneIn(2);
        if (HasWatchdogs)
            lines.AddRange(Nodes.Select(node => $"{node} has a watchdog of 2 s"));
        if (_lingers)
            lines.AddRange(Nodes.Select(node => $"{node} has no gate: its addresses last {_random.Below(3) + 1} s longer"));
        else if (_random.OneIn(2))
            lines.Add($"no eBPF on {string.Join(", ", Nodes)}");
        if (Fast)
            lines.Add("safety fast");
        if (BearsSplits)
            lines.Add("two halves may run");
        lines.AddRange(Groups.Select(group => $"group {group.Name} of {group.Resources}"));
        lines.AddRange(DrawRules());
        if (HasPool)
            lines.AddRange(["group pool of 192.0.2.200", "pool has many VIPs"]);
        if (seed % 19 == 18 && !HasBadEdits)
            lines.AddRange(["vip1 tracks no carrier", "vip1 has scores from 0 to 10", $"vip1 never fails back to {Nodes[0]}"]);
        if (IsPair && !HasBadEdits && _random.OneIn(3))
            lines.Add("vip1 tracks no carrier");
        if (IsPair && _random.OneIn(2))
            lines.Add("heartbeats and VIPs share an interface");
        // A hold must end within the time in which a cluster has to settle.
        lines.Add($"services are held for {seed % 6} s");
        lines.Add($"everything takes its time by seed {seed}");
        return lines;
    }

    public string[] DrawTiming()
    {
        Keepalive = _pace * _random.Pick([2, 4, 4, 8]);
        Deadtime = Keepalive * (_random.Below(4) + 3);
        return [$"keepalive {Keepalive} ms", $"deadtime {Deadtime} ms"];
    }

    public string DrawFailback() => _random.Below(3) switch { 0 => "failback on", 1 => "failback off", _ => "failback after 1 s" };

    public string DrawPriority(string node) => $"{node} has priority {100 + (10 * _random.Below(4))}";

    private List<(string, string)> DrawGroups()
    {
        var groups = new List<(string, string)>();
        for (var i = 1; i <= (_random.OneIn(IsPair ? 4 : 2) ? 1 : _random.Below(3) + 1); i++)
        {
            var service = _random.Pick([$"service service{i}", $"mount data{i}", $"vm guest{i}"]);
            groups.Add(($"vip{i}", _random.Below(HasServices ? 4 : 2) switch
            {
                0 when !Fast && _random.OneIn(3) => $"192.0.2.{i}, route 10.{i}.0.0/16",
                0 => $"192.0.2.{i}",
                1 => $"192.0.2.{i}, table table{i}",
                _ when _random.OneIn(2) => _random.Pick([$"ocf app{i}, 192.0.2.{i}", $"ocf app{i}, 192.0.2.{i}, {service}"]),
                2 => service,
                _ => $"192.0.2.{i}, {service}",
            }));
        }

        return groups;
    }

    private List<string> DrawRules()
    {
        var rules = new List<string>();
        foreach (var (group, _) in Groups)
        {
            if (_random.OneIn(2))
                rules.Add($"{group} prefers {_random.Pick(Nodes.Where(node => node != Witness).ToList())} 10");
            if (_random.OneIn(2))
                rules.Add($"{group} moves after 3 failures");
            if (_random.OneIn(6))
                rules.Add($"{group} has stickiness 20");
        }

        if (_random.OneIn(6))
        {
            rules.Add("group clone1 of clone worker");
            if (_random.OneIn(2))
                rules.Add($"vip1 runs {_random.Pick(["with", "after"])} clone1");
        }

        if (Groups.Count > 1 && _random.OneIn(2))
            rules.AddRange(DrawRelation());
        if (Copies > 0)
            rules.AddRange(
                ["group disks of drbd disk", $"disks runs only on {string.Join(", ", Nodes[..Copies])}", "vip1 runs with disks"]);
        else if (HasPrimary)
            rules.AddRange([$"group disks of {(UsesAttributes ? "coordinated" : "promotable")} disk", "vip1 runs with disks"]);
        else if (HasServices && NoQuorum == NoQuorumPolicy.Stop && _random.OneIn(2))
            rules.Add($"{_random.Pick(Groups).Name} is taken over by timeout");
        if (_random.OneIn(4))
            rules.Add($"{_random.Pick(Groups).Name} has {DrawFailback()}");
        NeedsAll = rules.Exists(rule => rule.Split(' ')[1] is "runs" or "restarts" or "optionally")
            || HasServices || NoQuorum != NoQuorumPolicy.Stop || !Exclusive;
        return rules;
    }

    private string[] DrawRelation() => _random.Below(5) switch
    {
        0 => ["vip2 optionally starts after vip1"],
        1 => ["vip2 runs with vip1", "vip1 runs after vip2"],
        2 => [$"vip2 {_random.Pick(["runs with", "restarts with", "runs apart from"])} vip1"],
        _ => [$"vip2 runs {_random.Pick(["with", "after", "apart from"])} vip1"],
    };
}
