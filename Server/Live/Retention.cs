using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live.Availability;

namespace ClusterPortal.Server.Live;

/// <summary>
/// Events older than <c>Retention:EventDays</c> (90 unless set) are forgotten, some thousand at a time; pictures of clusters after
/// <c>Retention:PictureDays</c> (7), or when a cluster has more than <c>Retention:PictureMegabytes</c> (64) of them;
/// availability and timelines after three years.
/// </summary>
public sealed partial class Retention(
    EventStore events, PictureStore pictures, AvailabilityStore availability, TimelineStore timelines, IConfiguration configuration,
    TimeProvider time, ILogger<Retention> log) : BackgroundService
{
    private const int AtOnce = 5_000;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var keep = TimeSpan.FromDays(configuration.GetValue("Retention:EventDays", 90));
        var keepPictures = TimeSpan.FromDays(configuration.GetValue("Retention:PictureDays", 7));
        var mostBytes = configuration.GetValue("Retention:PictureMegabytes", 64L) * 1024 * 1024;
        using var timer = new PeriodicTimer(TimeSpan.FromMinutes(10), time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                while (await events.ForgetAsync(time.GetUtcNow() - keep, AtOnce, stoppingToken) == AtOnce)
                    await Task.Delay(TimeSpan.FromMilliseconds(200), time, stoppingToken);
                await pictures.ForgetAsync(time.GetUtcNow() - keepPictures, mostBytes, stoppingToken);
                var oldest = KeptHistory.All(time.GetUtcNow()).From;
                await availability.ForgetAsync(oldest, AvailabilityStore.MostPerSubject, AvailabilityStore.MostPerCluster, stoppingToken);
                await timelines.ForgetAsync(oldest, TimelineStore.MostPerCluster, stoppingToken);
            }
            catch (Exception e) when (Database.IsAway(e) || e is Npgsql.PostgresException { IsTransient: true })
            {
                Later(log, e.Message);
            }
        }
    }

    [LoggerMessage(LogLevel.Information, "Could not delete old events; trying again later: {Reason}")]
    private static partial void Later(ILogger log, string reason);
}
