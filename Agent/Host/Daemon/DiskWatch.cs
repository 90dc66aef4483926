using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Linux.Files;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>Keeps space set aside in the state directory, and finds a full, read-only or stalled disk before a failover does.</summary>
internal sealed class DiskWatch(StateDirectory state, AgentMemory memory, CoreStateWriter core, Worker disk)
{
    private const ulong Megabyte = 1024 * 1024;

    /// <summary>Space is low below a twentieth of the file system, unless this much is free.</summary>
    private const ulong EnoughBytes = 200 * Megabyte, EnoughInodes = 1_000;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan LongestStall = TimeSpan.FromSeconds(20);

    private long _lookedAt = Instant.Never.Ticks;
    private volatile string? _low;
    private volatile string? _refusal;
    private bool _toolInstalled;

    /// <value>Why another process could not resume from the state directory; null: it could.</value>
    public Sentence? Obstacle => Refusal ?? (memory.StandbyRefusal is { } error ? Sentence.Verbatim(error) : null);

    /// <value>A write of core.json is not going to succeed soon. Never waits.</value>
    public bool Fails => core.KeepsRefusing || Stalled;

    /// <value>Called on the disk thread each time that the disk is found working.</value>
    public Action? Works { get; set; }

    private Sentence? Refusal => Stalled
        ? (Sentence)$"the disk of {state.Path} has not answered for {LongestStall.TotalSeconds} s"
        : (core.Refusal ?? _refusal) is { } error ? Sentence.Verbatim(error) : null;

    // The writes of core.json share the thread with the looks, so either of them may be what hangs.
    private bool Stalled => LeaseClock.Now.Ticks - (Interval + LongestStall).Ticks > Volatile.Read(ref _lookedAt);

    public IEnumerable<string> Warnings
    {
        get
        {
            if (Refusal is { } refusal)
                yield return NodeWarning.Of(NodeWarning.StateUnwritable, refusal);
            if (_low is { } low)
                yield return low;
            if (memory.StandbyRefusal is { } reason)
                yield return NodeWarning.Of(NodeWarning.StandbyNotStored, $"{reason}");
        }
    }

    /// <summary>Only once no other process writes to the state directory.</summary>
    public void Start()
    {
        Volatile.Write(ref _lookedAt, LeaseClock.Now.Ticks);
        disk.Post(Look);
    }

    internal static string? LowSpace(string path, DiskSpace? space) => space switch
    {
        { } s when s.FreeBytes < Math.Min(s.Bytes / 20, EnoughBytes) =>
            NodeWarning.Of(NodeWarning.DiskLow, $"{path}: {s.FreeBytes / Megabyte} MB free"),
        { } s when s.FreeInodes < Math.Min(s.Inodes / 20, EnoughInodes) =>
            NodeWarning.Of(NodeWarning.DiskLow, $"{path}: {s.FreeInodes} inodes free"),
        _ => null,
    };

    private void Look()
    {
        memory.Maintain();
        _low = LowSpace(state.Path, DiskSpace.Of(state.Path));
        _refusal = Try(state.CheckWritable);
        // A promotable clone may first be started when the disk is full. If this fails, that start reports why.
        _toolInstalled = _toolInstalled || Try(() => PromotionTool.Install(state.ToolFolder)) is null;
        Volatile.Write(ref _lookedAt, LeaseClock.Now.Ticks);
        if (Obstacle is null)
            Works?.Invoke();
        disk.PostAt(LeaseClock.Now + Interval, Look);
    }

    private static string? Try(Action action)
    {
        try
        {
            action();
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }
}
