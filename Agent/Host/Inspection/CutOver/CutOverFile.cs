using ClusterPortal.Agent.Host.Platform.Storage;
using ClusterPortal.Agent.Host.State;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>Keeps the <see cref="CutOverRecord"/>. Readable from any thread.</summary>
internal sealed class CutOverFile(StateDirectory state)
{
    private readonly string _path = Path.Combine(state.Path, "cut-over.json");
    private readonly Lock _lock = new();
    private volatile CutOverRecord? _record;

    /// <value>Null: this node has never observed.</value>
    public CutOverRecord? Record => _record;

    /// <summary>A damaged file counts as observing unless the node has been online: changing nothing is the safe guess.</summary>
    public CutOverFile Load()
    {
        var reading = AtomicFile.ReadJson(_path, CutOverJson.Default.CutOverRecord);
        _record = reading.Damage is null
            ? reading.Value
            : new CutOverRecord { Observing = !state.HasBeenOnline() || Predecessor.Find().Count > 0, HadPredecessor = true };
        return this;
    }

    /// <summary>Takes effect only when it is on disk.</summary>
    /// <exception cref="IOException">The disk refuses.</exception>
    public void Change(Func<CutOverRecord, CutOverRecord> change)
    {
        lock (_lock)
        {
            var changed = change(_record ?? new CutOverRecord());
            if (changed != _record)
                AtomicFile.WriteJson(_path, changed, CutOverJson.Default.CutOverRecord);
            _record = changed;
        }
    }

    /// <summary>For changes that must hold in this process even if the disk refuses them.</summary>
    public void Insist(Func<CutOverRecord, CutOverRecord> change)
    {
        try
        {
            Change(change);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _record = change(_record ?? new CutOverRecord());
        }
    }
}
