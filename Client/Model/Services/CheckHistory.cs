using System.Data.Common;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Services;

/// <summary>A page's copy of the last day's health checks of one service. It is read again twice a minute.</summary>
public sealed class CheckHistory
{
    private readonly TrafficFeed _day = new();
    private IReadOnlyList<ClusterEvent> _events = [];
    private IReadOnlyList<ObservedServer> _observed = [];

    public ServerHistory Of(string service, string remote, DateTimeOffset now) =>
        ServerHistory.Of(_events, service, remote, now, _observed.FirstOrDefault(server => server.RealServer == remote)?.Checked);

    public async Task FollowAsync(IPortal portal, string cluster, string service, DateTimeOffset? past, DateTimeOffset now)
    {
        var isNew = await _day.FollowAsync(portal, (cluster, service, (int)ServerHistory.Shown.TotalHours, null, past), now);
        if (!isNew || _day.History is not { } day)
            return;
        try
        {
            var failed = await portal.Events(cluster, new(Kind: EventKind.CheckFailed, At: past));
            var recovered = await portal.Events(cluster, new(Kind: EventKind.CheckRecovered, At: past));
            _events = [.. failed.Events, .. recovered.Events];
            _observed = day.RealServers;
        }
        catch (Exception e) when (e is DbException || e.InnerException is DbException)
        {
            // The page's frame says that the database is away. The time since the last reading is drawn as "no data".
        }
    }
}
