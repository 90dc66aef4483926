namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>
/// Forked histories without a portal. They play in a small cluster of their own, because a replacement needs a spare machine. Each edit
/// adds a group, by which its fate is known.
/// </summary>
internal sealed class ForkDraw(Tale tale, Prng random)
{
    /// <summary>Longer than initdead, and than a failed fetch with the pause after it.</summary>
    private const string Settle = "after 12 s";

    private const string SlowDisks = "a start takes up to 5 ms, a stop up to 5 ms, a write up to 200 ms";

    private readonly bool _isUnicast = random.OneIn(2);
    private int _edits;

    /// <summary>It has its own random numbers, so it changes nothing of what the seed has told so far.</summary>
    public static void Append(Tale tale, Plan plan)
    {
        var random = new Prng(plan.Seed ^ 0xED175);
        var draw = new ForkDraw(tale, random);
        if (plan is { Guests: false, Drbd: false } && random.OneIn(2))
            random.Pick<Action>([draw.Split, draw.Split, draw.ForkPair, draw.ReplaceHalf, draw.ReplaceHalf])();
    }

    private static string List(IEnumerable<string> nodes) => string.Join(", ", nodes);

    private void Split()
    {
        var nodes = Begin(random.Pick([3, 3, 4, 5]), isPair: false);
        for (var round = random.Below(2); round < 2; round++)
        {
            var minority = nodes.OrderBy(_ => random.Next()).Take(1 + random.Below((nodes.Length - 1) / 2)).ToList();
            var majority = nodes.Except(minority, StringComparer.Ordinal).ToList();
            minority.ForEach(node => Say($"cut {node} from {List(majority)}"));
            List<string> provisional = [], quorate = [];
            for (var edits = random.Below(7); edits > 0; edits--)
            {
                var (side, made) = random.OneIn(3) ? (majority, quorate) : (minority, provisional);
                made.AddRange(Edit(random.Pick(side), 1));
            }

            if (provisional is [])
                Say($"apply on {minority[0]}: web has stickiness {round + 1}");
            if (quorate.Count > 0 && random.OneIn(3))
                Say($"apply on {minority[0]}: {random.Pick(["no group web", "web is disabled"])}");
            if (quorate.Count > 0 && random.OneIn(4))
            {
                Say($"apply on {minority[0]}: {string.Join("; ", majority.Select(node => $"remove {node}"))}");
                provisional.AddRange(Edit(minority[0], 1));
            }

            // Two returning nodes can form a larger partition before they hear the owner, and then groups move.
            Heal(nodes, startsNothing: minority.Count == 1 && (quorate.Count > 0 || provisional is []));
            Expect([.. quorate.Select(group => $"{group} is kept")]);
            Expect([.. provisional.Select(group => $"{group} is {(quorate is [] ? "kept" : "reported as lost")}")]);
        }
    }

    private void Heal(string[] nodes, bool startsNothing)
    {
        if (startsNothing && random.OneIn(2))
        {
            Say(Settle, SlowDisks, "heal the network", Settle);
            Expect("nothing moved for 12 s");
        }
        else
        {
            Say($"the network loses {random.Pick([0, 0, 20])} %", "heal the network", $"after {random.Below(400)} ms");
            if (random.OneIn(3) && random.Pick(nodes) is var rebooted)
                Say($"power off {rebooted}", $"power on {rebooted}");
            Say("after 1 s", "the network is well again", Settle);
        }

        Expect($"the members are {List(nodes)}", "everything runs where it can");
    }

    private void ForkPair()
    {
        var nodes = Begin(2, isPair: true);
        List<string> groups = [.. EditAlone(nodes[0], nodes[1]), .. Edit(nodes[1], random.Below(3))];
        Say($"power on {nodes[0]}", Settle);
        Expect($"the members are {List(nodes)}", "everything runs where it can");
        Expect([.. groups.Select(group => $"{group} is kept or reported as lost")]);
    }

    private void ReplaceHalf()
    {
        var nodes = Begin(3, isPair: true);
        var (gone, stays, spare) = (nodes[0], nodes[1], nodes[2]);
        EditAlone(gone, stays);
        Say($"apply on {stays}: remove {gone}; add {spare}", $"{spare} joins with the secret of {stays}", $"power on {spare}");
        var groups = Edit(random.Pick([stays, spare]), random.Below(4));
        Say(Settle);
        if (random.OneIn(2))
            Say($"power off {stays}", $"power on {stays}", Settle);
        if (random.OneIn(2)) // it has a lease when it meets the members, so it sends notices too
            Say($"standby {gone}", $"cut {gone} from {stays}, {spare}", $"power on {gone}", Settle, SlowDisks, "heal the network");
        Say($"power on {gone}", Settle, $"online {gone}");
        Expect($"the members are {stays}, {spare}", "nothing moved for 12 s");
        Expect([.. groups.Select(group => $"{group} is kept")]);
        if (_isUnicast)
            Expect($"{stays} warns of former-node");
        Say($"power off {stays}", Settle);
        Expect($"{gone} serves nothing", $"web on {spare}");
    }

    /// <summary>The editor dies before its peer is back.</summary>
    private List<string> EditAlone(string editor, string peer)
    {
        Say($"power off {peer}");
        var groups = Edit(editor, random.Below(4));
        Say($"power off {editor}", $"power on {peer}", $"after {random.Below(5_000)} ms");
        return groups;
    }

    /// <returns>The machines in random order. The first two are the pair.</returns>
    private string[] Begin(int machines, bool isPair)
    {
        string[] nodes = [.. Enumerable.Range(1, machines).Select(i => $"host{i}").OrderBy(_ => random.Next())];
        var members = isPair ? nodes[..2] : nodes;
        tale.Say($"another cluster: {machines} nodes; 1 paths; keepalive 300 ms; deadtime 1200 ms; initdead 3 s; "
            + "group web of 192.0.2.200; "
            + $"quorum {(isPair ? "as two nodes" : "by majority")}; everything takes its time by seed {random.Next()}");
        if (members.Length < machines)
            Say($"revise: remove {nodes[2]}");
        if (_isUnicast)
            Say("heartbeats are unicast");
        Say("there is no portal", $"power on {List(members)}", "after 8 s");
        return nodes;
    }

    private List<string> Edit(string node, int times)
    {
        var groups = new List<string>();
        while (groups.Count < times)
        {
            groups.Add($"edit{++_edits}");
            Say($"after {random.Below(2_000)} ms", $"apply on {node}: group {groups[^1]} of 192.0.2.{_edits}");
        }

        return groups;
    }

    private void Say(params string[] actions) => Array.ForEach(actions, action => tale.Say($"there: {action}"));

    private void Expect(params string[] facts) => Array.ForEach(facts, fact => tale.Say($"expect there: {fact}"));
}
