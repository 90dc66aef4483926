using System.Globalization;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Host.Resources.Databases;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Resources.Coordinated;

/// <summary>Keeps a PostgreSQL copy stopped for as long as it could not follow a primary. Readable from any thread.</summary>
internal sealed class CopyHold(string node)
{
    private volatile Finding? _finding;
    private volatile int _rebuilder;

    /// <value>Null: the copy may run.</value>
    public Sentence? Reason => _rebuilder > 0 ? $"it is being rebuilt" : _finding?.Reason;

    public bool NeedsRebuild => _rebuilder > 0 || _finding is { IsDiskFull: false };

    /// <value>The reading that shows the fault.</value>
    public CopyReading? Reading => _finding?.Reading;

    /// <summary>Until that process ends. False: another one is rebuilding the copy.</summary>
    public bool TryReserve(int process) =>
        Interlocked.CompareExchange(ref _rebuilder, process, 0) is var was && (was == 0 || was == process);

    public void Release() => (_finding, _rebuilder) = (null, 0);

    /// <summary>Before a start.</summary>
    /// <param name="reading">Null: only the files are looked at.</param>
    public Sentence? Examine(PostgresFiles files, CopyComparison copies, CopyReading? reading)
    {
        _finding = files.Stamp is null ? new($"{files.Folder} holds no database", Stamp: null)
            : files.FullFolder is { } full ? new($"the disk of {full} is full", files.Stamp) { IsDiskFull = true }
            : Judge(files, copies, reading);
        return Reason;
    }

    /// <summary>A hold ends with its cause, or when somebody replaces the data.</summary>
    /// <param name="reading">Null: the server does not run.</param>
    public void Review(PostgresFiles files, CopyComparison copies, CopyReading? reading)
    {
        if (_rebuilder is > 0 and var process && !Directory.Exists(string.Create(CultureInfo.InvariantCulture, $"/proc/{process}")))
            Interlocked.CompareExchange(ref _rebuilder, 0, process);
        if (reading is not null)
            _finding = Judge(files, copies, reading);
        else if (_finding is { } found && files.Stamp is { } stamp)
            Examine(files, copies, stamp == found.Stamp ? found.Reading : null);
    }

    private Finding? Judge(PostgresFiles files, CopyComparison copies, CopyReading? reading) =>
        reading is null || copies.FaultOf(node, reading) is not { } fault ? null : new(fault switch
        {
            CopyFault.OtherDatabase => $"it is not a copy of the database on {copies.Record!.Node}",
            CopyFault.Diverged => $"it has diverged from the history of {copies.Record!.Node}",
            _ => $"it needs WAL that {copies.Record!.Node} has already removed",
        }, files.Stamp, reading);

    private sealed record Finding(Sentence Reason, DateTime? Stamp, CopyReading? Reading = null)
    {
        public bool IsDiskFull { get; init; }
    }
}
