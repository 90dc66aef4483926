namespace ClusterPortal.Agent.Simulation.Histories;

/// <summary>What befalls machines and their agents.</summary>
internal sealed partial class Storm
{
    private void PowerLoss()
    {
        var node = Anyone;
        _tale.Say($"power off {node}");
        _tale.Later(UpTo(80), $"power on {node}");
    }

    /// <summary>Some nodes return late, and at times one has a battery and hangs instead. The others get the time to take over.</summary>
    private void SitePowerLoss()
    {
        var spared = _cluster.HasWatchdogs && _cluster.Exclusive && !_cluster.Fast && _random.OneIn(2) ? Anyone : null;
        var away = (_cluster.LongestDeadtime * 2) + 6_000;
        foreach (var node in _cluster.Nodes)
        {
            _tale.Say(node == spared ? $"freeze the agent on {node}" : $"power off {node}");
            _tale.Later(node == spared || _random.OneIn(4) ? away : UpTo(20),
                node == spared ? $"thaw the agent on {node}" : $"power on {node}");
        }

        if (_random.OneIn(2))
            _tale.Wait(away);
    }

    /// <summary>A node reboots with another timeout or none, or its agent restarts with another.</summary>
    private void ChangeWatchdog()
    {
        var (node, timeout) = (Anyone, _random.Pick(["1 s", "2 s", "20 s"]));
        if (!_cluster.Fast && _random.OneIn(3))
        {
            _tale.Say($"restart the agent on {node} with a watchdog of {timeout}");
            return;
        }

        _tale.Say(_random.OneIn(2) ? $"{node} boots without a watchdog" : $"{node} boots with a watchdog of {timeout}");
        _tale.Say($"power off {node}");
        _tale.Later(UpTo(20), $"power on {node}");
    }

    private void LoseDisk()
    {
        var (node, boots) = (Anyone, _cluster.Fast || _cluster.HasServices || _random.OneIn(2));
        _tale.Say(boots ? $"power off {node}" : $"kill the agent on {node}");
        _tale.Say(_random.Pick([$"lose the disk of {node}", $"reinstall {node}", $"replace {node} by a machine from another cluster"]));
        _tale.Later(UpTo(boots ? 80 : 10), boots ? $"power on {node}" : $"start the agent on {node}");
    }

    private void RestoreDisk()
    {
        var (node, at) = (Anyone, UpTo(100));
        if (!_random.OneIn(3)) // otherwise an earlier backup
            _tale.Say($"back up the disk of {node}");
        _tale.Later(at, $"power off {node}");
        _tale.Later(at, $"restore the disk of {node}, and forget an outdated state");
        _tale.Later(at + UpTo(20), $"power on {node}");
    }

    private void Kill()
    {
        var node = Anyone;
        _tale.Say($"kill the agent on {node}");
        _tale.Later(UpTo(_random.OneIn(2) ? 1 : 30), $"start the agent on {node}");
    }

    /// <summary>As systemd does it: who takes too long to end is killed.</summary>
    private void StopAgent()
    {
        var (node, until) = (Anyone, UpTo(60));
        _tale.Say($"stop the agent on {node}");
        _tale.Later(until, $"kill the agent on {node}");
        _tale.Later(until, $"start the agent on {node}");
    }

    /// <summary>At times the new process is so slow that the lease ends on the way.</summary>
    private void Replace()
    {
        var node = Anyone;
        _tale.Say($"a restart of the agent on {node} is planned");
        _tale.Later(UpTo(5), $"restart the agent on {node} within {UpTo(_random.OneIn(4) ? 30 : 1)} ms");
    }

    private void Freeze()
    {
        var node = Anyone;
        _tale.Say($"freeze the agent on {node}");
        var duration = UpTo(_random.OneIn(3) ? 100 : 20);
        if (duration % 7 == 0) // a draw of its own would change the history of every known seed
            _tale.Say($"an interface lacks the tc filters on {node}");
        _tale.Later(duration, $"thaw the agent on {node}");
    }

    /// <summary>At the worst moment: a VIP is about to be added, opened or renewed. At times it freezes again right after.</summary>
    private void FreezeInCall()
    {
        var (node, until) = (Anyone, UpTo(_random.OneIn(3) ? 100 : 20));
        _tale.Say($"freeze the agent on {node} in its next kernel call");
        _tale.Later(until, $"thaw the agent on {node}");
        if (!_random.OneIn(2))
            return;
        _tale.Later(until, $"freeze the agent on {node} in its next kernel call");
        _tale.Later(until + UpTo(20), $"thaw the agent on {node}");
    }

    /// <summary>Disks and programs.</summary>
    private void Slowness()
    {
        long[] takes = [_random.OneIn(2) ? 5 : _cluster.Deadtime * 2, _random.OneIn(2) ? 5 : _cluster.Deadtime * 2, _random.OneIn(2) ? 3 : _cluster.Deadtime];
        _tale.Say($"a start takes up to {takes[0]} ms, a stop up to {takes[1]} ms, a write up to {takes[2]} ms");
        _tale.Say($"{(_random.OneIn(2) ? 0 : 33)} % of all starts fail");
    }

    /// <summary>Something cannot be stopped there for a while.</summary>
    private void StopTrouble()
    {
        var (node, resource) = (Anyone, Last(AnyGroup.Resources));
        _tale.Say($"{resource} cannot stop on {node}");
        _tale.Later(UpTo(80), $"{resource} can stop on {node}");
    }

    /// <summary>The start of an OCF agent exits with 0 for a while, and nothing runs.</summary>
    private void EmptyStart()
    {
        var (node, (group, resources)) = (Anyone, AnyGroup);
        if (resources.Split(", ").FirstOrDefault(resource => resource.StartsWith("ocf ", StringComparison.Ordinal)) is not { } app)
            return;
        _tale.Say($"{Last(app)} starts without running on {node}");
        _tale.Later(UpTo(200), $"{Last(app)} runs when it starts on {node}");
        if (!_random.OneIn(3))
            _tale.Say($"move {group} to {node}");
    }

    private void FenceTrouble()
    {
        var node = Anyone;
        var duration = UpTo(80);
        _tale.Say($"{node} cannot be fenced");
        _tale.Later(duration, $"{node} can be fenced");

        // A draw of its own would change the history of every known seed.
        var cutOff = List(_cluster.Nodes.Where((_, i) => (duration >> i) % 2 == 0));
        if (cutOff.Length == 0)
            return;
        _tale.Say($"no fence device answers {cutOff}");
        _tale.Later(duration * 2, $"the fence devices answer {cutOff}");
    }

    private void Fail() => _tale.Say($"{Last(AnyGroup.Resources)} fails where it runs");

    /// <summary>The name of the last resource of a group.</summary>
    private static string Last(string resources) => resources.Split(", ")[^1].Split(' ')[^1];
}
