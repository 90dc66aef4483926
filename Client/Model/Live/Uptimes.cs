using ClusterPortal.Client.Model.History;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Microsoft.Extensions.Caching.Memory;

namespace ClusterPortal.Client.Model.Live;

/// <summary>
/// Reads a cluster's <see cref="Uptime"/> once for all open pages and each <see cref="HistoryStamp"/>. A page that has the cluster's
/// snapshot has the right to read its history too.
/// </summary>
public sealed class Uptimes : IDisposable
{
    private readonly MemoryCache _readings = new(new MemoryCacheOptions());
    private readonly Lock _gate = new();

    /// <summary>A list of a hundred clusters must not take all connections to the database.</summary>
    private readonly SemaphoreSlim _readers = new(2);

    /// <param name="past">The moment that the page shows; null for the present.</param>
    public async Task<Uptime> OfAsync(IPortal portal, ClusterStatus status, UptimeRange range, DateTimeOffset? past, DateTimeOffset now)
    {
        var question = (status.Cluster.Id, range, past, HistoryStamp.Of(ClusterView.Of(status, now), now));
        var shared = Once(question);
        await ((Task)shared).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (shared.IsCompletedSuccessfully && await shared is { HasFailed: false } uptime)
            return uptime;

        // The page that asked first may have been closed or signed out, so its error says nothing about this one.
        return await Once((question, portal));

        Task<Uptime> Once(object key)
        {
            lock (_gate)
            {
                return _readings.Get<Task<Uptime>>(key)
                    ?? _readings.Set(key, ReadAsync(portal, status, range, past, now), HistoryStamp.Rarely);
            }
        }
    }

    public void Dispose()
    {
        _readings.Dispose();
        _readers.Dispose();
    }

    private async Task<Uptime> ReadAsync(IPortal portal, ClusterStatus status, UptimeRange range, DateTimeOffset? past, DateTimeOffset now)
    {
        var periods = range.Until(past ?? now);
        await _readers.WaitAsync();
        try
        {
            var rows = await portal.AvailabilityByPeriod(status.Cluster.Name, AvailabilityRow.SubjectsOf(status.Topology, ""), periods);
            if (rows.Value is null)
                return Uptime.Unread with { HasFailed = true };
            var uptime = Uptime.Of(periods, rows.Value);
            if (!range.CountsIncidents)
                return uptime;
            var incidents = await portal.Incidents(status.Cluster.Name, new(Limit: 1, At: past));
            if (incidents.Value is null)
                return Uptime.Unread with { HasFailed = true };
            return uptime with { Incidents = incidents.Value.UnplannedCount };
        }
        catch (ObjectDisposedException)
        {
            return Uptime.Unread with { HasFailed = true }; // the page has been closed
        }
        finally
        {
            _readers.Release();
        }
    }
}
