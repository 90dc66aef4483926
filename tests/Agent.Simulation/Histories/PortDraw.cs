namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>Switch ports that drop frames despite a carrier, and ports that a firewall closes, in a cluster of their own.</summary>
internal sealed class PortDraw(Tale tale, Prng random)
{
    /// <summary>For the probes, a proof of the stop, and the start on another node.</summary>
    private const string Failover = "20 s";

    private readonly string[] _nodes = [.. Enumerable.Range(1, random.Pick([2, 2, 3, 4])).Select(i => $"host{i}")];
    private readonly bool _hasSecondPath = random.OneIn(2);
    private readonly string _fault = random.Pick(["silent", "deaf", "mute"]);

    private string All => string.Join(", ", _nodes);

    /// <summary>It has its own random numbers, so it changes nothing of what the seed has told so far.</summary>
    public static void Append(Tale tale, Plan plan)
    {
        var random = new Prng(plan.Seed ^ 0xDEAD);
        var draw = new PortDraw(tale, random);
        var owner = draw.Begin();
        draw.StrikeWithoutHarm(owner);
        draw.StrikeOwner(owner);
        draw.CloseServicePort(owner);
    }

    private string Begin()
    {
        var isPair = _nodes.Length == 2;
        List<string> declarations =
        [
            $"{_nodes.Length} nodes", $"{(_hasSecondPath ? 2 : 1)} paths", "keepalive 500 ms", "deadtime 2 s",
            $"quorum {(isPair ? "as two nodes" : "by majority")}", $"everything takes its time by seed {random.Next()}",
        ];
        if (isPair && !_hasSecondPath)
            declarations.AddRange("two halves may run", "group web of 192.0.2.1");
        else if (random.OneIn(2))
            declarations.Add("group web of 192.0.2.1");
        else
            declarations.AddRange($"fence device for {All}", "group web of service httpd, 192.0.2.1");
        tale.Say($"another cluster: {string.Join("; ", declarations)}; web moves when it is not served");
        var owner = random.Pick(_nodes);
        Say("fenced machines boot again after 1 s", $"power on {All}", "after 20 s");
        MoveTo(owner);
        return owner;
    }

    private void MoveTo(string owner)
    {
        Say($"move web to {owner}", "after 15 s", "forget the move of web", $"after {1_000 + random.Below(500)} ms");
        Expect($"web on {owner}");
    }

    /// <summary>No other node could serve better: the fault is a backup node's, or the whole switch has it.</summary>
    private void StrikeWithoutHarm(string owner)
    {
        var backup = random.Pick(_nodes.Where(node => node != owner).ToList());
        var struck = _hasSecondPath && random.OneIn(2) ? All : backup;
        Say($"the switch port is {_fault} on {struck}", $"after {random.Below(20_000)} ms");
        Say($"the switch port works again on {struck}", $"after {Failover}");
        Expect($"web on {owner}", $"192.0.2.1 answers on {owner}", $"web failed 0 times on {owner}");
    }

    /// <summary>The clients get another node, and keep it after the repair.</summary>
    private void StrikeOwner(string owner)
    {
        Say($"the switch port is {_fault} on {owner}", $"after {Failover}");
        Expect("every group is served");
        Say($"the switch port works again on {owner}", $"after {Failover}");
        Expect("every group is served", $"{owner} serves nothing");
    }

    /// <summary>The node is the last resort for as long as its port is closed, also across a restart of its agent.</summary>
    private void CloseServicePort(string owner)
    {
        MoveTo(owner);
        Say($"a firewall closes the port of {owner}", $"after {Failover}");
        if (random.OneIn(2))
            Say($"restart the agent on {owner}", "after 5 s");
        Expect("every group is served", $"{owner} serves nothing", $"{owner} is ruled out for web: host");
        Say($"clients get answers from {owner}", "after 8 s");
        Expect("every group is served", $"{owner} serves nothing", $"{owner} is not ruled out for web");
    }

    private void Say(params string[] actions) => Array.ForEach(actions, action => tale.Say($"there: {action}"));

    private void Expect(params string[] facts) => Array.ForEach(facts, fact => tale.Say($"expect there: {fact}"));
}
