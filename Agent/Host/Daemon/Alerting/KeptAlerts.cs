using ClusterPortal.Agent.Host.State;

namespace ClusterPortal.Agent.Host.Daemon.Alerting;

/// <summary>This node's copy of the alert record. A disk that hangs holds up no alert. Safe from any thread.</summary>
internal sealed class KeptAlerts(StatePart state)
{
    private readonly Lock _lock = new();
    private volatile AlertRecord _record = state.Host.State.ReadAlertRecord();
    private int _isStoring;

    public AlertRecord Record => _record;

    /// <param name="change">Returns its argument if nothing changes.</param>
    public void Edit(Func<AlertRecord, AlertRecord> change) =>
        Replace(record => change(record) is var changed && !ReferenceEquals(changed, record) ? changed.AsNextEdition() : record);

    public void Merge(AlertRecord? other) => Replace(record => record.MergedWith(other));

    private void Replace(Func<AlertRecord, AlertRecord> change)
    {
        lock (_lock)
        {
            var changed = change(_record);
            if (ReferenceEquals(changed, _record))
                return;
            _record = changed;
        }

        if (Interlocked.Exchange(ref _isStoring, 1) == 0)
            state.Disk.Post(Store);
    }

    private void Store()
    {
        Volatile.Write(ref _isStoring, 0);
        try
        {
            state.Host.State.WriteAlertRecord(_record);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The other members have the record too.
        }
    }
}
