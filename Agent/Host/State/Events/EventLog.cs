using System.Globalization;
using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Monitoring;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.State.Events;

/// <summary>
/// Where everything worth telling goes: stamped at once with the hybrid clock, given its sequence and written to the spool by a
/// thread of its own, so that no caller ever waits for a disk. Safe from any thread.
/// </summary>
public sealed partial class EventLog : IEventSink, IDisposable
{
    /// <summary>What may wait for a slow disk; above it events are lost and counted.</summary>
    private const int LongestQueue = 5_000;

    private static readonly TimeSpan DiskRetry = TimeSpan.FromSeconds(1);

    /// <summary>How long who speaks with the portal waits for one who writes: a disk may hang for ever.</summary>
    private static readonly TimeSpan DiskPatience = TimeSpan.FromMilliseconds(200);

    private readonly Func<EventSpool> _open;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly Lock _spoolLock = new();
    private readonly Queue<NodeEvent> _queue = new();
    private readonly List<NodeEvent> _batch = []; // logged, but not written yet
    private readonly SemaphoreSlim _durable = new(0, 1);
    private Task? _thread;
    private readonly Dictionary<string, StrongBox<long>> _counts =
        EventCounters.All.ToDictionary(name => name, _ => new StrongBox<long>(), StringComparer.Ordinal);

    private EventSpool? _spool;
    private long _acknowledged;
    private long _overflowed;
    private long _pending;
    private bool _ending;
    private bool _readFails;
    private volatile bool _suspended;

    /// <param name="open">Called by <see cref="Open"/>: until then another process may write there.</param>
    public EventLog(Func<EventSpool> open, HybridClock clock, TimeProvider time, ILogger log)
    {
        _open = open;
        Clock = clock;
        _time = time;
        _log = log;
        Flaps = new FlapWatch(time);
    }

    public HybridClock Clock { get; }

    /// <value>Removes secrets from an event before it is stored. It runs on the log's own thread.</value>
    public Func<NodeEvent, NodeEvent> Clean { get; init; } = static one => one;

    public FlapWatch Flaps { get; }

    /// <summary>Begins to write; what was said before waited.</summary>
    /// <param name="inherited">What the process before this one had not written.</param>
    public void Open(IReadOnlyList<NodeEvent>? inherited = null)
    {
        _batch.AddRange(inherited ?? []);
        _thread = Threads.Start("events", Write);
    }

    /// <summary>Stops writing until <see cref="Resume"/>. False: a write has not ended within that time.</summary>
    public bool TrySuspend(TimeSpan longest)
    {
        if (!_spoolLock.TryEnter(longest))
            return false;
        _suspended = true;
        _spoolLock.Exit();
        return true;
    }

    public void Resume() => _suspended = false;

    /// <summary>While writing is suspended: what the next process has to write.</summary>
    public IReadOnlyList<NodeEvent> Unwritten()
    {
        lock (_queue)
            return [.. _batch, .. _queue];
    }

    /// <summary>The disk refused the last write.</summary>
    public bool DiskRefuses { get; private set; }

    /// <summary>Events that the portal has not stored. Never waits for the disk.</summary>
    public long Pending => Volatile.Read(ref _pending);

    /// <summary>How many events each of <see cref="EventCounters"/> has seen.</summary>
    public IEnumerable<(string Name, long Value)> Counts => _counts.Select(c => (c.Key, Volatile.Read(ref c.Value.Value)));

