namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>Pauses of the network in a settled cluster of their own. <see cref="NetworkPause"/> has the invariant.</summary>
internal sealed class PauseDraw(Tale tale, Prng random)
{
    /// <summary>Between the first and the last link's return, if every group has a service.</summary>
    private const int LongestSpreadMs = 4_000;

    private static readonly Layout[] Layouts =
    [
        new(HasBareVip: true, ["group web of 192.0.2.1", "group mail of 192.0.2.2, route 10.1.0.0/16", "mail runs apart from web"]),
        new(HasBareVip: false, ["group front of 192.0.2.1", "group web of service httpd", "web runs with front"]),
        new(HasBareVip: false, ["group web of 192.0.2.1, route 10.1.0.0/16, service httpd"]),
        new(HasBareVip: false, ["group web of mount www, service httpd, 192.0.2.1, route 10.1.0.0/16", "group guest of vm guest"]),
        new(HasBareVip: false,
        [
            "group db of service mysql, 192.0.2.2", "group web of service httpd, 192.0.2.1", "group logs of clone syslog",
            "web runs after db", "web runs apart from db", "logs runs after db",
        ]),
        new(HasBareVip: false, ["group disks of drbd r0", "group web of primary r0-primary, mount www, 192.0.2.1", "web runs with disks"]),
        new(HasBareVip: false, ["group servers of database db", "group web of role db-primary, 192.0.2.1", "web runs with servers"]),
    ];

    private readonly string[] _nodes = [.. Enumerable.Range(1, random.Pick([3, 3, 3, 4, 5])).Select(i => $"host{i}")];
    private readonly int _keepalive = random.Pick([200, 500, 500]);
    private readonly Layout _layout = random.Pick(Layouts);

    private int Deadtime => 4 * _keepalive;

    public static string Draw(Plan plan)
    {
        var alone = new Tale($"Drawn from seed {plan.Seed}.", ["3 nodes"]);
        Append(alone, plan);
        PortDraw.Append(alone, plan);
        return alone.Text();
    }

    /// <summary>It has its own random numbers, so it changes nothing of what the seed has told so far.</summary>
    public static void Append(Tale tale, Plan plan)
    {
        var draw = new PauseDraw(tale, new Prng(plan.Seed ^ 0x9A05E));
        draw.Begin();
        draw.Pause();
        draw.Pause();
        draw.Stun();
    }

    private void Begin()
    {
        var all = string.Join(", ", _nodes);
        List<string> declarations =
        [
            $"{_nodes.Length} nodes", $"keepalive {_keepalive} ms", $"deadtime {Deadtime} ms", $"fence device for {all}",
            $"everything takes its time by seed {random.Next()}", .. _layout.Groups,
        ];
        if (random.OneIn(2))
            declarations.Add("heartbeats and VIPs share an interface");
        tale.Say($"another cluster: {string.Join("; ", declarations)}");
        Say($"power on {all}");
        Say("after 20 s");
        Say($"move web to {random.Pick(_nodes)}");
        Say("after 15 s");
        Say("forget the move of web");
        Say("clients keep connections open");
        Say($"after {1_000 + random.Below(_keepalive)} ms");
        tale.Say("expect there: every group is served");
    }

    private void Pause()
    {
        Say(random.Pick(["the switch stops forwarding", "the switch reboots"]));
        Say($"after {Deadtime + random.Below(random.Pick([500, 5_000, 50_000]))} ms");
        var spread = random.Pick([1, _layout.HasBareVip ? _keepalive : LongestSpreadMs]);
        var returns = _nodes.Select(node => (Node: node, At: random.Below(spread))).OrderBy(link => link.At).ToList();
        var now = 0;
        foreach (var (node, at) in returns)
        {
            Say($"after {at - now} ms");
            Say($"the switch forwards for {node}");
            now = at;
        }

        Say($"after {2 * _keepalive} ms");
        tale.Say("expect there: the pause has cost nothing more");
        Say("after 12 s");
        tale.Say("expect there: the pause has cost nothing more");
    }

    /// <summary>With the default timing, it lasts up to 5 s. VIPs may move, but nobody is fenced.</summary>
    private void Stun()
    {
        Say($"{random.Pick(_nodes)} is stunned for {1 + random.Below(10 * _keepalive)} ms");
        Say("after 5 s");
        foreach (var node in _nodes)
            tale.Say($"expect there: {node} has power");
        tale.Say("expect there: every group is served");
    }

    private void Say(string action) => tale.Say($"there: {action}");

    /// <param name="HasBareVip">No service stops with one of the groups, so the others take it over soon after their return.</param>
    private sealed record Layout(bool HasBareVip, string[] Groups);
}
