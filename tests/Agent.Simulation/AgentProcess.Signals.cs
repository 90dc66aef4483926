using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Signals;

namespace ClusterPortal.Agent.Simulation;

/// <summary>The facts from which downtime is computed, sampled as in the agent's loop.</summary>
public sealed partial class AgentProcess
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(100);

    private (SignalLog Log, HoldWatch Holds, LostHolders Lost)? _signals;
    private long _storedChanges;

    /// <summary>The simulator spreads the effects of one of the agent's turns over several moments.</summary>
    private Instant _turnBegan;

    private void StartSignals()
    {
        if (!_cluster.TellsFacts)
            return;
        var log = new SignalLog(_machine.Name, "boot", this);
        foreach (var (key, value) in _machine.StoredSignals.Values)
            log.Restore(key, value, _machine.Clock.At(_machine.StoredSignals.At));
        _signals = (log, new(log, _groups, _stops, _addresses), new(log));
        _signals.Value.Holds.Follow(_machine.Topology);
        _cluster.Scheduler.After(ReportInterval, () => Guarded(ReportSignals));
    }

    private void BeginTurn()
    {
        if (_signals is not null && _effects.Count == 0)
            _turnBegan = _machine.Now;
    }

    private void SampleSignals(object? input)
    {
        if (_signals is not var (_, holds, _) || !Alive || Paused)
            return;
        if (input is RevisionStored revision)
            holds.Follow(revision.Topology);
        if (input is GroupFailure failure)
            holds.Failed(failure);
        if (_effects.Count == 0)
            holds.Look(_turnBegan);
    }

    private void ReportSignals()
    {
        var (log, _, lost) = _signals!.Value;
        lost.Follow(Core.Report(_machine.Now), _machine.Topology, _machine.Now);
        var now = _cluster.Scheduler.Now;
        if (log.Changes != _storedChanges || now - _machine.StoredSignals.At > TimeSpan.TicksPerMinute)
            _machine.StoredSignals = (log.Values, now);
        _storedChanges = log.Changes;
        _cluster.Scheduler.After(ReportInterval, () => Guarded(ReportSignals));
    }
}
