using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Databases;

/// <summary>A place in a database's log.</summary>
/// <param name="History">A timeline or replication ID, as one word. Each promotion begins a new one, and the offsets continue.</param>
public readonly record struct LogPosition(string History, ulong Offset);

/// <summary>A standby, as its primary sees it.</summary>
/// <param name="Node">Null: the database does not name its standbys.</param>
/// <param name="Applied">Null: it is connected, but does not stream yet.</param>
/// <param name="MayConfirm">False: a synchronous primary never waits for this one.</param>
public sealed record Follower(string? Node, ulong? Applied, bool MayConfirm = true)
{
    /// <value>What it confirms, which is usually what it has on its disk. Null: as for <see cref="Applied"/>.</value>
    public ulong? Flushed { get; init; } = Applied;
}

/// <summary>What a database server says about its copy of the data.</summary>
/// <param name="Database">One word that all copies of one database share.</param>
/// <param name="Position">The end of the log that it has received or written.</param>
public sealed record CopyReading(string Database, LogPosition Position)
{
    /// <value>Where its earlier histories ended, oldest first.</value>
    public IReadOnlyList<LogPosition> Forks { get; init; } = [];

    /// <value>An offset that a restart would reach again. The position may lie in the middle of a record.</value>
    public ulong Applied { get; init; } = Position.Offset;

    public bool IsPrimary { get; init; }

    /// <value>It is still replaying its own log, so it has more than its position says.</value>
    public bool IsRecovering { get; init; }

    public bool IsStreaming { get; init; }

    public bool IsReplayPaused { get; init; }

    /// <value>What keeps the server from accepting writes, now or after a promotion, if anything does.</value>
    public Sentence? WriteObstacle { get; init; }

    /// <value>
    /// The server's words for refusing a write now. Unlike an obstacle it is only reported, because its standbys would refuse too.
    /// </value>
    public string? WriteRefusal { get; init; }

    /// <value>All connections that ordinary users may have are in use.</value>
    public bool TurnsClientsAway { get; init; }

    /// <value>One of its processes is writing or flushing the log, or waits for another that is.</value>
    public bool WaitsForLog { get; init; }

    /// <value>It forgets its position in a restart, and replaces its data by itself if it cannot follow.</value>
    public bool IsInMemory { get; init; }

    /// <value>A restart keeps the acknowledged writes.</value>
    public bool IsPersistent { get; init; } = true;

    public bool IsEmpty { get; init; }

    /// <value>It can fetch from an archive what the primary has removed from its log.</value>
    public bool HasArchive { get; init; }

    /// <value>As primary, it has synchronous standbys, although some sessions may not wait for them.</value>
    public bool IsSynchronous { get; init; }

    /// <value>The process that makes a change of <see cref="IsSynchronous"/> binding for all sessions is free to do so.</value>
    public bool AppliesSettings { get; init; }

    /// <value>As primary, it commits only with so many standbys.</value>
    public int NeededStandbys { get; init; }

    /// <value>Those that count towards <see cref="NeededStandbys"/> now.</value>
    public int ReadyStandbys { get; init; }

    public IReadOnlyList<Follower> Followers { get; init; } = [];

    /// <value>The primary has removed its log before this offset.</value>
    public ulong OldestLog { get; init; }

    internal string Parent => Forks is [.., var last] ? last.History : "-";

    internal ulong Began => Forks is [.., var last] ? last.Offset : 0;
}
