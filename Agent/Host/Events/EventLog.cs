using System.Globalization;
using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Monitoring;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Events;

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
    private readonly SemaphoreSlim _durable = new(0, 1);
    private readonly Thread _thread;
    private readonly Dictionary<string, StrongBox<long>> _counts =
        EventCounters.All.ToDictionary(name => name, _ => new StrongBox<long>(), StringComparer.Ordinal);

    private EventSpool? _spool;
    private long _acknowledged;
    private long _overflowed;
    private long _pending;
    private bool _ending;

    /// <param name="open">Called by <see cref="Open"/>: until then another process may write there.</param>
    public EventLog(Func<EventSpool> open, HybridClock clock, TimeProvider time, ILogger log)
    {
        _open = open;
        Clock = clock;
        _time = time;
        _log = log;
        _thread = new Thread(Write) { Name = "events", IsBackground = true };
    }

    public HybridClock Clock { get; }

    /// <summary>Begins to write; what was said before waited.</summary>
    public void Open() => _thread.Start();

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

    /// <summary>Events on disk that the portal has not stored; none while the disk hangs.</summary>
    public IReadOnlyList<NodeEvent> Batch(int count, int bytes)
    {
        if (!_spoolLock.TryEnter(DiskPatience))
            return [];
        try
        {
            _spool?.Acknowledge(Volatile.Read(ref _acknowledged));
            Volatile.Write(ref _pending, _spool?.PendingCount ?? 0);
            return _spool?.Batch(count, bytes) ?? [];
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

        // A disk that hangs keeps the thread, and with it the spool.
        if (!_thread.IsAlive || !_thread.Join(TimeSpan.FromSeconds(2)))
            return;
        lock (_spoolLock)
            _spool?.Dispose();
        _durable.Dispose();
    }

    // Events that the disk refuses stay in the batch. Later ones are logged all the same, and join them.
    private void Write()
    {
        var batch = new List<NodeEvent>();
        var lost = 0L;
        for (var ending = false; !ending;)
        {
            var waiting = batch.Count;
            ending = !Take(batch, ref lost);
            foreach (var one in batch.Skip(waiting))
                Log(one);
            if (batch.Count == 0)
                continue;
            if (!TryAppend(batch))
            {
                var excess = Math.Max(0, batch.Count - LongestQueue);
                batch.RemoveRange(batch.Count - excess, excess);
                lost += excess;
                continue;
            }

            batch.Clear();
            if (_durable.CurrentCount == 0)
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
    private bool Take(List<NodeEvent> batch, ref long lost)
    {
        lock (_queue)
        {
            var retrying = batch.Count > 0;
            if (_queue.Count == 0 && !_ending && (retrying || lost == 0))
                Monitor.Wait(_queue, retrying ? DiskRetry : Timeout.InfiniteTimeSpan);
            while (_queue.TryDequeue(out var one))
                batch.Add(one);
            (lost, _overflowed) = (lost + _overflowed, 0);
            if (lost > 0 && !retrying)
            {
                batch.Add(Lost(lost));
                lost = 0;
            }

            return !_ending;
        }
    }

    private bool TryAppend(List<NodeEvent> batch)
    {
        var before = 0L;
        try
        {
            lock (_spoolLock)
            {
                _spool ??= _open();
                _spool.Acknowledge(Volatile.Read(ref _acknowledged));
                before = _spool.LastSequence;
                _spool.Append([.. batch.Select((one, i) => one with { Sequence = before + 1 + i })]);
                Volatile.Write(ref _pending, _spool.PendingCount);
            }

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
}
