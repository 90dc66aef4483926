using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Processes;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// Sends a group's whole connection table to the other directors' backup daemons, and requests it from the owner. The kernel's master
/// sends an entry only when certain packets of it pass, and up to two seconds late: a backup that starts later never learns of idle
/// connections, and a move loses the newest. Safe from any thread.
/// </summary>
internal sealed partial class ConnectionTransfer : IDisposable
{
    /// <summary>The longest that a stop waits for the final transfer.</summary>
    private static readonly TimeSpan LongestHandOver = TimeSpan.FromMilliseconds(250);

    /// <summary>Requests are not authenticated, so answering them takes at most a fifth of the time.</summary>
    private const int PauseFactor = 4;

    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(500);

    /// <summary>Messages between two pauses of a millisecond: a backup daemon's socket holds about ninety.</summary>
    private const int Burst = 8;

    /// <summary>
    /// Corrections read the whole connection table for as long as a server is down, so they get a twentieth of the time.
    /// </summary>
    private const int CorrectionPauseFactor = 19;

    private const int MostSenders = 64;

    private readonly SyncChannel _channel;
    private readonly Func<IReadOnlySet<string>, IEnumerable<SyncEntry>> _entries;
    private readonly Action _received;
    private readonly SyncPeers _peers;
    private readonly ILogger _log;
    private readonly Worker _answers = new("sync answers");
    private readonly Worker _handOvers = new("sync hand-over");
    private readonly Worker _deadlines = new("sync deadline");
    private readonly Lock _lock = new();
    private readonly Lock _sending = new();
    private readonly Dictionary<string, Instant> _complete = new(StringComparer.Ordinal);
    private readonly HashSet<string> _awaited = new(StringComparer.Ordinal);
    private HashSet<string> _requested = new(StringComparer.Ordinal);
    private volatile IReadOnlySet<string> _owned = new HashSet<string>(StringComparer.Ordinal);
    private Instant _nextAnswer = Instant.Past;
    private Instant _nextCorrection = Instant.Past;
    private volatile bool _ended;

    /// <param name="entries">Reads the connections of some groups.</param>
    /// <param name="received">A requested table has arrived whole.</param>
    public ConnectionTransfer(
        SyncChannel channel, Func<IReadOnlySet<string>, IEnumerable<SyncEntry>> entries, Action received, SyncPeers peers, ILogger log)
    {
        (_channel, _entries, _received, _peers, _log) = (channel, entries, received, peers, log);
        _ = Threads.Start("sync receiver", Receive);
    }

    /// <summary>The groups for which this node answers requests.</summary>
    public void Own(IReadOnlySet<string> groups) => _owned = groups;

    /// <summary>Asks the owner once. A request or its answer may be lost.</summary>
    public void Request(string group)
    {
        lock (_lock)
            _awaited.Add(group);
        Try(() => Send(new SyncMarker(SyncMarkerKind.Request, group)));
    }

    /// <summary>A failure is not logged, because it would be every second. The others report the silence.</summary>
    public void Greet(string node) => _handOvers.Post(() => Try(() => Send(new SyncMarker(SyncMarkerKind.Hello, node)), logs: false));

    /// <summary>Whether a transfer that began no earlier than this has arrived whole.</summary>
    public bool HasReceived(string group, Instant since)
    {
        lock (_lock)
            return _complete.TryGetValue(group, out var began) && began >= since;
    }

    /// <summary>Sends the table of a group that has just stopped here. Calls back once, when it is sent or the time is up.</summary>
    public void HandOver(string group, Action done)
    {
        var pending = 1;
        _deadlines.PostAt(LeaseClock.Now + LongestHandOver, Finish);
        _handOvers.Post(() =>
        {
            Try(() => SendEntries(_entries(new HashSet<string>(StringComparer.Ordinal) { group }), _channel.Send));
            Finish();
        });

        void Finish()
        {
            if (Interlocked.Exchange(ref pending, 0) == 1)
                done();
        }
    }

