using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Replication;

/// <summary>
/// Tells other replicas what the agents of this one say: changes of state at once, signs of life every second, and counters at their
/// pace. Alone it writes nothing but that it lives.
/// </summary>
public sealed partial class ReportSender(
    RosterStore store, AgentConnections connections, LiveClusters live, Pacing pacing, Database database, TimeProvider time,
    ILogger<ReportSender> log) : BackgroundService
{
    private const int MostPerTurn = 250;

    private static readonly TimeSpan Beat = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WatchedCounters = TimeSpan.FromMilliseconds(500);

    /// <summary>Every third report at the relaxed pace. Each shared report is parsed by every replica.</summary>
    private static readonly TimeSpan OtherCounters = TimeSpan.FromSeconds(25);

    private readonly Dictionary<AgentConnection, Sent> _sent = [];
    private readonly Throttle _throttle = new(time);
    private bool _hasOthers;
    private long _beatAt;
    private int _turn;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (true)
        {
            var count = await TryTurnAsync(stoppingToken);
            if (count is null)
            {
                await Task.Delay(Beat, time, stoppingToken);
                continue;
            }

            // A turn takes time for each agent, so a large replica collects changes for longer.
            _throttle.Turn(TimeSpan.FromMilliseconds(20 + (count.Value / 50)));
            if (_throttle.Wait is { Ticks: > 0 } pause)
                await Task.Delay(pause, time, stoppingToken);
            await connections.Changed.WaitAsync(Beat - time.GetElapsedTime(_beatAt), time, stoppingToken);
        }
    }

    /// <returns>The number of agents in the roster; null: none was written.</returns>
    private async Task<int?> TryTurnAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (!database.Away && await HasOthersAsync(cancellationToken))
                return await ShareAsync(cancellationToken);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // The other replicas show what they have as old.
            if (!Database.IsAway(e))
                NotShared(log, e);
        }

        return null;
    }

    private async Task<bool> HasOthersAsync(CancellationToken cancellationToken)
    {
        if (time.GetElapsedTime(_beatAt) < Beat * 0.9)
            return _hasOthers;
        _beatAt = time.GetTimestamp();
        (var wasEmptied, _hasOthers) = await store.BeatAsync(cancellationToken);
        live.IsDivided = _hasOthers && pacing.IsRelaxed;
        if (wasEmptied || !_hasOthers)
            _sent.Clear();
        return _hasOthers;
    }

    private async Task<int> ShareAsync(CancellationToken cancellationToken)
    {
        _turn = (_turn % int.MaxValue) + 1;
        var own = connections.All.Where(c => !c.Agent.IsProbe || c.Latest.Heard is not null).ToList();
        var due = own.Select(c => (Connection: c, c.Latest, Sent: _sent.GetValueOrDefault(c)))
            .Where(c => c.Latest.Heard is { } heard && (c.Sent?.Changes != c.Latest.Changes || AreCountersDue(c.Connection, heard, c.Sent)))
            .OrderBy(c => c.Sent?.Changes == c.Latest.Changes).ThenBy(c => c.Sent?.ArrivedAt).Take(MostPerTurn).ToList();
        if (due.Count > 0)
            await store.ShareAsync([.. due.Select(c => (c.Connection.Agent.ClusterId, c.Latest.Heard!.Report))], cancellationToken);
        foreach (var (connection, (heard, changes, confirmedAt), _) in due)
            _sent[connection] = new(_turn, changes, heard!.ArrivedAt) { ConfirmedAt = confirmedAt };
        if (due.Count == MostPerTurn)
            connections.Changed.Give();

        var now = time.GetUtcNow();
        var roster = own.ConvertAll(c => EntryOf(c, now));
        Guid[] watched = [.. live.All.Where(c => c.IsWatchedHere).Select(c => c.Head.Id)];
        await store.PostAsync(_turn, roster, watched, cancellationToken);
        foreach (var gone in _sent.Count > roster.Count(e => e.Turn > 0) ? _sent.Keys.Except(own).ToList() : [])
            _sent.Remove(gone);
        return own.Count;
    }

    private bool AreCountersDue(AgentConnection connection, HeardReport heard, Sent sent) =>
        (heard.ArrivedAt - sent.ArrivedAt).Duration() is var gap && gap >= WatchedCounters
        && (gap >= OtherCounters || (live.Find(connection.Agent.ClusterId) is { } cluster && pacing.Of(cluster) == ReportPace.EverySecond));

    private RosterEntry EntryOf(AgentConnection connection, DateTimeOffset now)
    {
        if (!_sent.TryGetValue(connection, out var sent))
            return new(connection.Agent.Id, Turn: 0, ArrivedMs: 0, ConfirmedMs: 0);

        // After a change that is not shared yet, the agent confirms another state than the one in the database.
        if (connection.Latest is (_, var changes, var confirmedAt) && changes == sent.Changes)
            sent.ConfirmedAt = confirmedAt;
        return new(connection.Agent.Id, sent.Turn, Age(sent.ArrivedAt), Age(sent.ConfirmedAt));

        int Age(DateTimeOffset at) => (int)(now - at).TotalMilliseconds;
    }

    [LoggerMessage(LogLevel.Error, "Reports could not be shared with the other portals; trying again")]
    private static partial void NotShared(ILogger log, Exception e);

    /// <summary>The report of one connection that the database has.</summary>
    private sealed record Sent(int Turn, long Changes, DateTimeOffset ArrivedAt)
    {
        public DateTimeOffset ConfirmedAt { get; set; }
    }
}
