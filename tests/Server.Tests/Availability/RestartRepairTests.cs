using System.Net.Http.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live.Availability;
using ClusterPortal.Server.Tests.Manual;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace ClusterPortal.Server.Tests.Availability;

/// <summary>
/// The rows that a portal of 0.6.0 stored of real agents of 0.6.0. Node a restarts in place and the VIP is moved to b, which was stored
/// as 65 s. Node b restarts in place and is killed, which was stored as 122 s. Then a restarts in place, and its group gains a VIP.
/// </summary>
[Collection(WaitingPortalCollection.Name)]
public sealed class RestartRepairTests(PortalFixture portal)
{
    private const string Load =
        """
        WITH spans AS (
          INSERT INTO availability_spans
          SELECT $1, subject, CASE WHEN id < 0 THEN id - $3 ELSE id + $3 END, state,
            started_at + $3 * interval '1 microsecond', ended_at + $3 * interval '1 microsecond', open, cause
          FROM json_populate_recordset(NULL::availability_spans, $2::json->'spans'))
        INSERT INTO events (cluster_id, node, "order", at, kind, severity, data)
        SELECT $1, node, "order" + $3, to_timestamp(("order" + $3) / 1e6), kind, severity, data
        FROM json_populate_recordset(NULL::events, $2::json->'events') ORDER BY id
        """;

    private readonly string _name = Samples.Name();

    private ClusterHead Head => portal.Live.Find(_name)!.Head;

    private string Own => $"cluster_id = '{Head.Id}'";

    [Fact]
    public async Task A_portal_that_starts_repairs_failovers_incidents_and_availability()
    {
        await LoadAsync();
        Assert.InRange(await OutageMsAsync(portal), 187_000, 190_000);

        var upgraded = await PortalFixture.BesideAsync(portal);
        try
        {
            await Wait.UntilAsync(async () => (await MovesAsync()).TrueForAll(span => span.DowntimeBound != DowntimeBounds.AtLeast));
            var page = await GetAsync<IncidentPage>(upgraded, "incidents");
            var stories = (await GetAsync<ClusterStatus>(upgraded, "status")).Failovers.Where(story => story.From is not null).ToList();

            Assert.Equal([OrderCause.NodeLost, OrderCause.Move], stories.Select(story => story.Cause));
            Assert.Equal([false, true], page.Incidents.Select(one => one.Planned));
            Assert.Equal(stories.Select(story => (long?)story.Id), page.Incidents.Select(one => one.FailoverId));
            Assert.Equal(stories.Select(one => (long?)Math.Round(one.DowntimeMs!.Value)), page.Incidents.Select(one => one.DowntimeMs));
            Assert.InRange(await OutageMsAsync(upgraded), 4_000, 5_000);
        }
        finally
        {
            await ((IAsyncLifetime)upgraded).DisposeAsync();
        }
    }

    [Fact]
    public async Task A_record_that_was_extended_into_the_future_returns_to_its_place()
    {
        await LoadAsync();
        var right = await RepairAsync();
        await portal.SqlAsync($$"""
            UPDATE availability_spans SET ended_at = started_at + interval '20 days', cause = cause::jsonb || '{"bound": "at-least"}'
            WHERE {{Own}} AND id < 0
            """);

        Assert.Equal(Times(right), Times(await RepairAsync()));
    }

    [Fact]
    public async Task A_group_that_only_gained_a_resource_loses_its_record()
    {
        await LoadAsync();
        var moves = await MovesAsync();
        await portal.SqlAsync($"""
            INSERT INTO availability_spans
            SELECT cluster_id, subject, (SELECT -max("order") FROM events WHERE {Own} AND kind = 'group-started'),
              state, started_at, ended_at, open, cause
            FROM availability_spans WHERE {Own} AND id = {moves[0].Id}
            """);

        Assert.Equal(moves.Select(span => span.Id), (await RepairAsync()).Select(span => span.Id));
    }

    [Theory]
    [InlineData("DELETE FROM events WHERE kind = 'agent-stopped' AND")] // the restarts were crashes
    [InlineData("DELETE FROM events WHERE")] // the events have expired
    [InlineData("""UPDATE availability_spans SET cause = cause::jsonb || '{"measured": true}' WHERE""")]
    public async Task A_downtime_that_the_events_do_not_refute_stays(string change)
    {
        await LoadAsync();
        await portal.SqlAsync($"{change} {Own}");
        var stored = await MovesAsync();

        Assert.Equal(Times(stored), Times(await RepairAsync()));
    }

    private static IEnumerable<(DateTimeOffset, DateTimeOffset)> Times(List<AvailabilitySpan> spans) =>
        spans.Select(span => (span.From, span.To));

    /// <summary>As if it had happened an hour ago.</summary>
    private async Task LoadAsync()
    {
        var text = await File.ReadAllTextAsync(Path.Combine(ManualPage.Root, "tests/Server.Tests/Availability/restarts-0.6.0.json"));
        var recorded = JsonNode.Parse(text)!;
        await portal.CreateAsync(CanonicalJson.ReadStored(recorded["topology"]!.ToJsonString()) with { Name = _name });
        var shift = Microseconds.Since1970(DateTimeOffset.UtcNow.AddHours(-1)) - (long)recorded["events"]![0]!["order"]!;
        await using var command = portal.Services.GetRequiredService<NpgsqlDataSource>().Command(Load, Head.Id, text, shift);
        await command.ExecuteNonQueryAsync();
    }

    private async Task<List<AvailabilitySpan>> RepairAsync()
    {
        using var repair = ActivatorUtilities.CreateInstance<RestartRepair>(portal.Services);
        await repair.RepairAsync(Head, default);
        return await MovesAsync();
    }

    private async Task<List<AvailabilitySpan>> MovesAsync()
    {
        var always = new TimeRange(DateTimeOffset.UnixEpoch, DateTimeOffset.UtcNow.AddYears(1));
        var outages = await portal.Services.GetRequiredService<AvailabilityStore>().OutagesAsync(Head.Id, always, default);
        return [.. outages.Where(span => span.IsFromEvents).OrderBy(span => span.Id)];
    }

    private async Task<long> OutageMsAsync(PortalFixture from) =>
        (await GetAsync<ClusterAvailability>(from, "availability?group=vip")).Items[0].Total.OutageMs;

    private async Task<T> GetAsync<T>(PortalFixture from, string path)
    {
        using var admin = from.Admin();
        return (await admin.GetFromJsonAsync<T>($"/api/v1/clusters/{_name}/{path}"))!;
    }
}
