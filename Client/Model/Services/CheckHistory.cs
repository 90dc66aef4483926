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

        // While the database is away, the time since the last reading is drawn as "no data".
        if ((await portal.ServerEvents(cluster, past)).Value is not { } events)
            return;
        _events = events;
        _observed = day.RealServers;
    }
}
