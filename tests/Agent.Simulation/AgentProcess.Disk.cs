using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Simulation;

/// <summary>The writes of the core's state.</summary>
public sealed partial class AgentProcess
{
    private long _diskFreeAt;
    private StatePersisted? _refused;

    /// <summary>One write after the other.</summary>
    private void Persist(PersistState persist)
    {
        var takes = _cluster.HostRandom.Between(TimeSpan.FromMicroseconds(50), _cluster.Speed.DiskMax);
        _diskFreeAt = Math.Max(_diskFreeAt, _cluster.Scheduler.Now) + takes.Ticks;
        _cluster.Scheduler.At(_diskFreeAt, () => Work(() => Store(persist.State)));
    }

    /// <summary>While the disk refuses, the newest state is tried again.</summary>
    private void Store(StatePersisted state)
    {
        var refused = _refused;
        _refused = _machine.DiskFails ? state : null;
        if (!_machine.DiskFails)
        {
            _machine.Write(state);
            Work(() => Enqueue(state));
        }
        else if (refused is null)
        {
            RetryWrite();
        }
    }

    private void RetryWrite() => _cluster.Scheduler.After(TimeSpan.FromSeconds(2), () => Guarded(() =>
    {
        if (_refused is { } state)
            Store(state);
        Enqueue(new DiskChanged(Fails: _refused is not null));
        if (_refused is not null)
            RetryWrite();
    }));
}