    public void Emit(string kind, EventSeverity severity, params ReadOnlySpan<(string Name, string Value)> data)
    {
        var particulars = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in data)
            particulars[name] = value;
        Emit(kind, severity, particulars);
    }

    public void Emit(string kind, EventSeverity severity, IReadOnlyDictionary<string, string> data)
    {
        if (EventCounters.Of(kind) is { } counter)
            Interlocked.Increment(ref _counts[counter].Value);
        Flaps.Note(kind, data);
        var one = new NodeEvent { Sequence = 0, Order = Clock.Next(), At = _time.GetUtcNow(), Kind = kind, Severity = severity, Data = data };
        lock (_queue)
        {
            if (_queue.Count >= LongestQueue)
            {
                _overflowed++;
                return;
            }

            _queue.Enqueue(one);
            Monitor.Pulse(_queue);
        }
    }

    /// <summary>
    /// Events on disk that the portal has not stored; none while the disk refuses, or hangs in another call. Reading a backlog may hang.
    /// </summary>
    public IReadOnlyList<NodeEvent> Batch(int count, int bytes)
    {
        if (!_spoolLock.TryEnter(DiskPatience))
            return [];
        try
        {
            _spool?.Acknowledge(Volatile.Read(ref _acknowledged));
            Volatile.Write(ref _pending, _spool?.PendingCount ?? 0);
            var batch = _spool?.Batch(count, bytes) ?? [];
            _readFails = false;
            return batch;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (!_readFails)
                LogReadFails(e.Message);
            _readFails = true;
            return [];
        }
        finally
        {
            _spoolLock.Exit();
        }
    }

    /// <summary>The portal has stored all up to this one. Never waits for the disk.</summary>
    public void Acknowledge(long sequence) => Volatile.Write(ref _acknowledged, Math.Max(_acknowledged, sequence));

    /// <summary>Returns when there may be something new to send, or after the time.</summary>
    public Task WaitAsync(TimeSpan longest, CancellationToken cancellationToken) => _durable.WaitAsync(longest, cancellationToken);

    /// <summary>Writes what is queued, waiting at most two seconds for the disk.</summary>
    public void Dispose()
    {
        lock (_queue)
        {
            _ending = true;
            Monitor.Pulse(_queue);
        }

        // A disk that hangs keeps the thread or a reader, and with it the spool.
        if (_thread is not { IsCompleted: false } || !_thread.Wait(TimeSpan.FromSeconds(2)) || !_spoolLock.TryEnter(DiskPatience))
            return;
        _spool?.Dispose();
        _spoolLock.Exit();
        _durable.Dispose();
    }

    // Events that the disk refuses stay in the batch. Later ones are logged all the same, and join them.
    private void Write()
    {
        var lost = 0L;
        for (var ending = false; !ending;)
        {
            ending = !Take(ref lost, out var logged);
            foreach (var one in _batch.Skip(logged))
                Log(one);
            if (_batch.Count > 0 && TryAppend(_batch) && _durable.CurrentCount == 0)
                _durable.Release();
        }
    }

    private void Log(NodeEvent one)
    {
        var level = Level(one.Severity);
        if (!_log.IsEnabled(level))
            return;
        var data = string.Join(' ', one.Data.Select(d => $"{d.Key}={d.Value}"));
        LogEvent(level, one.Kind, data);
    }

    /// <summary>Waits for new events, or for the next attempt with those in the batch. False: these are the last.</summary>
    private bool Take(ref long lost, out int logged)
    {
        lock (_queue)
        {
            logged = Math.Min(_batch.Count, LongestQueue);
            lost += _batch.Count - logged;
            _batch.RemoveRange(logged, _batch.Count - logged);
            var retrying = logged > 0;
            if (_queue.Count == 0 && !_ending && (retrying || lost == 0))
                Monitor.Wait(_queue, retrying ? DiskRetry : Timeout.InfiniteTimeSpan);
            while (_queue.TryDequeue(out var one))
                _batch.Add(one);
            (lost, _overflowed) = (lost + _overflowed, 0);
            if (lost > 0 && !retrying)
            {
                _batch.Add(Lost(lost));
                lost = 0;
            }

            return !_ending;
        }
    }

    private bool TryAppend(List<NodeEvent> batch)
    {
        using var writing = _spoolLock.EnterScope();
        if (_suspended)
            return false;
        var before = 0L;
        try
        {
            _spool ??= _open();
            _spool.Acknowledge(Volatile.Read(ref _acknowledged));
            before = _spool.LastSequence;
            _spool.Append([.. batch.Select((one, i) => Clean(one) with { Sequence = before + 1 + i })]);
            Volatile.Write(ref _pending, _spool.PendingCount);
            batch.Clear();
            DiskRefuses = false;
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (!DiskRefuses)
                LogDiskRefuses(e.Message);
            DiskRefuses = true;
            if (_spool is not null)
                batch.RemoveRange(0, (int)(_spool.LastSequence - before)); // those that found room
            return false;
        }
    }

    private NodeEvent Lost(long count) => new()
    {
        Sequence = 0,
        Order = Clock.Next(),
        At = _time.GetUtcNow(),
        Kind = EventKind.EventsLost,
        Severity = EventSeverity.Warning,
        Data = new SortedDictionary<string, string>(StringComparer.Ordinal) { ["count"] = count.ToString(CultureInfo.InvariantCulture) },
    };

    private static LogLevel Level(EventSeverity severity) => severity switch
    {
        EventSeverity.Debug => LogLevel.Debug,
        EventSeverity.Info => LogLevel.Information,
        EventSeverity.Warning => LogLevel.Warning,
        _ => LogLevel.Error,
    };

    [LoggerMessage(Message = "{Kind} {Data}", SkipEnabledCheck = true)]
    private partial void LogEvent(LogLevel level, string kind, string data);

    [LoggerMessage(LogLevel.Error, "Events cannot be written: {Reason} They are kept in memory, at most 5,000. Free some space on the disk of the state directory.")]
    private partial void LogDiskRefuses(string reason);

    [LoggerMessage(LogLevel.Error, "Events cannot be read for the portal: {Reason} Retrying. If that file is damaged, delete it.")]
    private partial void LogReadFails(string reason);
}
