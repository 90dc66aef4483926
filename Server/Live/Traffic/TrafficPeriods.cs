namespace ClusterPortal.Server.Live.Traffic;

/// <summary>The two resolutions in which traffic is stored, and how long each is kept.</summary>
public static class TrafficPeriods
{
    public static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    public static readonly TimeSpan Quarter = TimeSpan.FromMinutes(15);

    public static readonly TimeSpan MinutesKept = TimeSpan.FromHours(6.25);
    public static readonly TimeSpan QuartersKept = TimeSpan.FromHours(Shared.Contracts.TrafficHistory.MostHours + 1);

    /// <summary>The start of the period that holds this time, in UTC.</summary>
    public static DateTimeOffset Floor(DateTimeOffset at, TimeSpan period) =>
        new(at.UtcTicks - (at.UtcTicks % period.Ticks), TimeSpan.Zero);
}
