using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Services;

/// <summary>When a real server was out, from the events of its checks.</summary>
/// <param name="Outages">Oldest first, as parts of the time shown: 0 is its beginning, 1 is now.</param>
/// <param name="LastAt">When it last failed.</param>
public sealed record ServerHistory(IReadOnlyList<(double From, double To)> Outages, DateTimeOffset? LastAt)
{
    public static readonly TimeSpan Shown = TimeSpan.FromHours(24);

    /// <value>When the portal had results of its check, in the same parts. The rest has no data.</value>
    public IReadOnlyList<(double From, double To)> Observed { get; init; } = [];

    public TimeSpan ObservedTime => Shown * Observed.Sum(o => o.To - o.From);

    public static ServerHistory Of(
        IEnumerable<ClusterEvent> events, string service, string remote, DateTimeOffset now, IEnumerable<TimeRange>? observed = null)
    {
        var start = now - Shown;
        double Part(DateTimeOffset at) => Math.Clamp((at - start) / Shown, 0, 1);
        var outages = new List<(double, double)>();
        DateTimeOffset? since = null, last = null;
        List<(double From, double To)> known =
            [.. (observed ?? []).Select(o => (From: Part(o.From), To: Part(o.To))).Where(o => o.To > o.From)];
        var (firstData, isFirst) = (known.Select(o => o.From).DefaultIfEmpty().Min(), true);
        foreach (var e in events.Where(e => e.Data.GetValueOrDefault("service") == service && e.Data.GetValueOrDefault("server") == remote).OrderBy(e => e.Order))
        {
            if (e.Kind == EventKind.CheckFailed)
            {
                since ??= e.At;
                last = e.At;
            }
            else if (e.Kind == EventKind.CheckRecovered)
            {
                // Every director reports the same recovery. Only the first event of all can end an outage whose failure is not loaded.
                if (e.At > start && (since is not null || isFirst))
                    outages.Add((since is { } failed ? Part(failed) : Math.Min(firstData, Part(e.At)), Part(e.At)));
                (since, isFirst) = (null, false);
            }
        }

        if (since is { } open)
            outages.Add((Part(open), 1));
        return new ServerHistory(outages, last) { Observed = known };
    }
}
