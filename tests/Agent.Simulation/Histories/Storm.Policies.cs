namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>Groups that are unmanaged or partly disabled for a while, and promotable copies whose data gets better or worse.</summary>
internal sealed partial class Storm
{
    private bool _policies;

    private Action[] DataFaults => [ChangeCopy, ChangeCopy, ChangeCurrentCopy, AllLosePower];

    private string AnyCopy => _random.Pick(_cluster.Nodes[.._cluster.Copies].Where(node => node != _cluster.Witness).ToList());

    private void Unmanage()
    {
        _policies = true;
        Publish($"{AnyGroup.Name} is {_random.Pick(["unmanaged", "managed"])}");
    }

    private void DisableResource()
    {
        _policies = true;
        Publish($"resource {Last(AnyGroup.Resources)} is {_random.Pick(["disabled", "enabled"])}");
    }

    private void EndPolicies()
    {
        if (_policies)
            Publish(string.Join("; ", _cluster.Groups.Select(g => $"{g.Name} is managed; group {g.Name} of {g.Resources}")));
        _policies = false;
    }

    private void Score() =>
        _tale.Say(_random.OneIn(3) ? $"disk has no score on {Anyone}" : $"disk scores {_random.Pick([10, 1_000, 10_000])} on {Anyone}");

    private void CutReplication()
    {
        var node = _cluster.Nodes[_random.Below(_cluster.Copies)];
        _tale.Say($"cut the replication link of {node}");
        _tale.Later(UpTo(200), $"repair the replication link of {node}");
    }

    /// <summary>While the node runs, is in standby or is off. A new machine has neither the copy nor the agent's state.</summary>
    private void ChangeCopy() => ChangeCopy(AnyCopy);

    private void ChangeCopy(string node)
    {
        var (leaves, returns) = _random.Pick([("", ""), ("standby", "online"), ("power off", "power on")]);
        if (leaves.Length > 0)
            _tale.Say($"{leaves} {node}");
        _tale.Wait(UpTo(20));
        _tale.Say(_random.Pick([
            $"replace the DRBD disk of {node}", $"invalidate the copy on {node}", $"discard the copy on {node} after a split-brain",
            $"restore the snapshot of the copy on {node}", $"put the former DRBD disk of {node} back"]));
        if (leaves == "power off" && _random.OneIn(2))
            _tale.Say($"reinstall {node}");
        if (returns.Length > 0)
            _tale.Later(UpTo(30), $"{returns} {node}");
    }

    /// <summary>If the node is the primary, it has the only current copy by then.</summary>
    private void ChangeCurrentCopy()
    {
        var node = AnyCopy;
        _tale.Say($"take a snapshot of the copy on {node}");
        _tale.Say($"cut the replication link of {node}");
        _tale.Wait(3_000 + UpTo(20));
        ChangeCopy(node);
        _tale.Later(UpTo(60), $"repair the replication link of {node}");
    }

    private void AllLosePower()
    {
        _tale.Say($"power off {string.Join(", ", _cluster.Nodes)}");
        if (_random.OneIn(2))
            _tale.Say($"restore the snapshot of the copy on {AnyCopy}");
        foreach (var node in _cluster.Nodes)
            _tale.Later(UpTo(40), $"power on {node}");
    }

    private void DiskFails() => _tale.Say(_random.OneIn(2) ? $"disk fails on {Anyone}" : "restart disks");
}
