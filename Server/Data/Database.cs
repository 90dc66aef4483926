using System.Data.Common;
using System.Net.Sockets;
using ClusterPortal.Shared.Contracts;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>Whether the database can be reached right now, and what counts as "it cannot".</summary>
public sealed class Database
{
    /// <summary>Writers try again sooner than this, so the state does not flap while one of them still fails.</summary>
    private const int ShortestFullMs = 5_000;

    private volatile bool _away = true;
    private volatile bool _deaf;
    private volatile bool _full;
    private long _lastFullMs;

    /// <value>Why the portal is not whole; null when it is.</value>
    public string? Trouble => this switch
    {
        { _away: true } => AwayCode,
        { _full: true } => Codes.DatabaseFull,
        { _deaf: true } => "no-notifications",
        _ => null,
    };

    public const string AwayCode = Codes.DatabaseAway;

    public bool Away => _away;

    /// <value>A write has failed for want of disk space, and <see cref="DatabaseWatch"/> has found no room since.</value>
    internal bool Full => _full;

    internal bool MayHaveRoomAgain => _full && Environment.TickCount64 - Volatile.Read(ref _lastFullMs) > ShortestFullMs;

    /// <summary>Raised at each change, on the thread that noticed it.</summary>
    public event EventHandler? Changed;

    public void Set(bool away)
    {
        if (_away == away)
            return;
        _away = away;
        Changed?.Invoke(this, EventArgs.Empty);
    }

    /// <summary>The database answers, but NOTIFY does not reach this replica.</summary>
    public void SetDeaf(bool deaf)
    {
        if (_deaf == deaf)
            return;
        _deaf = deaf;
        Changed?.Invoke(this, EventArgs.Empty);
    }

    /// <summary>Writers report their failures here, because a database with a full disk still answers every query.</summary>
    internal void Failed(Exception failure)
    {
        if (!IsFull(failure))
            return;
        Volatile.Write(ref _lastFullMs, Environment.TickCount64);
        SetFull(full: true);
    }

    internal void SetFull(bool full)
    {
        if (_full == full)
            return;
        _full = full;
        Changed?.Invoke(this, EventArgs.Empty);
    }

    /// <summary>Asks it now. <see cref="Away"/> changes only when the notification listener has noticed.</summary>
    internal static async Task<bool> AnswersAsync(NpgsqlDataSource source, CancellationToken cancellationToken)
    {
        try
        {
            await using var command = source.CreateCommand("SELECT 1");
            await command.ExecuteScalarAsync(cancellationToken);
            return true;
        }
        catch (Exception e) when (IsAway(e))
        {
            return false;
        }
    }

    public static bool IsFull(Exception? e) =>
        e is PostgresException { SqlState: PostgresErrorCodes.DiskFull } || (e?.InnerException is { } inner && IsFull(inner));

    /// <summary>What to tell a user of a failure for which <see cref="IsAway"/> holds.</summary>
    public static PortalError Explain(Exception failure, CommitWatch? commits) => commits is { Sent: true }
        ? PortalError.Of(Codes.CommitUnknown, $"The database failed while the change was being saved, so it may or may not be stored. "
            + $"Read the current state before you repeat it.")
        : IsFull(failure)
            ? PortalError.Of(Codes.DatabaseFull, $"The database's disk is full. Nothing was changed, and the clusters keep running. "
                + $"Free some space and try again.")
            : PortalError.Of(Codes.DatabaseAway,
            $"The portal cannot reach its database. Nothing was changed, and the clusters keep running.");

    /// <summary>True when the database cannot be reached or take writes for now, as opposed to having refused what was asked.</summary>
    public static bool IsAway(Exception? e) => e switch
    {
        null => false,
        // 57P01 to 57P03: shutting down, crashed, starting up; 53300: no connection left; class 08: connection lost.
        // 25006: a standby; 53100: its disk is full; 25P03: it ended a transaction in which this portal had stalled.
        PostgresException p => p.SqlState is "57P01" or "57P02" or "57P03" or "53300" or "25006" or "53100" or "25P03"
            || p.SqlState.StartsWith("08", StringComparison.Ordinal),
        NpgsqlException or SocketException => true,
        ObjectDisposedException or TimeoutException when e is not DbException => e.Source == "Npgsql",
        _ => IsAway(e.InnerException),
    };
}
