using System.Net;
using System.Net.Http.Json;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live.Availability;
using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace ClusterPortal.Server.Tests.Availability;

/// <summary>The history in PostgreSQL.</summary>
[Collection(WaitingPortalCollection.Name)]
public sealed class AvailabilityHistoryTests(PortalFixture portal)
{
    private readonly string _name = Samples.Name();

    [Fact]
    [Trait("Suite", "extended")]
    public async Task An_outage_that_two_portals_saw_counts_once_and_is_in_the_backup()
    {
        var (served, began) = (PlayedCluster.Seen(Samples.Topology(_name), ObservationState.Answered), DateTimeOffset.UtcNow);
        await portal.CreateAsync(served.Topology);
        var second = await PortalFixture.BesideAsync(portal);
        await using (PlayedStatus here = new(portal, served), there = new(second, served))
        {
            await UntilAsync(vip => vip.Total.ServedMs > 15_000); // the range of the outage reaches back by less
            Array.ForEach([here, there], cluster => cluster.Show(served.Without("lb1", "web1")));
            await UntilAsync(vip => vip.Outages is [{ Ongoing: true, DurationMs: > 2_000 }]);
            await ((IAsyncLifetime)second).DisposeAsync();
            here.Show(served);
            await UntilAsync(vip => vip.Outages is [{ Ongoing: false }]);
        }

        using var user = new CliUser();
        await portal.SqlAsync($"CREATE DATABASE {_name}");
        var copy = new NpgsqlConnectionStringBuilder(portal.ConnectionString) { Database = _name }.ConnectionString;
        Assert.Equal(0, await DatabaseDump.WriteAsync(portal.ConnectionString, user.PathOf("backup"), default));
        Assert.Equal(0, await DatabaseDump.ReadAsync(copy, user.PathOf("backup"), default));
        var restored = await PortalFixture.OverAsync(portal, copy);
        var (total, live) = ((await ReadAsync(restored)).Total, restored.Live.Find(_name)!);
        Assert.InRange(total.ServedMs + total.OutageMs, 1, (DateTimeOffset.UtcNow - began).TotalMilliseconds);
        await Wait.UntilAsync(() => Task.FromResult(live.FirstStarts.IsLoaded), "the first starts are read");
        Assert.True(live.FirstStarts.HasRun("vip") && live.FirstStarts.HasJoined("web1"));

        user.Variables["CLUSTERPORTAL_URL"] = restored.Address.ToString();
        user.Variables["CLUSTERPORTAL_TOKEN"] = await restored.TokenAsync(Roles.Viewer);
        Assert.Matches(@"(?s)group +vip +[\d.]+%.*service +http +- .*vip,http +lb1 is lost.*Group vip is down",
            await user.OkAsync("availability", _name));
        await user.FailsAsync(6, "no virtual service", "availability", _name, "--service", "ht&tp");
        await ((IAsyncLifetime)restored).DisposeAsync();
    }

    [Fact]
    public async Task The_report_of_a_pause_corrects_a_gap_that_was_stored_as_a_failover()
    {
        await portal.CreateAsync(Samples.Topology(_name));
        var (store, now) = (portal.Services.GetRequiredService<AvailabilityStore>(), DateTimeOffset.UtcNow);
        var gap = new AvailabilitySpan(portal.Live.Find(_name)!.Head.Id, "group:vip", -1, ServedState.NotServed, now.AddSeconds(-4), now);
        var data = new Dictionary<string, string>(StringComparer.Ordinal) { ["durationMs"] = "4000" };
        var pause = new NetworkPause(new(1, _name, "lb1", 1, now, EventKind.NetworkPaused, EventSeverity.Warning, data));

        await store.SaveAsync([gap with { Cause = new(OutageCause.Failover, "restarted"), FailoverId = 1 }], default);
        await store.SaveAsync([gap with { Cause = new(EventKind.NetworkPaused, Sentence.Text(pause.Describe())) }], default);
        var stored = Assert.Single(await store.OutagesAsync(gap.ClusterId, KeptHistory.All(now), default));
        Assert.Equal(("The network paused for 4 s. Nothing moved.", null), (stored.Cause!.Message, stored.FailoverId));
    }

