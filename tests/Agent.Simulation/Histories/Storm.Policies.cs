namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>Groups that are unmanaged or partly disabled for a while, and promotable copies whose data gets better or worse.</summary>
internal sealed partial class Storm
{
    private bool _policies;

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

    private void DiskFails() => _tale.Say(_random.OneIn(2) ? $"disk fails on {Anyone}" : "restart disks");
}
