namespace ClusterPortal.Agent.Host.State;

/// <summary>Any part raises it when something has changed that decides whether this node may run a group.</summary>
internal sealed class ConditionSignal
{
    private volatile Action? _now;
    private volatile Action? _soon;

    public void Listen(Action now, Action soon) => (_now, _soon) = (now, soon);

    /// <summary>The core has the result when this returns.</summary>
    public void Raise() => _now?.Invoke();

    /// <summary>For a thread that must not wait.</summary>
    public void RaiseSoon() => _soon?.Invoke();
}
