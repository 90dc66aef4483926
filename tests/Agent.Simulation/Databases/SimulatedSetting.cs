using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Simulation.Databases;

/// <summary>synchronous_standby_names. Sessions show a change at once, but obey it only when the checkpointer has seen it.</summary>
internal sealed class SimulatedSetting(Machine machine)
{
    private bool _wasBinding = true;
    private Instant _appliedAt = Instant.Past;

    public bool IsOn { get; private set; } = true;

    /// <value>For how long the checkpointer is busy after a change.</value>
    public TimeSpan Delay { get; set; }

    public bool IsApplied => machine.Now >= _appliedAt;

    public bool IsBinding => IsApplied ? IsOn : _wasBinding;

    public void Change(bool isOn)
    {
        _wasBinding = IsBinding;
        IsOn = isOn;
        _appliedAt = machine.Now + Delay;
    }

    /// <summary>At the server's start.</summary>
    public void Load() => _appliedAt = Instant.Past;
}
