using System.Globalization;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.Daemon.Alerting;

/// <summary>What one look at the cluster has to tell.</summary>
/// <param name="Open">The open alerts after these messages.</param>
/// <param name="ToldMoves">See <see cref="AlertRecord.ToldMoves"/>.</param>
internal sealed record AlertNews(
    IReadOnlyList<ClusterAlert> Open, IReadOnlyDictionary<string, long> ToldMoves, IReadOnlyList<IReadOnlyList<Notice>> Messages);

/// <summary>Applies the portal's rule for alerts to what a node sees, for as long as that node is the one to send them.</summary>
internal sealed class MemberAlerts(UntoldMoves moves)
{
    /// <summary>The record travels between the members. Further problems are told when others have ended.</summary>
    private const int MostOpen = 500;

    private readonly AlertTimers _timers = new(AlertTimers.UsualSilenceSeconds, AlertTimers.UsualHoldSeconds);
    private readonly ProblemNotices _notices = new(NodeWording.English);

    /// <summary>Those of the last look, which date the present ones.</summary>
    private IReadOnlyList<ClusterProblem>? _problems;

    /// <value>Nothing is being timed, so the next look need not come within a second.</value>
    public bool IsIdle => _timers.IsIdle && moves.IsIdle;

    /// <summary>Null: nothing is new.</summary>
    public AlertNews? Look(ClusterView seen, AlertRecord record)
    {
        var now = seen.Status.At;
        var open = record is { Open: [], Problems.Count: > 0 } ? OfKeys(record.Problems, seen.Status) : record.Open;
        var status = seen.Status with { Problems = _problems ?? seen.Status.Problems, Alerts = new(open, []) };
        var view = ClusterView.Of(status, now);
        _problems = view.Problems;
        moves.Look(view);
        var news = new AlertNews(open, moves.WithNewNodes(view, record.ToldMoves), []);
        foreach (var batch in AlertBatch.Of(_timers.Look(status, now), open))
            news = With(batch, news, view);
        if (moves.IsDue(_timers.HoldsEvents))
        {
            var (notices, told) = TakeMoves(view, news);
            news = news with { ToldMoves = told, Messages = [.. news.Messages, .. AlertPace.Messages(notices, now)] };
        }

        var isSame = ReferenceEquals(news.Open, record.Open) && ReferenceEquals(news.ToldMoves, record.ToldMoves);
        return isSame ? null : news;
    }

    public List<Notice> Firing(string cluster, AlertRecord record) =>
        [.. record.Open.Where(alert => !alert.Silenced).Select(alert => _notices.Firing(cluster, alert))];

    /// <summary>0.7.0 stored only the keys of the problems that it had told, with planned work, and without their effects.</summary>
    private static List<ClusterAlert> OfKeys(IReadOnlyList<string> keys, ClusterStatus status)
    {
        var lasting = AlertConditions.Of(status, status.At, AlertTimers.UsualSilenceSeconds)
            .Where(alert => keys.Contains(alert.Key, StringComparer.Ordinal) || keys.Contains(alert.Incident(), StringComparer.Ordinal))
            .DistinctBy(AlertTimers.Key).Select(alert => alert with { OpenedAt = status.At }).ToList();
        var ended = keys.Except([Notice.Critical, .. lasting.Select(alert => alert.Key)], StringComparer.Ordinal);
        var alerts = ended.Select(key => OfKey(key, status.At));
        return [.. lasting, .. alerts.Where(alert => alert.Kind is not (ProblemCode.NodeStandby or ProblemCode.NodeMaintenance))];
    }

    private static ClusterAlert OfKey(string key, DateTimeOffset now)
    {
        var parts = key.Split(':', 2);
        var data = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["message"] = key,
            ["since"] = now.ToString("O", CultureInfo.InvariantCulture),
        };
        return new(parts[0], parts.ElementAtOrDefault(1) ?? "", now, data);
    }

    private AlertNews With(AlertBatch batch, AlertNews news, ClusterView view)
    {
        var (cluster, now) = (view.Status.Cluster.Name, view.Status.At);
        var others = news.Open.ExceptBy(batch.Alerts.Select(AlertTimers.Key), AlertTimers.Key).ToList();
        var changed = batch.Opens
            ? _notices.WithEffects(cluster, batch).Take(MostOpen - others.Count).Select(alert => alert with { OpenedAt = now }).ToList()
            : batch.Alerts;
        if (changed.Count == 0)
            return news;
        var notices = changed.Where(alert => !alert.Silenced).Select(Describe).ToList();
        var after = news with { Open = batch.Opens ? [.. others, .. changed] : others };
        if (notices.Count == 0)
            return after;
        var (moved, told) = batch.TakesEvents ? TakeMoves(view, news) : ([], news.ToldMoves);
        return after with { ToldMoves = told, Messages = [.. news.Messages, .. notices.Concat(moved).Chunk(Alert.MostNotices)] };

        Notice Describe(ClusterAlert alert) => batch.Opens
            ? _notices.Firing(cluster, alert)
            : _notices.Resolved(cluster, alert, now.AddSeconds(-_timers.SecondsGone(alert)));
    }

    private (List<Notice> Notices, IReadOnlyDictionary<string, long> Told) TakeMoves(ClusterView view, AlertNews news)
    {
        var (untold, told) = moves.Take(view, news.ToldMoves);
        return ([.. new FailoverNotices(NodeWording.English).Of(untold, view.Status, new Silencing(view, view.Status.At))], told);
    }
}
