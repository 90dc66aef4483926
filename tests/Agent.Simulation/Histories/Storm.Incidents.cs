namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>Faults that begin in a settled cluster, and last until it has settled again.</summary>
internal sealed partial class Storm
{
    /// <summary>For a boot, a view and an agreement on the voters.</summary>
    private int Settles => _cluster.Initdead + (_cluster.LongestDeadtime * 2);

    /// <summary>Nodes die, and nobody helps. Often the portal has stopped in the middle of a rollout that changes the ranks.</summary>
    public void FailOverUnrepaired()
    {
        var nodes = _cluster.Nodes.Where(node => node != _cluster.Removed).ToList();
        if (!_random.OneIn(3))
        {
            _tale.Say($"publish: {string.Join("; ", nodes.Select(_cluster.DrawPriority))}");
            Then(0, [.. nodes.Where(_ => _random.OneIn(2)).Select(node => $"the revision reaches {node}")]);
            if (_random.OneIn(3) && _random.Pick(nodes) is var rebooted) // it then knows no other revision than its own
            {
                Then(UpTo(20), $"power off {rebooted}", $"power on {rebooted}");
                _tale.Wait(Settles + 10_000);
            }
        }

        Then(UpTo(20), "fenced machines stay off", $"power off {_random.Pick(nodes)}");
        if (_random.OneIn(3) && _cluster.Copies == 0) // the second one might have the only current copy
            Then(UpTo(20), $"power off {_random.Pick(nodes)}");
        var proof = _cluster.HasWatchdogs ? 25_000 : _cluster.HasServices || _cluster.AllFenced ? 10_000 : 0;
        Then(Settles + proof + (_cluster.Keepalive * 20), "expect everything runs where it can", "fenced machines boot again after 1 s");
    }

    /// <summary>
    /// A minority misses some writes. It then meets the one node that could tell it of them, but that has been restored or reinstalled.
    /// </summary>
    public void ReturnWithOtherState()
    {
        BringBack();
        _cluster.Voteless.Clear();
        var votes = string.Join("; ", _cluster.Nodes.Select(node => $"{node} has 1 votes"));
        Then(0, $"revise: without quorum stop; {votes}", "everything is repaired");
        _tale.WaitForAll();
        var nodes = _cluster.Nodes.OrderBy(node => node == _cluster.Witness ? 0 : _random.Next()).ToArray();
        var half = (nodes.Length - 1) / 2;
        var (behind, node, current) = (string.Join(", ", nodes[..half]), nodes[half], nodes[(half + 1)..]);
        if (_random.OneIn(3)) // a backup of any age, while all others are there
            Then(Settles * 2, $"power off {node}", $"restore the disk of {node}", $"power on {node}");
        Then(Settles, "everything is repaired");
        Then(Settles, "fenced machines stay off", $"back up the disk of {node}", "expect attributes can be written");
        Then(2_000, $"power off {behind}");
        for (var reboots = _random.Below(3); reboots > 0; reboots--) // each raises the terms
            Then(_cluster.Deadtime * 3, $"power off {node}", $"power on {node}");
        Then(Settles, $"power off {node}, {string.Join(", ", current)}");
        Then(0, _random.OneIn(2) ? $"reinstall {node}" : $"restore the disk of {node}", $"power on {behind}, {node}");
        if (!_random.OneIn(3))
            RemoveAndAddAgain(current, remaining: $"{behind}, {node}");
        Then(Settles, "fenced machines boot again after 1 s");
    }

    private void RemoveAndAddAgain(string[] absent, string remaining)
    {
        Then(UpTo(40), $"revise: {string.Join("; ", absent.Select(node => $"remove {node}"))}");
        if (_random.OneIn(2))
            Then(Settles, $"give up the absent voters on {remaining}");
        var added = absent.Select(node => node == _cluster.Voter ? $"add {node}; {node} only votes" : $"add {node}");
        Then(Settles * 2, $"revise: {string.Join("; ", added)}");
    }
}
