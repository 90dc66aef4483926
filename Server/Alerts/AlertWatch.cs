using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Live.Availability;
using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Alerts;

/// <summary>
/// Opens and resolves alerts for faults that last: <c>Alerts:SilenceSeconds</c> (45) and <c>Alerts:HoldSeconds</c> (15).
/// Repeats them to Alertmanager every <c>Alerts:RepeatSeconds</c> (60). Queues the events that are due as alerts.
/// </summary>
public sealed partial class AlertWatch(
    AlertStore store, SilenceStore silences, DeliveryStore deliveries, IAlertWording words, LiveClusters live, Database database,
    Audience audience, IncidentService incidents, UnstoredDeliveries unstored, IConfiguration configuration, TimeProvider time,
    ILogger<AlertWatch> log) : BackgroundService
{
    private readonly int _silence = Seconds(configuration, "Alerts:SilenceSeconds", AlertTimers.UsualSilenceSeconds);
    private readonly int _hold = Seconds(configuration, "Alerts:HoldSeconds", AlertTimers.UsualHoldSeconds);
    private readonly int _repeat = Seconds(configuration, "Alerts:RepeatSeconds", AlertPace.UsualRepeatSeconds);
    private readonly ProblemNotices _notices = new(words);
    private long? _repeatedAt;
    private Dictionary<Guid, TimedAlerts> _timers = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                if (database.Away)
                {
                    // Agents of other replicas are not heard meanwhile, so the counting starts again.
                    _timers = _timers.ToDictionary(t => t.Key, t => new TimedAlerts(_silence, _hold) { Unstored = t.Value.Unstored });
                    continue;
                }

                await RecordSentAsync(stoppingToken);
                await LookAsync(stoppingToken);
                await RepeatAsync(stoppingToken);
                await QueueEventsAsync(stoppingToken);
                await silences.EndExpiredAsync(stoppingToken);
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                database.Failed(e); // the next look finds the same changes
            }
            catch (Exception e) when (e.GetBaseException() is Npgsql.PostgresException)
            {
                NotKeptUp(log, e); // a full or read-only database must not end the portal
            }
        }
    }

    private static int Seconds(IConfiguration configuration, string setting, int otherwise) =>
        configuration.GetValue(setting, otherwise) is > 0 and <= 86_400 and var seconds
            ? seconds
            : throw new InvalidOperationException($"{setting} must be from 1 to 86400 seconds.");

    private async Task LookAsync(CancellationToken cancellationToken)
    {
        var clusters = live.All.ToList();
        _timers = clusters.ToDictionary(c => c.Head.Id, c => _timers.GetValueOrDefault(c.Head.Id) ?? new(_silence, _hold));
        var changed = clusters.Select(c => (Cluster: c, Changes: _timers[c.Head.Id].Look(c, time.GetUtcNow())))
            .Where(one => one.Changes.Count > 0).ToList();
        if (changed.Count == 0 || !await store.IsOursToDecideAsync(cancellationToken))
            return;
        foreach (var (cluster, changes) in changed)
        {
            var waits = AwaitsReportOfPause(cluster, changes.Where(change => !change.Open).Select(change => change.Alert));
            foreach (var batch in AlertBatch.Of(changes.Where(change => change.Open || !waits), OpenIn(cluster)))
            {
                if (await StoreAsync(cluster, batch, batch.TakesEvents, cancellationToken))
                    continue;
                foreach (var alert in batch.Alerts) // one odd alert or event must not hold back the others
                    await StoreAsync(cluster, batch with { Alerts = [alert] }, withEvents: false, cancellationToken);
            }
        }
    }

    /// <summary>The end of a pause's alert gives its length and what moved, which the agents report some seconds later.</summary>
    private bool AwaitsReportOfPause(LiveCluster cluster, IEnumerable<ClusterAlert> ending) =>
        ending.Any(alert => AlertingEvents.MayStandForPause(alert.Kind))
        && NetworkPause.MayBeReported(cluster.Events, Microseconds.Since1970(time.GetUtcNow()));

    /// <summary>As one message.</summary>
    private async Task<bool> StoreAsync(LiveCluster cluster, AlertBatch batch, bool withEvents, CancellationToken cancellationToken)
    {
        var (alerts, open) = batch;
        try
        {
            var (head, now) = (cluster.Head, time.GetUtcNow());
            var endsOutage = !open && alerts.Any(alert => ClientOutcome.IsOutage(alert.Kind));
            var recent = KeptHistory.LastDays(now);
            var recorded = endsOutage ? await incidents.OfEachSubjectAsync(cluster, "", recent, at: null, cancellationToken) : [];
            var changed = _notices.WithEffects(head.Name, batch);
            var backlog = _timers[head.Id].Unstored;
            if (database.Full || !backlog.IsEmpty)
            {
                var dated = backlog.Add(cluster.Snapshots.Now, changed, open, now);
                var notices = dated.Where(alert => !alert.Silenced).Select(Describe).ToList();
                foreach (var to in audience.Of(head.Topology))
                    unstored.Queue(head.Id, to, notices, repeats: false);
                return true;
            }

            cluster.Happened(await store.SetAsync(head, changed, open, audience.Of(head.Topology), Describe,
                withEvents ? Describing(cluster) : null, cancellationToken));
            return true;

            Notice Describe(ClusterAlert stored) => words.InBothLanguages(own => open
                ? new ProblemNotices(own).Firing(head.Name, stored)
                : ProblemNotices.AsRecorded(End(cluster, stored, now, own), recorded));
        }
        catch (Exception e) when (e is not OperationCanceledException && !Database.IsAway(e))
        {
            NotStored(log, alerts[0].Kind, cluster.Head.Name, e); // one cluster's odd report must not end the watch over all
            return false;
        }
    }

    private Notice End(LiveCluster cluster, ClusterAlert alert, DateTimeOffset now, IAlertWording language)
    {
        var endedAt = now.AddSeconds(-_timers[cluster.Head.Id].Timers.SecondsGone(alert));
        var end = new ProblemNotices(language).Resolved(cluster.Head.Name, alert, endedAt);
        if (!AlertingEvents.MayStandForPause(alert.Kind))
            return end;
        var pause = NetworkPause.Around(Microseconds.Since1970(alert.OpenedAt), cluster.Events);
        return pause is null || pause.HasCutOffOneNode(cluster.Events) ? end : end with { Cause = language.Say(pause.Describe()) };
    }

    private IReadOnlyList<ClusterAlert> OpenIn(LiveCluster cluster) =>
        _timers.TryGetValue(cluster.Head.Id, out var timers) ? timers.Unstored.ApplyTo(cluster.Snapshots.Now).Alerts.Open : [];

    /// <summary>Once the disk has room again, stores what was sent without the database.</summary>
    private async Task RecordSentAsync(CancellationToken cancellationToken)
    {
        if (database.Full)
            return;
        foreach (var (id, timers) in _timers.Where(t => !t.Value.Unstored.IsEmpty))
        {
            if (live.Find(id) is { } cluster)
                await timers.Unstored.StoreAsync((alert, open, at) => RecordAsync(cluster, alert, open, at, cancellationToken));
        }
    }

    private async Task RecordAsync(
        LiveCluster cluster, ClusterAlert alert, bool open, DateTimeOffset at, CancellationToken cancellationToken)
    {
        try
        {
            cluster.Happened(await store.RecordAsync(cluster.Head, alert, open, at, cancellationToken));
        }
        catch (Exception e) when (e is not OperationCanceledException && !Database.IsAway(e))
        {
            NotStored(log, alert.Kind, cluster.Head.Name, e);
        }
    }

    /// <summary>Events wait for the message of an incident or of its end, or for the report of a pause, for at most two holds.</summary>
    private async Task QueueEventsAsync(CancellationToken cancellationToken)
    {
        var now = Microseconds.Since1970(time.GetUtcNow());
        var recovering = live.All.Where(cluster => NetworkPause.MayBeReported(cluster.Events, now)).Select(cluster => cluster.Head.Id);
        Guid[] held = [.. _timers.Where(one => one.Value.Timers.HoldsEvents).Select(one => one.Key), .. recovering];
        foreach (var id in await deliveries.DueAsync(held, TimeSpan.FromSeconds(2 * _hold), cancellationToken))
        {
            var cluster = live.Find(id);
            try
            {
                await deliveries.QueueEventsAsync(id, cluster?.Head.Name ?? "", audience.Of(cluster?.Head.Topology),
                    Describing(cluster), cancellationToken);
            }
            catch (Exception e) when (e is not OperationCanceledException && !Database.IsAway(e))
            {
                NotStored(log, Notice.Event, cluster?.Head.Name ?? "", e);
            }
        }
    }

    private DescribeEvents Describing(LiveCluster? cluster) => (events, earlier) =>
    {
        if (cluster?.Snapshots.Now is not { } status)
            return [];
        var silencing = new Silencing(ClusterView.Of(status), time.GetUtcNow());
        var isDeploying = ClusterView.Of(status) is { Reports.Count: > 0 } view && Deployment.IsFirst(view, cluster.FirstStarts);
        var history = cluster.Events;
        var isPausedNow = NetworkSilence.IsTotal(ClusterView.Of(status));
        var news = events.Where(e => !FactEvent.IsFact(e.Kind) && !AlertingEvents.IsAlertedPause(e, history))
            .Where(e => !AlertingEvents.IsSymptomOfPause(e, history, isPausedNow));
        var isStart = news.ToLookup(e => e.Kind == EventKind.GroupStarted);
        var moves = cluster.History.Arrivals(isStart[true]).Where(arrival => !AlertingEvents.IsToldByPause(arrival, history))
            .Select(arrival => arrival.AsMove())
            .Concat(cluster.History.Moves.WatchedMovesEndedBy(events.Select(e => e.Id).ToHashSet())).ToList();
        return silencing.CoversCluster || isDeploying ? [] :
        [
            .. words.AllInBothLanguages(own => new FailoverNotices(own).Of(moves, status, silencing)),
            .. words.AllInBothLanguages(own => new EventNotices(own, ClusterView.Of(status)).Of(isStart[false], earlier)),
        ];
    };

    private async Task RepeatAsync(CancellationToken cancellationToken)
    {
        if (_repeatedAt is { } last && Math.Round(time.GetElapsedTime(last).TotalSeconds) < _repeat)
            return;
        _repeatedAt = time.GetTimestamp();
        var due = live.All.SelectMany(c => audience.Of(c.Head.Topology)
            .Where(r => r.NeedsRepeats && OpenIn(c).Count > 0)
            .Select(r => (c, r))).ToList();
        if (due.Count == 0 || !await store.IsOursToDecideAsync(cancellationToken))
            return;
        foreach (var (cluster, to) in due)
        {
            var head = cluster.Head;
            if (database.Full)
                unstored.Queue(head.Id, to, [.. OpenIn(cluster).Where(alert => !alert.Silenced).Select(Firing)], repeats: true);
            else
                await deliveries.QueueRepeatAsync(head.Id, to, Firing, cancellationToken);

            Notice Firing(ClusterAlert alert) => _notices.Firing(head.Name, alert);
        }
    }

    [LoggerMessage(LogLevel.Error, "Silences could not be ended, or alerts repeated; trying again")]
    private static partial void NotKeptUp(ILogger log, Exception e);

    [LoggerMessage(LogLevel.Error, "The alert {Kind} of {Cluster} could not be stored")]
    private static partial void NotStored(ILogger log, string kind, string cluster, Exception e);
}
