using ClusterPortal.Server.Data;
using ClusterPortal.Server.Tests.Accounts;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Availability;

[Collection(PortalCollection.Name)]
public sealed class HistoryRangeTests(PortalFixture portal)
{
    [Fact]
    public async Task An_outage_over_midnight_is_divided_between_its_days_and_only_the_clusters_viewers_see_it()
    {
        var name = Samples.Name();
        await portal.CreateAsync(Samples.Topology(name));
        var midnight = new DateTimeOffset(DateTime.UtcNow.Date.AddDays(-5)).ToOffset(TimeSpan.FromHours(8));
        TimeRange[] days = [.. Enumerable.Range(-1, 3).Select(day => new TimeRange(midnight.AddDays(day), midnight.AddDays(day + 1)))];
        var served = new AvailabilitySpan(portal.Live.Find(name)!.Head.Id, "group:vip", 1, ServedState.Served, days[0].From, days[1].To);
        var gap = new AvailabilitySpan(
            served.ClusterId, "group:vip", -1, ServedState.NotServed, midnight.AddSeconds(-2), midnight.AddSeconds(3))
        {
            Cause = new(OutageCause.Probe, "no answer"),
        };
        await portal.Services.GetRequiredService<AvailabilityStore>().SaveAsync([served, gap], default);

        await using var viewer = new DashboardUser(portal, Roles.Viewer, [name]);
        var row = Assert.Single((await viewer.Pages.AvailabilityByPeriod(name, [(SubjectKind.Group, "vip")], days)).Value!);
        Assert.Equal([new(86_398_000, 2_000, 0), new(86_397_000, 3_000, 0), new(0, 0, 0)], row.Periods);
        Assert.Equal(5_000, Assert.Single((await viewer.Pages.FindIncidents(name, new(), days[1])).Value!.Rows).DowntimeMs);
        Assert.Empty((await viewer.Pages.FindIncidents(name, new(), days[2])).Value!.Rows);
        Assert.Empty((await viewer.Pages.FindIncidents(name, new() { Subject = "http" }, days[1])).Value!.Rows);

        await using var other = new DashboardUser(portal, Roles.Admin, ["other"]);
        Assert.Equal(Codes.Forbidden, (await other.Pages.FindIncidents(name, new(), days[1])).Error?.Code);
        Assert.Equal(Codes.Forbidden, (await other.Pages.AvailabilityByPeriod(name, [(SubjectKind.Group, "vip")], days)).Error?.Code);
    }
}
