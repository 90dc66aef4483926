using System.Net;
using System.Net.Http.Json;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live.Traffic;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Server.Tests.Traffic;

[Collection(PortalCollection.Name)]
public sealed class TrafficHistoryTests(PortalFixture portal)
{
    private readonly string _cluster = Samples.Name();

    private TrafficStore Store => portal.Services.GetRequiredService<TrafficStore>();

    private string Url => $"/api/v1/clusters/{_cluster}/virtual-services/http/traffic";

    [Fact]
    public async Task Two_replicas_record_one_history_with_its_gaps_in_every_range()
    {
        var start = TrafficPeriods.Floor(DateTimeOffset.UtcNow.AddHours(-3), TimeSpan.FromHours(1));
        var directors = new Directors(await CreateAsync(), start);
        var (first, second) = (new TrafficMeter(), new TrafficMeter());
        directors.Run(9, first);
        directors.Run(81, first, second);
        directors.Run(90);
        directors.Run(90, second);
        await Store.AddMinutesAsync([.. directors.Rows(second)], CancellationToken.None);
        await Store.AddMinutesAsync([.. directors.Rows(first)], CancellationToken.None);

        var minutes = await ReadAsync("?hours=6");
        AssertKnown([.. Enumerable.Range(0, 15), .. Enumerable.Range(30, 15)], minutes, start);
        Assert.Equal(
            [new(start, start.AddMinutes(15)), new TimeRange(start.AddMinutes(30), start.AddMinutes(45))],
            Assert.Single(minutes.RealServers).Checked);
        await RollUpAsync(DateTimeOffset.UtcNow);
        await RollUpAsync(DateTimeOffset.UtcNow);
        AssertKnown([0, 30], await ReadAsync("?hours=24"), start);
        AssertKnown([0], await ReadAsync("?hours=168&realServer=" + Directors.Server), start);
    }

    [Fact]
    public async Task Minutes_outlive_their_table_as_quarters_until_they_are_too_old_or_too_many()
    {
        var id = await CreateAsync();
        var start = TrafficPeriods.Floor(DateTimeOffset.UtcNow.AddDays(-2), TrafficPeriods.Quarter);
        var always = new TimeRange(start.AddDays(-30), start.AddDays(30));
        var rows = new List<TrafficRow>();
        foreach (var from in new[] { start.AddDays(-6), start })
        {
            var (directors, meter) = (new Directors(id, from), new TrafficMeter());
            directors.Run(270, meter);
            rows.AddRange(directors.Rows(meter));
        }

        // Repeated if the portal's own rollup has deleted these old minutes in between.
        await Wait.UntilAsync(
            async () =>
            {
                await Store.AddMinutesAsync(rows, CancellationToken.None);
                await RollUpAsync(DateTimeOffset.UtcNow);
                return (await Store.QuartersAsync(id, "http", always, CancellationToken.None)).Count >= 3;
            },
            "the quarters are stored");
        Assert.Empty(await Store.MinutesAsync(id, "http", always, CancellationToken.None));
        var quarters = await Store.QuartersAsync(id, "http", always, CancellationToken.None);
        Assert.Equal(3, quarters.Count);
        var end = Uri.EscapeDataString(start.AddHours(1).ToOffset(TimeSpan.FromHours(8)).ToString("O"));
        AssertKnown([0, 15, 30], await ReadAsync("?at=" + end), start);

        await Store.ForgetAsync(always.From, always.From, mostBytes: (quarters[0].Content.Length * 5) / 2, CancellationToken.None);
        AssertKnown([15, 30], await ReadAsync("?hours=72"), start);
    }

    [Fact]
    public async Task Failovers_and_revisions_are_marked()
    {
        await CreateAsync();
        await using var first = await TestAgent.ConnectAsync(portal, _cluster, "lb1");
        await using var second = await TestAgent.ConnectAsync(portal, _cluster, "lb2");
        await first.EventsAsync(TestAgent.Event(1, EventKind.GroupStarted, 1, ("group", "vip")));
        await second.EventsAsync(TestAgent.Event(1, EventKind.GroupStarted, 2, ("group", "other")));
        await second.EventsAsync(TestAgent.Event(2, EventKind.GroupStarted, 3, ("group", "vip")));
        var history = await ReadAsync("");
        Assert.Equal(["revision 1", "start lb1", "failover lb2"], history.Marks.Select(m => $"{m.Kind} {m.Label}"));
        Assert.All(history.Total.ConnectionsPerSecond, value => Assert.Null(value));
    }

