using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Server.Agents;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;

namespace ClusterPortal.Server.Tests;

/// <summary>The agent's splitter and the portal's joiner, together.</summary>
[Collection(PortalCollection.Name)]
public sealed class LargeReportTests(PortalFixture portal)
{
    private readonly ReportSplitter _splitter = new();
    private readonly ReportJoiner _joiner = new();

    [Theory]
    [InlineData(1_000, 10)]
    [InlineData(1, 10_000)]
    public async Task Ten_thousand_real_servers_arrive_whole(int services, int servers)
    {
        var cluster = Samples.Name();
        await portal.CreateAsync(Samples.Topology(cluster));
        await using var agent = await TestAgent.ConnectAsync(portal, cluster, "lb1");
        var whole = Report(Enumerable.Range(0, services), servers: servers) with { ResourceTimes = [new("app", "web", 1_200, null)] };
        var (rows, report) = _splitter.Split(whole, TimeSpan.Zero);
        foreach (var some in rows)
            await agent.Hub.InvokeAsync(nameof(IAgentHub.Rows), some);
        await agent.ReportAsync(report);
        var arrived = (await portal.UntilAsync(cluster, s => s.Nodes[0].Report is not null)).Nodes[0].Report!;
        Assert.Equal(Lines(whole), Lines(arrived));
        Assert.Equal(whole.ResourceTimes, arrived.ResourceTimes);
    }

    [Fact]
    public void News_never_waits_however_the_table_grows_and_shrinks()
    {
        var random = new Random(1);
        for (var i = 0; i < 300; i++)
        {
            var whole = Report([.. Enumerable.Range(0, random.Next(40)).Where(_ => random.Next(30) > 0)], down: random.Next(40));
            Assert.Equal(Lines(whole), Lines(Carry(whole, TimeSpan.FromMilliseconds(random.Next(20)))));
        }
    }

    [Fact]
    public void Counters_come_in_turns_of_a_thousand_lines_a_second()
    {
        Carry(Report(Enumerable.Range(0, 500), servers: 9), TimeSpan.Zero);
        var grown = Report(Enumerable.Range(0, 500), servers: 9, connections: 7);
        var renewed = Enumerable.Range(0, 5).Select(_ => Carry(grown, TimeSpan.FromSeconds(1)).Table.Services.Count(s => s.Destinations[0].ActiveConnections == 7)).ToList();
        Assert.Equal([100, 200, 300, 400, 500], renewed);
    }

    [Theory]
    [InlineData(5, 1)]
    [InlineData(5, -1)]
    [InlineData(0, 0)]
    [InlineData(1_000_000, 0)]
    public void Rows_that_have_no_place_are_refused(int count, int position) =>
        Assert.Throws<HubException>(() => _joiner.Take(new(Checks: new(count, [new(position, new CheckReport { Service = "s", RealServer = "r" })]))));

    private NodeReport Carry(NodeReport whole, TimeSpan elapsed)
    {
        var (rows, report) = _splitter.Split(whole, elapsed);
        foreach (var some in rows)
            _joiner.Take(some);
        return _joiner.Join(report);
    }

    private static List<string> Lines(NodeReport report) =>
        [.. report.Table.Services.SelectMany(s => s.Destinations.Select(d => $"{s.Name} {d}")), .. report.Checks.Select(c => c.ToString())];

    private static NodeReport Report(IEnumerable<int> services, int servers = 10, int down = -1, uint connections = 0) => TestAgent.Report("lb1", 1) with
    {
        Checks = [.. from s in services from r in Enumerable.Range(1, servers) select new CheckReport { Service = $"s{s}", RealServer = $"10.0.0.1:{r}", State = s == down ? CheckState.Down : CheckState.Up }],
        Table = new TableReport
        {
            Services = [.. services.Select(s => new ServiceReport
            {
                Name = $"s{s}",
                Protocol = "TCP",
                Local = $"192.0.2.1:{s}",
                Scheduler = "rr",
                Destinations = [.. Enumerable.Range(1, servers).Select(r => new DestinationReport { Remote = $"10.0.0.1:{r}", Forward = "Masq", Weight = s == down ? 0U : 1U, ActiveConnections = connections })],
            })],
        },
    };
}
