using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>What the cluster must know of a database, and its OCF agent does not tell.</summary>
public interface IDatabase
{
    /// <summary>Null: the server does not answer.</summary>
    Routine<CopyReading?> Read();

    /// <summary>Asks the server whether it works, after its OCF agent has said that it does not.</summary>
    Routine<ServerAnswer> Ask(TimeSpan longest);

    /// <summary>Ends a failed server that its OCF agent could not stop in time.</summary>
    /// <returns>False: the OCF agent has to stop it.</returns>
    Routine<bool> Kill();

    /// <summary>The OCF agent's own attributes that must agree with the cluster's choice of a primary.</summary>
    IEnumerable<AttributeValue> Endorse(string node);
}

/// <summary>A database that keeps its position on disk and recovers from a crash, as PostgreSQL does.</summary>
public interface IDiskDatabase : IDatabase
{
    Routine<DataFiles> LookAtFiles();

    Routine<ServerPulse> TakePulse();

    /// <summary>Writes beside the data and the log, and flushes that. It does not return while a disk hangs.</summary>
    Routine<bool> TestDisk();

    Routine<ControlFile> ReadControlFile();

    /// <summary>Makes the server, as primary, wait for one of these standbys. That outlasts its restart.</summary>
    /// <param name="nodes">Empty: it commits alone.</param>
    /// <returns>Null: it has accepted. Otherwise its own words, if any, and the change may or may not take effect.</returns>
    Routine<string?> SetSynchronousStandbys(IReadOnlyList<string> nodes);

    /// <summary>Writes what the server has changed in memory, so that its shutdown has little left to write.</summary>
    Routine<bool> Checkpoint(TimeSpan longest);

    /// <summary>Lets absent standbys and a former primary follow the history that the server has just begun.</summary>
    Routine<bool> FinishPromotion();

    /// <summary>Saves the log by which a stopped copy has diverged, and makes the copy a standby of the recorded primary.</summary>
    /// <param name="cancellation">Ends what can be ended without ruining the copy.</param>
    Routine<RewindResult> Rewind(PrimaryRecord primary, CancellationToken cancellation);

    /// <summary>Finds the end of a stopped copy's log by replaying it, out of reach of clients and the primary.</summary>
    /// <param name="mayOverrun">The time counts from the replay's last progress.</param>
    Routine<DataInspection> Inspect(TimeSpan longest, bool mayOverrun);

    /// <summary>No process of the server is left.</summary>
    Routine<bool> HasEnded();

    /// <summary>Sets <see cref="DataFiles.Divergence"/>.</summary>
    Routine<bool> NoteDivergence(Divergence divergence);

    /// <summary>The server's own words for why it has just ended or refused to start; empty if it left none.</summary>
    Routine<string> LastWords();

    /// <summary>The server has written its shutdown checkpoint and has finished sending it, but its archiver keeps it alive.</summary>
    Routine<bool> WaitsOnlyForArchiver();

    /// <summary>Ends that wait. The data stays cleanly shut down.</summary>
    Routine<bool> AbandonArchiving();
}

/// <param name="Stamp">Changes when a server has run or the data was replaced. Null: there is no data.</param>
/// <param name="FullFolder">Null: the data and the log have room.</param>
public sealed record DataFiles(string Folder, long? Stamp, string? FullFolder)
{
    /// <value>From a note among the data, which survives restarts, and goes when the data is replaced.</value>
    public Divergence Divergence { get; init; }

    /// <value>A rewind has taken the data away, and has not finished.</value>
    public bool IsHalfRewound { get; init; }
}

/// <param name="Failure">Null: the copy can follow the primary.</param>
/// <param name="HasReachedPrimary">False: the attempt has cost nothing.</param>
public sealed record RewindResult(Sentence? Failure = null, bool HasReachedPrimary = true);

public enum ServerCondition
{
    /// <summary>Nothing listens, or the server cannot read its data.</summary>
    Failed,

    /// <summary>The server is slow, recovering or hung. Only time tells which.</summary>
    Silent,
    Standby,
    Primary,

    /// <summary>The server turns new clients away, and so does not tell its role.</summary>
    Refusing,

    /// <summary>The machine is too sick to put the question, so the silence is not the server's.</summary>
    Unasked,
}

/// <param name="Complaint">The server's own words about a refused connection or its settings; empty if it has none.</param>
public sealed record ServerAnswer(ServerCondition Condition, string Complaint = "")
{
    /// <value>A server in memory has said nothing at all, not even that it is busy.</value>
    public bool HasTimedOut { get; init; }
}

/// <param name="Reading">What a copy that does not run has at least. That cannot show that it is too far behind.</param>
public sealed record ControlFile(CopyReading? Reading, bool WasShutDown, bool CrashedAsPrimary);

/// <summary>What a copy that does not run has on its disk, or why that is unknown.</summary>
public sealed record DataInspection(CopyReading? Reading, Sentence? Failure = null);
