using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>What people do: commands, and new revisions in the midst of everything.</summary>
internal sealed partial class Storm
{
    private const string Primary = "primary disk-primary, ";

    private readonly HashSet<string> _standby = [];

    private string? _maintained;

    private void Standby()
    {
        var node = Anyone;
        _tale.Say($"{(_standby.Add(node) ? "standby" : "online")} {node}");
        if (_random.OneIn(2))
            _standby.Remove(node);
    }

    private void Move()
    {
        var group = AnyGroup.Name;
        _tale.Say(_random.OneIn(4) ? $"forget the move of {group}" : $"move {group} to {Anyone}");
    }

    private void MovePool() => _tale.Say(_random.OneIn(4) ? "forget the move of pool" : $"move pool to {Anyone}");

    private void Restart() => _tale.Say($"restart {AnyGroup.Name}");

    private void FenceByHand() => _tale.Say($"fence {Anyone}");

    private void Ping()
    {
        var node = Anyone;
        if (_cluster.Policy != QuorumPolicy.Ping || _random.OneIn(3))
        {
            _tale.Say($"{node} reaches {_random.Below(3) - 1} ping groups");
            return;
        }

        _tale.Say($"{node} loses the gateway");
        _tale.Later(UpTo(60), $"{node} reaches 0 ping groups");
    }

    /// <summary>Each node hears of it at its own time, and may miss one that others hold.</summary>
    private void Publish(string declarations)
    {
        _tale.Say($"publish: {declarations}");
        foreach (var node in _cluster.Nodes)
            _tale.Later(UpTo(40), $"the revision reaches {node}");
    }

    /// <summary>Worse than the portal does it: no step waits for those who are late with the one before.</summary>
    private void RotateKey()
    {
        var at = 0L;
        foreach (var step in (string[])["adds a key", "has the new key used", "retires the old keys"])
        {
            _tale.Later(at, $"the portal {step}");
            foreach (var node in _cluster.Nodes)
                _tale.Later(at + UpTo(_random.OneIn(8) ? 60 : 5), $"the keys reach {node}");
            at += UpTo(20);
        }
    }

    private void Revise()
    {
        var changes = new List<string> { _cluster.DrawFailback() };
        if (_random.OneIn(2))
            changes.AddRange(_cluster.DrawTiming());
        if (_random.OneIn(2))
            changes.Add(_cluster.DrawPriority(_random.Pick(_cluster.Nodes.Where(node => node != _cluster.Removed).ToList())));
        Publish(string.Join("; ", changes));
    }

    /// <summary>One name, another address: what runs under the older revision must not be taken for what the newer one means.</summary>
    private void SwapResources()
    {
        var (groups, turn) = (_cluster.Groups, _random.Below(_cluster.Groups.Count));
        var turned = groups.Select((group, i) => (group.Name, groups[(i + turn) % groups.Count].Resources)).ToList();
        if (_cluster.HasPrimary)
        {
            turned = [.. turned.Select((group, i) =>
                (group.Name, (i == 0 ? Primary : "") + group.Resources.Replace(Primary, "", StringComparison.Ordinal)))];
        }

        groups.Clear();
        groups.AddRange(turned);
        Publish(string.Join("; ", groups.Select(group => $"group {group.Name} of {group.Resources}")));
    }

    /// <summary>One more address goes to the end of a running group, out of the group that had it until now.</summary>
    private void Append()
    {
        const string spare = ", 192.0.2.250";
        var (groups, to) = (_cluster.Groups, _random.Below(_cluster.Groups.Count));
        for (var i = 0; i < groups.Count; i++)
            groups[i] = (groups[i].Name, groups[i].Resources.Replace(spare, "", StringComparison.Ordinal) + (i == to ? spare : ""));
        Publish(string.Join("; ", groups.Select(group => $"group {group.Name} of {group.Resources}")));
    }

    private void Condition()
    {
        var (group, node) = (AnyGroup.Name, Anyone);
        _tale.Say(_random.Below(5) switch
        {
            0 => $"the condition of {group} is pending on {node}",
            1 => $"the interface of {group} is missing on {node}",
            2 => $"the conditions of {group} add {_random.Below(400) - 200} on {node}",
            _ => $"the condition of {group} fails on {node}",
        });
        _tale.Later(UpTo(60), $"the condition of {group} passes on {node}");
    }

    /// <summary>One address, another name. Not where rules name the group, or where something may be left blocked under the old name.</summary>
    private void Rename()
    {
        var at = _random.Below(_cluster.Groups.Count);
        var (name, resources) = _cluster.Groups[at];
        var other = name.EndsWith('b') ? name[..^1] : name + "b";
        _cluster.Groups[at] = (other, resources);
        Publish($"no group {name}; group {other} of {resources}; {other} prefers {Anyone} 10");
    }

    /// <summary>Somebody works on a node, and is done when the storm is over.</summary>
    private void Maintain()
    {
        if (_maintained is null && Anyone is var node && node != _cluster.Removed)
            Publish($"{_maintained = node} is in maintenance");
        else
            EndMaintenance();
    }

    public void EndMaintenance()
    {
        if (_maintained is { } node && node != _cluster.Removed)
            Publish($"{node} is out of maintenance");
        _maintained = null;
        EndPolicies();
    }

    private void ChangeVotes()
    {
        if (_cluster.Policy == QuorumPolicy.TwoNode)
            return;
        var nodes = _cluster.Nodes.Where(node => node != _cluster.Removed).ToList();
        var kept = _random.Below(nodes.Count);
        var votes = nodes.Select((node, i) =>
            (node, i == kept || node == _cluster.Witness || _random.OneIn(2) ? 1 : _random.Below(4))).ToList();
        _cluster.Voteless.Clear();
        _cluster.Voteless.UnionWith(votes.Where(v => v.Item2 == 0).Select(v => v.node));
        Publish(string.Join("; ", votes.Select(v => $"{v.node} has {v.Item2} votes")));
    }

    /// <summary>False: nobody was removed.</summary>
    public bool BringBack()
    {
        if (_cluster.Removed is not { } back)
            return false;
        _cluster.Removed = null;
        _cluster.Voteless.Remove(back);
        Publish($"add {back}" + (back == _cluster.Voter ? $"; {back} only votes" : ""));
        return true;
    }

    /// <summary>A node less, or the one that was gone again. Where there are services, who removes a machine has switched it off.</summary>
    private void ChangeNodes()
    {
        if (BringBack())
            return;
        var gone = Anyone;
        if (_cluster.Nodes.All(node => node == gone || _cluster.Voteless.Contains(node)) || gone == _cluster.Witness || _cluster.IsPair)
            return;
        _cluster.Removed = gone;
        Publish($"remove {gone}");
        if (_cluster.HasServices || _cluster.NoQuorum != NoQuorumPolicy.Stop)
            _tale.Say($"retire {gone}");
    }

    /// <summary>To a rule by which no two halves run.</summary>
    private void ChangePolicy()
    {
        if (!_cluster.AllFenced || !_cluster.Exclusive)
            return;
        Publish($"without quorum {_random.Pick(["stop", "freeze"])}");
    }
}