    [Fact]
    public async Task Trimming_keeps_the_newest_spans_and_turns_no_outage_into_served_time()
    {
        await portal.CreateAsync(Samples.Topology(_name));
        var (store, now) = (portal.Services.GetRequiredService<AvailabilityStore>(), DateTimeOffset.UtcNow);
        var served = new AvailabilitySpan(portal.Live.Find(_name)!.Head.Id, "group:vip", 1, ServedState.Served, now.AddDays(-40), now);
        var gaps = Enumerable.Range(1, 35).Select(day => served with
        {
            Id = -day,
            State = ServedState.NotServed,
            From = now.AddDays(-day),
            To = now.AddDays(-day).AddSeconds(1),
            Cause = new(OutageCause.Probe, "a\0b"),
        }).ToList();
        await store.SaveAsync([served, served with { Subject = "service:http" }, .. gaps], default);
        await store.CompleteAsync(gaps.Select(gap => gap with { From = gap.From.AddHours(1), To = gap.To.AddHours(1) }), default);

        await store.ForgetAsync(now.AddDays(-30), 100, 100, default);
        Assert.Equal(31, (await store.ReadAsync(served.ClusterId, [served.Subject], KeptHistory.All(now), default)).Count);
        await store.ForgetAsync(now.AddDays(-30), 100, mostPerCluster: 20, default);
        Assert.Equal(new((10 * 86_400_000) - 10_000, 9_000, 0), (await ReadAsync(portal)).Total);
        using var admin = portal.Admin();
        Assert.Equal(HttpStatusCode.BadRequest, (await admin.GetAsync($"/api/v1/clusters/{_name}/availability?limit=-1")).StatusCode);
    }

    [Fact]
    public async Task Incidents_are_paged_and_name_the_preceding_change()
    {
        await portal.CreateAsync(Samples.Topology(_name));
        var (store, now) = (portal.Services.GetRequiredService<AvailabilityStore>(), DateTimeOffset.UtcNow);
        var id = portal.Live.Find(_name)!.Head.Id;
        var gaps = Enumerable.Range(1, 25).Select(hours => now.AddHours(-hours)).Select((at, i) =>
            new AvailabilitySpan(id, "group:vip", -1 - i, ServedState.NotServed, at, at.AddSeconds(2))
            {
                Cause = new(OutageCause.Failover, "moved") { MoveCause = i == 24 ? OrderCause.Failback : OrderCause.NodeLost },
            }).ToList();
        await store.SaveAsync([new(id, "group:vip", 1, ServedState.Served, now.AddDays(-2), now), .. gaps], default);
        await store.SaveAsync([gaps[0] with { To = gaps[0].From.AddSeconds(1), IsMeasured = true, FailoverId = 7 }], default);
        await portal.SqlAsync($$"""
            CREATE TEMP TABLE second AS SELECT * FROM revisions WHERE cluster_id = '{{id}}';
            UPDATE second SET number = 2, at = '{{gaps[0].From.AddSeconds(-9):O}}';
            INSERT INTO revisions SELECT * FROM second;
            INSERT INTO events (cluster_id, node, "order", at, kind, severity, data) VALUES ('{{id}}', 'portal',
              {{Microseconds.Since1970(gaps[1].From)}}, '{{gaps[1].From:O}}', 'operator-action', 0, '{"verb": "fence", "by": "ada"}')
            """);

        using var admin = portal.Admin();
        var path = $"/api/v1/clusters/{_name}/incidents?planned=false";
        var first = (await admin.GetFromJsonAsync<IncidentPage>(path))!;
        Assert.Equal((20, 24, 1), (first.Incidents.Count, first.UnplannedCount, first.PlannedCount));
        Assert.True(first.Incidents[0] is { DowntimeMs: 1_000, Measured: true, FailoverId: 7, Change.Revision: 2 });
        Assert.True(first.Incidents is [_, { Measured: false, Change: { Action: "fence", By: "ada" } }, { Change: null }, ..]);
        Assert.True(await admin.GetFromJsonAsync<IncidentPage>($"{path}&cursor={first.Cursor}") is { Incidents.Count: 4, Cursor: null });
        Assert.Equal(first.Incidents[0].Change, (await ReadAsync(portal)).Outages[0].Change);
        Assert.Equal(HttpStatusCode.BadRequest, (await admin.GetAsync(path + "&cursor=x")).StatusCode);
    }

    private Task UntilAsync(Func<ServiceAvailability, bool> isSo) =>
        Wait.UntilAsync(async () => isSo(await ReadAsync(portal)), "the history shows it");

    private async Task<ServiceAvailability> ReadAsync(PortalFixture from)
    {
        using var admin = from.Admin();
        var history = await admin.GetFromJsonAsync<ClusterAvailability>($"/api/v1/clusters/{_name}/availability?group=vip");
        return Assert.Single(history!.Items);
    }
}
