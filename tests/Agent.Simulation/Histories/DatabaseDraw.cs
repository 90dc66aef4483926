namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>
/// The cluster of the PostgreSQL guide under faults that overlap, with no repair but the printed remedies. After each storm, one fault of
/// the primary must end within the guide's time. In every fourth history the clone is not coordinated. In every second one the primary may
/// commit alone, and in half of those the third node is a witness. Every third one has machines that are sick but not dead.
/// </summary>
internal sealed class DatabaseDraw
{
    private const string Restored = "expect the remedies restore every copy within 5 min";

    private static readonly (string Fault, string? End) Unplugged = ("the link goes down on NODE", "the link is back on NODE");

    private static readonly string[] Sicknesses =
    [
        "no process starts on NODE", "every program is late on NODE", "every login is late on NODE", "the database of NODE hangs",
        "the database disk hangs on NODE",
    ];

    private readonly Prng _random;
    private readonly string[] _nodes;
    private readonly bool _isCoordinated;
    private readonly bool _commitsAlone;
    private readonly bool _hasSickHosts;
    private readonly Tale _tale;

    private DatabaseDraw(Plan plan)
    {
        (_random, _isCoordinated) = (new(plan.Seed), plan.Seed % 4 != 0);
        _commitsAlone = plan.Seed % 2 == 1;
        _hasSickHosts = _isCoordinated && plan.Seed % 3 == 0;
        var hasWitness = plan.Seed % 4 == 1 && plan.Nodes is null or 3;
        var count = hasWitness ? 3 : Math.Max(3, plan.Nodes ?? _random.Pick([3, 3, 3, 4, 5]));
        _nodes = [.. Enumerable.Range(1, count).Select(i => $"host{i}")];
        string[] witness = hasWitness ? ["host3 only votes", "quorum with witness host3"] : [];
        string[] commits = _commitsAlone ? ["db may commit alone"] : [];
        _tale = new($"Drawn from seed {plan.Seed}.",
        [
            $"{_nodes.Length} nodes", $"everything takes its time by seed {_random.Next()}", $"fence device for {All}",
            $"group servers of {(_isCoordinated ? "database" : "stateful")} db", "group database of role db-primary, 192.0.2.100",
            "database runs with servers", "servers moves after 3 failures", "database moves after 3 failures", .. witness, .. commits,
        ]);
    }

    private string All => string.Join(", ", _nodes);

    public static string Draw(Plan plan)
    {
        var draw = new DatabaseDraw(plan);
        draw.Say($"power on {draw.All}", "fenced machines boot again after 5 s", Restored);
        while (draw._tale.Now < plan.Length.TotalMilliseconds)
        {
            draw.Storm();
            draw.Repair();
            draw.FailOnce();
            draw.Repair();
        }

        return draw._tale.Text();
    }

    private string Others(string node) => string.Join(", ", _nodes.Where(other => other != node));

    private void Say(params string[] lines) => Array.ForEach(lines, _tale.Say);

    private void Repair() => Say("the faults of the database end", "everything is repaired", Restored);

    private void Storm()
    {
        for (var faults = 3 + _random.Below(20); faults > 0; faults--)
        {
            var (fault, end) = _isCoordinated && _random.OneIn(10) ? Unplugged : DrawFault();
            if (_hasSickHosts && _random.OneIn(4))
                (fault, end) = (_random.Pick(Sicknesses), "the faults of the database end");
            var node = _random.Pick(_nodes);
            var hitsPrimary = _random.OneIn(3);
            foreach (var part in fault.Split("; "))
                Say(hitsPrimary ? "where the primary is: " + part : part.Replace("NODE", node, StringComparison.Ordinal));
            var lasts = _random.Below(20_000);
            foreach (var line in _nodes.Select(one => end?.Replace("NODE", one, StringComparison.Ordinal)).OfType<string>().Distinct())
                _tale.Later(lasts, line);
            _tale.Wait(_random.Below(_random.Pick([500, 5_000, 20_000])));
        }

        _tale.End();
    }

    private (string Fault, string? End) DrawFault() => _random.Below(_commitsAlone ? 33 : _isCoordinated ? 23 : 18) switch
    {
        < 3 => ("power off NODE", "power on NODE"),
        3 => ($"power off {All}", "power on NODE"),
        4 => ("the database crashes on NODE", null),
        5 => ("the database disk of NODE fills up", "the faults of the database end"),
        6 => ("the database of NODE cannot replicate", "the faults of the database end"),
        7 => ($"the database of NODE needs {1 + _random.Below(15)} s to start", "the faults of the database end"),
        8 => ($"the next {_random.Pick(["promote", "promote", "demote", "start", "stop", "notify", "monitor"])} hangs on NODE", null),
        9 => ($"cut NODE from {string.Join(", ", _nodes.Where(_ => !_random.OneIn(4)).DefaultIfEmpty(_nodes[0]))}", "heal the network"),
        10 => ("kill the agent on NODE", "start the agent on NODE"),
        11 => ("stop the agent on NODE", "start the agent on NODE"),
        12 => ("freeze the agent on NODE", "thaw the agent on NODE"),
        13 => ("restart the agent on NODE within 200 ms", null),
        14 => ("standby NODE", "online NODE"),
        15 => ("move database to NODE", "forget the move of database"),
        18 => ("a setting is mistyped on NODE", "the faults of the database end"),
        19 => ("a limit is too low on NODE", "the faults of the database end"),
        20 => ("a promotion ends the server on NODE", "the faults of the database end"),
        21 => ("no connection is free on NODE", "the faults of the database end"),
        22 => ("the archiver of NODE hangs", "the faults of the database end"),
        23 or 24 => ("the database of NODE cannot replicate", "the database of NODE replicates again"),
        25 or 26 => ($"the database of NODE lags by {_random.Pick([1, 2, 1_000])} rows", "the database of NODE lags by 0 rows"),
        27 => ($"the checkpointer of NODE is busy for {1 + _random.Below(8)} s", null),
        28 => ("as soon as NODE clears its setting: power off NODE", null),
        29 => ("as soon as NODE restores its setting: the database crashes on NODE", null),
        30 or 31 => ("as soon as NODE ends the mark: power off NODE", null),
        32 => (string.Join("; ", _nodes.Select(node => $"cut {node} from {Others(node)}")), "heal the network"),
        _ => ("an operator follows the remedies", null),
    };

    private void FailOnce()
    {
        if (_isCoordinated && _random.OneIn(5) && _random.Pick(_nodes) is var restored)
        {
            Say($"take a snapshot of the database on {restored}");
            _tale.Wait(_random.Below(20_000));
            Say($"power off {All}", $"restore the database on {restored}");
            return;
        }

        var (fault, seconds) = _random.Below(_isCoordinated ? 5 : 2) switch
        {
            0 => ("power off NODE", 15),
            1 or 2 => ("the database crashes on NODE", 30),
            3 => ("the database disk of NODE fills up", 30),
            _ => (Unplugged.Fault, 15),
        };
        if (_isCoordinated && _random.OneIn(2))
            Say($"where the primary is: the database of NODE needs {1 + _random.Below(20)} s to start");
        Say("where the primary is: " + fault, $"expect a row is acknowledged within {seconds} s");
    }
}
