namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>Bad edits of a group. Each is rolled back sooner or later, while the other faults go on.</summary>
internal sealed partial class Storm
{
    private const string ExtraAddress = "192.0.2.249";

    private bool _editing;

    /// <summary>The new resources fail to start on some nodes, slowly or at once, and may fail to stop too.</summary>
    private void AppendBroken()
    {
        var group = AnyGroup.Name;
        var bad = _cluster.HasServices && _random.OneIn(2) ? $"service {group}-extra" : ExtraAddress;
        foreach (var node in _cluster.Nodes.Where(_ => !_random.OneIn(4)))
        {
            _tale.Say($"{Last(bad)} cannot start on {node}");
            _tale.Later(UpTo(200), $"{Last(bad)} can start on {node}");
        }

        if (bad != ExtraAddress)
            _tale.Say($"a start of {Last(bad)} takes {UpTo(_random.OneIn(2) ? 0 : 20)} ms");
        if (bad != ExtraAddress && _random.OneIn(3))
            RefuseStop(Last(bad));
        var added = _random.Pick([bad, bad, $"192.0.2.248, {bad}", $"{bad}, 192.0.2.248"]);
        EditAndRollBack(group, resources => $"{resources}, {added}");
    }

    private void RemoveLast()
    {
        var (group, resources) = AnyGroup;
        var parts = resources.Split(", ");
        if (parts.Length < 2)
            return;
        if (_cluster.HasServices && _random.OneIn(2))
            RefuseStop(Last(resources));
        EditAndRollBack(group, _ => string.Join(", ", parts[..(1 + _random.Below(parts.Length - 1))]));
    }

    private void EditUnmanaged()
    {
        var group = AnyGroup.Name;
        _policies = true;
        Publish($"{group} is unmanaged");
        EditAndRollBack(group, resources => _random.OneIn(2) || !resources.Contains(", ", StringComparison.Ordinal)
            ? $"{ExtraAddress}, {resources}"
            : $"{ExtraAddress}, {resources.Split(", ", 2)[1]}", meanwhile: RestartAgents);
    }

    /// <summary>The story does not know the owner, so it takes each node with even odds.</summary>
    private void RestartAgents()
    {
        foreach (var node in _cluster.Nodes.Where(_ => _cluster.HasServices && _random.OneIn(2)))
        {
            _tale.Say(_random.OneIn(3) ? $"restart the agent on {node}" : $"kill the agent on {node}");
            _tale.Say($"start the agent on {node}");
        }
    }

    private void RefuseStop(string resource)
    {
        foreach (var node in _cluster.Nodes)
        {
            _tale.Say($"{resource} cannot stop on {node}");
            _tale.Later(UpTo(80), $"{resource} can stop on {node}");
        }
    }

    private void EditAndRollBack(string group, Func<string, string> edit, Action? meanwhile = null)
    {
        // One at a time, because they share their spare addresses.
        if (_editing)
            return;
        _editing = true;
        Publish($"group {group} of {edit(_cluster.Groups.Find(g => g.Name == group).Resources)}");
        _tale.Wait(UpTo(_random.OneIn(2) ? 10 : 100));
        meanwhile?.Invoke();
        if (_random.OneIn(2)) // not those that name a last resource, which the edit may have removed
            _random.Pick(_kinds.FindAll(kind => kind != (Action)DisableResource && kind != (Action)Fail))();
        _tale.Wait(UpTo(20));
        Publish(string.Join("; ", _cluster.Groups.Select(g => $"group {g.Name} of {g.Resources}")));
        _editing = false;
    }
}
