using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model.History;

/// <summary>Decides when a reading of a cluster's history is stale: once the cluster has another stamp than it had then.</summary>
/// <param name="Failover">The newest one, with its downtime, so that no list shows another figure than the headline.</param>
/// <param name="Down">How many groups and services have an outage.</param>
/// <param name="CalmSince">When the last change of service was stored; the far future while it may not be.</param>
/// <param name="Period">Counts the pauses between readings.</param>
internal sealed record HistoryStamp(long? Failover, double? DowntimeMs, int Down, DateTimeOffset CalmSince, long Period)
{
    public static readonly TimeSpan Rarely = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Often = TimeSpan.FromSeconds(3);

    /// <summary>The portal has stored a gap by then.</summary>
    private static readonly TimeSpan Stored = TimeSpan.FromSeconds(10);

    public static HistoryStamp Of(ClusterView view, DateTimeOffset now)
    {
        var newest = view.Status.Failovers is [var first, ..] ? first : null;
        var down = view.Clients.Count(one => one.State == ServedState.NotServed);
        var calmSince = LastChange(view.Status.Recent ?? RecentService.None) + Stored;
        if (down > 0 || now < calmSince)
            return new(newest?.Id, newest?.DowntimeMs, down, DateTimeOffset.MaxValue, now.UtcTicks / Often.Ticks);
        return new(newest?.Id, newest?.DowntimeMs, down, calmSince, now.UtcTicks / Rarely.Ticks);
    }

    private static DateTimeOffset LastChange(RecentService recent) => recent.Groups.Values
        .SelectMany(group => group.Levels.TakeLast(1), (_, level) => level.From)
        .Concat(recent.Gaps.Select(gap => gap.To ?? gap.From))
        .DefaultIfEmpty().Max();
}
