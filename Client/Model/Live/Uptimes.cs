using ClusterPortal.Client.Model.History;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Microsoft.Extensions.Caching.Memory;

namespace ClusterPortal.Client.Model.Live;

/// <summary>
/// Reads a cluster's <see cref="Uptime"/> once for all open pages: twice a minute, and after a failover. A page that has the cluster's
/// snapshot has the right to read its history too.
/// </summary>
public sealed class Uptimes : IDisposable
{
    private static readonly TimeSpan ReadEvery = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ReadInOutage = TimeSpan.FromSeconds(3);

    private readonly MemoryCache _readings = new(new MemoryCacheOptions());
    private readonly Lock _gate = new();

    /// <summary>A list of a hundred clusters must not take all connections to the database.</summary>
    private readonly SemaphoreSlim _readers = new(2);

    /// <param name="past">The moment that the page shows; null for the present.</param>
    public Task<Uptime> OfAsync(IPortal portal, ClusterStatus status, UptimeRange range, DateTimeOffset? past, DateTimeOffset now)
    {
        var failover = status.Failovers is [var newest, ..] ? newest : null;
        var down = ClusterView.Of(status, now).Clients.Count(outcome => outcome.State == ServedState.NotServed);
        var question = (status.Cluster.Id, range, past, failover?.Id, failover?.DowntimeMs, down);
        lock (_gate)
        {
            if (_readings.Get<Task<Uptime>>(question) is { } shared)
                return shared;
            return _readings.Set(question, ReadAsync(portal, status, range.Until(past ?? now), past), down > 0 ? ReadInOutage : ReadEvery);
        }
    }

    public void Dispose()
    {
        _readings.Dispose();
        _readers.Dispose();
    }

    private async Task<Uptime> ReadAsync(IPortal portal, ClusterStatus status, IReadOnlyList<TimeRange> periods, DateTimeOffset? past)
    {
        await _readers.WaitAsync();
        try
        {
            var rows = await portal.AvailabilityByPeriod(status.Cluster.Name, AvailabilityRow.SubjectsOf(status.Topology, ""), periods);
            var incidents = await portal.Incidents(status.Cluster.Name, new(Limit: 1, At: past));
            if (rows.Value is null || incidents.Value is null)
                return Uptime.Unread with { HasFailed = true };
            return Uptime.Of(periods, rows.Value) with { Incidents = incidents.Value.UnplannedCount };
        }
        catch (ObjectDisposedException)
        {
            // The page that asked first has been closed. That must not break the others.
            return Uptime.Unread;
        }
        finally
        {
            _readers.Release();
        }
    }
}
