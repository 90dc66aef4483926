using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>Keeps a copy stopped for as long as its files could not follow a primary.</summary>
internal sealed class CopyHold(string node)
{
    private Finding? _finding;

    /// <summary>The floor that this copy has last recorded as primary. Null: it has confirmed nothing, or has a successor.</summary>
    private LogPosition? _ownFloor;

    private Sentence? _rewindFailure;

    /// <value>Its successor has begun below its own floor, as after recover or accept-copy.</value>
    public bool HasLostWrites { get; private set; }

    /// <value>Says whether the program that is rebuilding the copy still runs. Null: there is none.</value>
    public Func<bool>? Rebuilder { get; private set; }

    /// <value>Null: the copy may run.</value>
    public Sentence? Reason => (Rebuilder, _finding, _rewindFailure) switch
    {
        (not null, _, _) => $"it is being rebuilt",
        (_, { } found, { } failure) => $"{found.Reason}, and cannot rejoin by itself: {failure}",
        _ => _finding?.Reason,
    };

    public bool NeedsRebuild => Rebuilder is not null || _finding is { IsDiskFull: false };

    /// <value>The reading that shows the fault.</value>
    public CopyReading? Reading => _finding?.Reading;

    /// <value>What has been found, and is not noted in the data yet.</value>
    public Divergence Unnoted => _finding?.Unnoted ?? Divergence.None;

    public static Sentence DiskIsFull(string folder) => $"the disk of {folder} is full";

    public void Reserve(Func<bool> rebuilderRuns) => Rebuilder = rebuilderRuns;

    public void EndFailedRewind(Sentence failure)
    {
        _rewindFailure = failure;
        Rebuilder = null;
    }

    public void Release()
    {
        _rewindFailure = null;
        _finding = null;
        HasLostWrites = false;
        Rebuilder = null;
    }

    /// <summary>After each new table.</summary>
    public void Follow(PrimaryRecord? record)
    {
        if (record is not { Stage: PrimaryStage.Promoted })
            return;
        if (record.Node == node)
            HasLostWrites = false;
        else if (_ownFloor is { } floor)
            HasLostWrites = !record.Forks.Any(fork => fork.History == floor.History && fork.Offset >= floor.Offset);
        var began = record.Forks is [.., var last] ? last.Offset : 0;
        _ownFloor = record.Node == node && record.Floor.Offset > began ? record.Floor : null;
    }

    /// <summary>Before a start.</summary>
    /// <param name="reading">Null: only the files are looked at.</param>
    public void Examine(DataFiles files, CopyComparison copies, CopyReading? reading)
    {
        if (files.Stamp is null)
            _finding = new($"{files.Folder} holds no database", Stamp: null);
        else if (files.FullFolder is { } full)
            _finding = new(DiskIsFull(full), files.Stamp) { IsDiskFull = true };
        else
            _finding = Judge(files, copies, reading);
    }

    /// <summary>A hold ends with its cause, or when somebody replaces the data.</summary>
    /// <param name="reading">Null: the server does not run.</param>
    public void Review(DataFiles files, CopyComparison copies, CopyReading? reading)
    {
        if (Rebuilder?.Invoke() == false)
            Rebuilder = null;
        if (reading is not null)
        {
            _finding = Judge(files, copies, reading);
            _rewindFailure = null;
        }
        else if (Rebuilder is null && _finding is { } found && files.Stamp is { } stamp)
        {
            Examine(files, copies, stamp == found.Stamp ? found.Reading : null);
        }
    }

    private Finding? Judge(DataFiles files, CopyComparison copies, CopyReading? reading)
    {
        if (reading is null)
            return null;
        var primary = copies.Record?.Node ?? copies.Clone;
        var hasLostWrites = HasLostWrites || files.Divergence == Divergence.LostWrites;
        var diverged = new Finding(DivergedFrom(primary, hasLostWrites), files.Stamp, reading);
        // A later timeline can have the number of this copy's own, and even begin at the same place. So the note is final.
        if (files.Divergence != Divergence.None && !copies.IsAccepted(node))
            return diverged;
        return copies.FaultOf(node, reading) switch
        {
            CopyFault.OtherDatabase when primary == node =>
                new($"it is not the database that this node had as primary", files.Stamp, reading),
            CopyFault.OtherDatabase => new($"it is not a copy of the database on {primary}", files.Stamp, reading),
            CopyFault.LogRemoved => new($"it needs WAL that {primary} has already removed", files.Stamp, reading),
            // Until a promotion has succeeded it can be withdrawn, and then nothing has diverged from it.
            CopyFault.Diverged when copies.Record!.Stage != PrimaryStage.Promoted => diverged,
            CopyFault.Diverged when hasLostWrites => diverged with { Unnoted = Divergence.LostWrites },
            CopyFault.Diverged => diverged with { Unnoted = copies.DivergenceOf(node, reading) },
            _ => null,
        };
    }

    private static Sentence DivergedFrom(string primary, bool hasLostWrites) => hasLostWrites
        ? (Sentence)$"it may have acknowledged rows that {primary} lacks, and {primary} may have others"
        : $"it has diverged from the history of {primary}";

    private sealed record Finding(Sentence Reason, long? Stamp, CopyReading? Reading = null)
    {
        public bool IsDiskFull { get; init; }

        public Divergence Unnoted { get; init; }
    }
}