    [Theory]
    [InlineData(OrderCause.Failback, "start lb2")]
    [InlineData(OrderCause.Move, "start lb2")]
    [InlineData(OrderCause.NodeLost, "failover lb2")]
    public async Task A_planned_move_is_not_marked_as_a_failover(string cause, string mark)
    {
        await CreateAsync();
        await using var first = await TestAgent.ConnectAsync(portal, _cluster, "lb1");
        await using var second = await TestAgent.ConnectAsync(portal, _cluster, "lb2");
        await first.EventsAsync(TestAgent.Event(1, EventKind.GroupStarted, 1, ("group", "vip")));
        await first.EventsAsync(TestAgent.Event(2, EventKind.OrderGiven, 2, ("group", "vip"), ("target", "lb2"), ("cause", cause)));
        await second.EventsAsync(TestAgent.Event(1, EventKind.GroupStarted, 3, ("group", "vip")));
        await first.EventsAsync(TestAgent.Event(3, EventKind.GroupStarted, 4, ("group", "vip")));

        var history = await ReadAsync("");

        Assert.Equal(["revision 1", "start lb1", mark, "failover lb1"], history.Marks.Select(m => $"{m.Kind} {m.Label}"));
    }

    [Theory]
    [InlineData("?hours=0", HttpStatusCode.BadRequest)]
    [InlineData("?hours=169", HttpStatusCode.BadRequest)]
    [InlineData("?realServer=192.0.2.99:80", HttpStatusCode.NotFound)]
    [InlineData("?realServer=192.0.2.22:80&at=0001-01-01T00:00:00Z", HttpStatusCode.OK)]
    [InlineData("?at=9999-12-31T00:00:00Z", HttpStatusCode.OK)]
    public async Task Odd_questions_get_a_proper_answer(string query, HttpStatusCode expected)
    {
        await CreateAsync();
        using var admin = portal.Admin();
        Assert.Equal(expected, (await admin.GetAsync(Url + query)).StatusCode);
    }

    /// <summary>The steps with data, as minutes after the start; each must have the true means.</summary>
    private static void AssertKnown(int[] minutes, TrafficHistory history, DateTimeOffset start)
    {
        var (total, server) = (history.Total, Assert.Single(history.Servers));
        var known = Enumerable.Range(0, total.ConnectionsPerSecond.Count).Where(i => total.ConnectionsPerSecond[i] is not null).ToList();
        Assert.All(known, i => Assert.Equal(
            (100d, 500d, 40_000d, 30d, 2.5),
            (total.ConnectionsPerSecond[i]!.Value, total.InPacketsPerSecond[i]!.Value, server.InBytesPerSecond[i]!.Value,
                server.ActiveConnections[i]!.Value, server.CheckMs[i]!.Value)));
        Assert.Equal(minutes, known.Select(i => (int)(history.From.AddSeconds((double)i * history.StepSeconds) - start).TotalMinutes));
    }

    private async Task RollUpAsync(DateTimeOffset now)
    {
        using var rollup = new TrafficRollup(
            Store, portal.Services.GetRequiredService<IConfiguration>(), TimeProvider.System, NullLogger<TrafficRollup>.Instance);
        await rollup.RunAsync(now, CancellationToken.None);
    }

    private async Task<Guid> CreateAsync()
    {
        await portal.CreateAsync(Samples.Topology(_cluster));
        return portal.Live.Find(_cluster)!.Head.Id;
    }

    private async Task<TrafficHistory> ReadAsync(string query)
    {
        using var admin = portal.Admin();
        return (await admin.GetFromJsonAsync<TrafficHistory>(Url + query))!;
    }
}