    /// <summary>Gives entries to this host's own backup daemon, unless the last correction was too recent. Does not block.</summary>
    public void Correct(Func<IEnumerable<SyncEntry>> entries) => _answers.Post(() =>
    {
        var began = LeaseClock.Now;
        if (began < _nextCorrection)
            return;
        Try(() => SendEntries(entries(), _channel.SendLocally));
        _nextCorrection = LeaseClock.Now + ((LeaseClock.Now - began) * CorrectionPauseFactor);
    });

    public void Dispose()
    {
        _ended = true;
        _channel.Dispose();
        _answers.Dispose();
        _handOvers.Dispose();
        // After the deadlines that are pending: a stop waits for each.
        _deadlines.PostAt(LeaseClock.Now + (2 * LongestHandOver), () => ThreadPool.QueueUserWorkItem(_ => _deadlines.Dispose()));
    }

    private void Receive()
    {
        var buffer = new byte[ushort.MaxValue];
        var senders = new Dictionary<EndPoint, (Instant Began, uint Messages)>();
        while (!_ended)
        {
            if (!Try(() => Take(buffer, senders)))
                Thread.Sleep(ShortestPause);
        }
    }

    private void Take(byte[] buffer, Dictionary<EndPoint, (Instant Began, uint Messages)> senders)
    {
        var (length, from) = _channel.Receive(buffer);
        var known = senders.TryGetValue(from, out var transfer);
        switch (SyncMessage.ReadMarker(buffer.AsSpan(0, length), _channel.SyncId))
        {
            case null when known:
                senders[from] = (transfer.Began, transfer.Messages + 1);
                break;
            case { Kind: SyncMarkerKind.Hello, Group: var node }:
                _peers.Heard(node, LeaseClock.Now);
                break;
            case { Kind: SyncMarkerKind.Begin }:
                if (senders.Count >= MostSenders)
                    senders.Clear();
                senders[from] = (LeaseClock.Now, 0);
                break;
            case { Kind: SyncMarkerKind.End } end when known && transfer.Messages >= end.Messages:
                Complete(end.Group, transfer.Began);
                break;
            case { Kind: SyncMarkerKind.Request } request when _owned.Contains(request.Group):
                Queue(request.Group);
                break;
        }
    }

    private void Complete(string group, Instant began)
    {
        lock (_lock)
        {
            if (!_awaited.Remove(group))
                return;
            _complete[group] = began;
        }

        _received();
    }

    private void Queue(string group)
    {
        lock (_lock)
        {
            if (_requested.Add(group) && _requested.Count == 1)
                _answers.Post(Answer);
        }
    }

    private void Answer()
    {
        var began = LeaseClock.Now;
        if (began < _nextAnswer)
        {
            _answers.PostAt(_nextAnswer, Answer);
            return;
        }

        HashSet<string> groups;
        lock (_lock)
            (groups, _requested) = (_requested, new HashSet<string>(StringComparer.Ordinal));
        groups.IntersectWith(_owned);
        Try(() =>
        {
            Send(new SyncMarker(SyncMarkerKind.Begin));
            var messages = SendEntries(_entries(groups), _channel.Send);
            foreach (var group in groups)
                Send(new SyncMarker(SyncMarkerKind.End, group, messages));
        });
        var now = LeaseClock.Now;
        _nextAnswer = now + TimeSpan.FromTicks(Math.Max(ShortestPause.Ticks, (now - began).Ticks * PauseFactor));
    }

    private uint SendEntries(IEnumerable<SyncEntry> entries, Action<byte[]> send)
    {
        var sent = 0u;
        foreach (var message in SyncMessage.Of(entries, _channel.SyncId, _channel.MaxLength))
        {
            // Two transfers at once share the pace.
            lock (_sending)
            {
                send(message);
                if (++sent % Burst == 0)
                    Thread.Sleep(1);
            }
        }

        return sent;
    }

    private void Send(SyncMarker marker) => _channel.Send(SyncMessage.Of(marker, _channel.SyncId));

    private bool Try(Action action, bool logs = true)
    {
        try
        {
            action();
            return true;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException or KernelException or IOException)
        {
            if (logs && !_ended)
                LogFailed(e.Message);
            return false;
        }
    }

    [LoggerMessage(LogLevel.Warning, "the transfer of the connection table failed: {Reason}")]
    private partial void LogFailed(string reason);
}
