using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>Keeps a copy stopped for as long as its files could not follow a primary.</summary>
internal sealed class CopyHold(string node)
{
    private Finding? _finding;

    /// <value>Says whether the program that is rebuilding the copy still runs. Null: there is none.</value>
    public Func<bool>? Rebuilder { get; set; }

    /// <value>Null: the copy may run.</value>
    public Sentence? Reason => Rebuilder is not null ? $"it is being rebuilt" : _finding?.Reason;

    public bool NeedsRebuild => Rebuilder is not null || _finding is { IsDiskFull: false };

    /// <value>The reading that shows the fault.</value>
    public CopyReading? Reading => _finding?.Reading;

    public void Release() => (_finding, Rebuilder) = (null, null);

    /// <summary>Before a start.</summary>
    /// <param name="reading">Null: only the files are looked at.</param>
    public Sentence? Examine(DataFiles files, CopyComparison copies, CopyReading? reading)
    {
        _finding = files.Stamp is null ? new($"{files.Folder} holds no database", Stamp: null)
            : files.FullFolder is { } full ? new($"the disk of {full} is full", files.Stamp) { IsDiskFull = true }
            : Judge(files, copies, reading);
        return Reason;
    }

    /// <summary>A hold ends with its cause, or when somebody replaces the data.</summary>
    /// <param name="reading">Null: the server does not run.</param>
    public void Review(DataFiles files, CopyComparison copies, CopyReading? reading)
    {
        if (Rebuilder?.Invoke() == false)
            Rebuilder = null;
        if (reading is not null)
            _finding = Judge(files, copies, reading);
        else if (_finding is { } found && files.Stamp is { } stamp)
            Examine(files, copies, stamp == found.Stamp ? found.Reading : null);
    }

    private Finding? Judge(DataFiles files, CopyComparison copies, CopyReading? reading) =>
        reading is null || copies.FaultOf(node, reading) is not { } fault ? null : new(fault switch
        {
            CopyFault.OtherDatabase => $"it is not a copy of the database on {copies.Record!.Node}",
            CopyFault.Diverged => $"it has diverged from the history of {copies.Record!.Node}",
            _ => $"it needs WAL that {copies.Record!.Node} has already removed",
        }, files.Stamp, reading);

    private sealed record Finding(Sentence Reason, long? Stamp, CopyReading? Reading = null)
    {
        public bool IsDiskFull { get; init; }
    }
}
