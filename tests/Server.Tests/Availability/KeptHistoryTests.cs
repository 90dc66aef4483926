using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live.Availability;
using ClusterPortal.Server.Tests.Accounts;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Server.Tests.Failovers;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Availability;

/// <summary>Incidents and their timelines, long after their events have gone.</summary>
[Collection(PortalCollection.Name)]
public sealed class KeptHistoryTests(PortalFixture portal)
{
    private static readonly DateTimeOffset ThreeYearsAgo = new(DateTime.UtcNow.Date.AddMonths(-36).AddDays(15 - DateTime.UtcNow.Day));

    private readonly string _name = Samples.Name();

    [Fact]
    public async Task An_outage_of_three_years_ago_is_reported_for_its_month_and_not_for_the_last_30_days()
    {
        await StoreOutageAsync(ThreeYearsAgo);
        using var admin = portal.Admin();
        var period = $"from={ThreeYearsAgo.AddDays(-1).UtcDateTime:O}&to={ThreeYearsAgo.AddDays(1).UtcDateTime:O}";

        var then = await admin.GetFromJsonAsync<IncidentPage>($"/api/v1/clusters/{_name}/incidents?{period}");
        Assert.Equal(5_000, Assert.Single(then!.Incidents).DowntimeMs);
        var intoIt = $"from={ThreeYearsAgo.AddDays(-1).UtcDateTime:O}&to={ThreeYearsAgo.AddSeconds(2).UtcDateTime:O}";
        Assert.NotNull((await admin.GetFromJsonAsync<IncidentPage>($"/api/v1/clusters/{_name}/incidents?{intoIt}"))!.Incidents[0].EndedAt);
        Assert.Empty((await admin.GetFromJsonAsync<IncidentPage>($"/api/v1/clusters/{_name}/incidents"))!.Incidents);
        var backwards = await admin.GetAsync($"/api/v1/clusters/{_name}/availability?from=2026-02-01&to=2026-01-01");
        Assert.Equal(HttpStatusCode.BadRequest, backwards.StatusCode);

        using var user = new CliUser();
        user.Variables["CLUSTERPORTAL_URL"] = portal.Address.ToString();
        user.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Viewer);
        var month = ThreeYearsAgo.ToString("yyyy-MM", CultureInfo.InvariantCulture);
        Assert.Matches(@"(?s)group +vip +99\.99.*lb1 was lost", await user.OkAsync("availability", _name, "--month", month));
        await user.FailsAsync(6, "no virtual service", "availability", _name, "--month", month, "--service", "htpp");
        await user.FailsAsync(1, "no record of that month", "availability", _name, "--month", "2001-01");
        await user.FailsAsync(2, "such as 2026-12", "availability", _name, "--month", "December");
    }

    [Fact]
    public async Task An_old_incident_keeps_its_timeline_for_the_viewers_of_its_cluster()
    {
        await StoreOutageAsync(ThreeYearsAgo);
        var oldest = KeptHistory.All(DateTimeOffset.UtcNow).From;
        await portal.Services.GetRequiredService<TimelineStore>().ForgetAsync(oldest, TimelineStore.MostPerCluster, default);
        await using var viewer = new DashboardUser(portal, Roles.Viewer, [_name]);
        await using var other = new DashboardUser(portal, Roles.Admin, ["other"]);

        var byTime = (await viewer.Pages.IncidentAt(_name, ThreeYearsAgo.AddSeconds(-3))).Value!;
        var byFailover = (await viewer.Pages.IncidentOfFailover(_name, 7)).Value!;
        Assert.All([byTime, byFailover], record => Assert.Equal((5_000, "lb2"), (record.Incident!.DowntimeMs, record.Timeline!.To)));
        Assert.Null((await viewer.Pages.IncidentAt(_name, ThreeYearsAgo.AddHours(1))).Value!.Incident);
        Assert.Equal(Codes.Forbidden, (await other.Pages.IncidentAt(_name, ThreeYearsAgo)).Error?.Code);
    }

    [Fact]
    public async Task An_incident_lists_what_people_did_after_it()
    {
        var began = DateTimeOffset.UtcNow.AddMinutes(-10);
        await StoreOutageAsync(began);
        await using var user = new DashboardUser(portal, Roles.Operator);
        Assert.True((await user.Pages.Silence(_name, "lb1", 5, "new disk")).Ok);

        var record = (await user.Pages.IncidentAt(_name, began)).Value!;
        var note = Assert.Single(record.Notes);
        Assert.Equal((user.Name, AuditAction.SilenceAlerts, null), (note.Who, note.What, note.Address));
        Assert.Equal(1, Assert.Single(record.Revisions).Number);
    }

    [Fact]
    public async Task The_timeline_of_a_failover_is_stored_from_the_events_of_its_agents()
    {
        await portal.CreateAsync(Samples.Topology(_name));
        await using var first = await TestAgent.ConnectAsync(portal, _name, "lb1");
        await using var second = await TestAgent.ConnectAsync(portal, _name, "lb2");
        var now = Microseconds.Since1970(DateTimeOffset.UtcNow);
        var began = now - 10_000_000;
        await first.EventsAsync(
            TestAgent.Event(1, EventKind.GroupStarted, began, ("group", "vip")),
            TestAgent.Event(2, EventKind.SignalChanged, began + 1, PlayedFacts.Holds("lb1", "vip", holds: true, began, began)));
        await second.EventsAsync(
            TestAgent.Event(1, EventKind.NodeDead, now, ("peer", "lb1"), ("sinceMs", "2000")),
            TestAgent.Event(2, EventKind.GroupStarting, now + 400, ("group", "vip")),
            TestAgent.Event(3, EventKind.GroupStarted, now + 500, ("group", "vip")),
            TestAgent.Event(4, EventKind.SignalChanged, now + 501, PlayedFacts.Holds("lb1", "vip", holds: false, now - 2_000_000, now)),
            TestAgent.Event(5, EventKind.SignalChanged, now + 502, PlayedFacts.Holds("lb2", "vip", holds: true, now + 400, now + 500)));
        var status = await portal.UntilAsync(_name, seen => seen.Failovers is [{ To: "lb2" }, ..]);

        var timelines = portal.Services.GetRequiredService<TimelineStore>();
        var id = status.Failovers[0].Id;
        await Wait.UntilAsync(
            async () => await timelines.FindAsync(status.Cluster.Id, id, default) is { Story: { From: "lb1", To: "lb2" } },
            "the timeline is stored");
    }

    private async Task StoreOutageAsync(DateTimeOffset at)
    {
        await portal.CreateAsync(Samples.Topology(_name));
        var cluster = portal.Live.Find(_name)!.Head.Id;
        var served = new AvailabilitySpan(cluster, "group:vip", 1, ServedState.Served, at.AddDays(-1), at.AddMinutes(5));
        var gap = new AvailabilitySpan(cluster, "group:vip", -7, ServedState.NotServed, at, at.AddSeconds(5))
        {
            Cause = new(OutageCause.Failover, "lb1 was lost"),
            FailoverId = 7,
            Timeline = new() { Id = 7, Group = "vip", From = "lb1", To = "lb2", Cause = "node-dead", StartedAt = at, Finished = true },
        };
        await portal.Services.GetRequiredService<AvailabilityStore>().SaveAsync([served, gap], default);
        await portal.Services.GetRequiredService<TimelineStore>().SaveAsync([gap], default);
    }
}
