using System.Net.Http.Json;
using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>The recorded range against what a client lost, with real agents and without a probe.</summary>
[Trait("Suite", "extended")]
public sealed class RealDowntimeTests(ITestOutputHelper output)
{
    /// <summary>The announcement follows the open VIP filter on another thread, and a busy machine delays it.</summary>
    private const int AnnouncementMs = 100;

    private const string Server = """
        #!/bin/sh
        pid=$0.$(ip netns identify $$)
        case $1 in
          start) busybox httpd -f -p 80 -h "${0%/*}" >/dev/null 2>&1 </dev/null & echo $! >"$pid" ;;
          stop) kill "$(cat "$pid")" 2>/dev/null; rm -f "$pid" ;;
          monitor) ss -Hltn 'sport = 80' | grep -q . || exit 7 ;;
        esac
        """;

    private static readonly IpResource Vip = new() { Name = "ip", Address = "10.88.0.50" };

    /// <summary>The failovers of the incidents so far, newest first. Their times may still shift with each round trip of a clock.</summary>
    private readonly List<long?> _seen = [];

    [RootFact]
    public async Task A_move_a_killed_proxy_a_partition_and_a_power_loss_each_have_a_range_that_contains_the_loss()
    {
        await using var cluster = new RealCluster();
        var server = await StartBesideServersAsync(cluster);
        using var client = new PortClient(cluster.Network);
        client.TakeLoss();

        await MoveAsync(cluster, "b");
        await AssertContainedAsync(cluster, client, OrderCause.Move);

        cluster.Agents.Run(2, $"{server} stop");
        var killed = await AssertContainedAsync(cluster, client, OrderCause.Condition);
        Assert.Contains("Condition proxy of vip fails on b", killed.Cause.Message);
        cluster.Agents.Run(2, $"{server} start");

        // The witness has long lost the owner, which serves until its lease ends.
        cluster.Network.Deafen(3, 1);
        await cluster.UntilAsync(s => s.Nodes[2].Report!.Peers.Any(peer => peer is { Node: "a", Up: false }), "c has lost a");
        await cluster.UntilAsync(s => s.Nodes[1].Report!.Conditions.All(one => one.State == ConditionState.Passing), "b is fit");
        cluster.Network.Deafen(2, 1);
        await AssertContainedAsync(cluster, client, cause: null);
        Array.ForEach([2, 3], cluster.Network.HearAgain);
        await cluster.WholeAsync();

        cluster.Network.Isolate(2);
        cluster.KillAgent(2);
        var lost = await AssertContainedAsync(cluster, client, OrderCause.NodeLost);
        var listed = cluster.Agents.Command(1, "get failovers");
        output.WriteLine(listed + cluster.Agents.Command(1, "status"));
        Assert.Matches(@"(?s)vip +b +a +node-dead +(at most|[\d.]+ to) .*Not answering: b\.", listed);
        Assert.Matches(@"last move .*: vip from b to a \(node-dead\), downtime ", cluster.Agents.Command(1, "status"));
        Assert.InRange(lost.DowntimeHighMs!.Value, 1, cluster.Topology.Timing.DeadtimeMs * 2);
    }

    [RootFact]
    public async Task The_death_of_all_agents_is_an_outage_and_a_restart_of_the_portal_is_none()
    {
        await using var cluster = new RealCluster();
        await StartBesideServersAsync(cluster);
        using var client = new PortClient(cluster.Network);
        await cluster.EndPortalAsync("KILL");
        await cluster.StartPortalAsync();
        await cluster.WholeAsync();
        client.TakeLoss();

        Array.ForEach([1, 2, 3], cluster.KillAgent);
        cluster.Agents.WaitForOwner(0);
        await cluster.UntilAsync(s => s.Nodes.All(node => s.At - node.ReportedAt > TimeSpan.FromSeconds(8)), "all have long been silent");
        Array.ForEach([1, 2, 3], cluster.StartAgent);

        await AssertContainedAsync(cluster, client, OrderCause.NodeLost);
    }

    [RootFact]
    public async Task A_resource_that_ends_costs_the_time_since_its_last_good_status()
    {
        await using var cluster = new RealCluster();
        var server = LabJob.Script(Directory.CreateDirectory(cluster.Agents.PathOf("www")).FullName, "server", Server);
        var web = new CommandResource
        {
            Name = "httpd",
            Start = [server, "start"],
            Stop = [server, "stop"],
            Monitor = [server, "monitor"],
            MonitorIntervalMs = 4_000,
        };
        await StartAsync(cluster, new() { Name = "vip", Resources = [Vip, web], AcceptManualFailover = true });
        using var client = new PortClient(cluster.Network);
        client.TakeLoss();

        cluster.Agents.Run(1, $"{server} stop");

        var incident = await AssertContainedAsync(cluster, client, OrderCause.ResourceFailed);
        Assert.Contains("has failed on a", incident.Cause.Message);
    }

    private static async Task<string> StartBesideServersAsync(RealCluster cluster)
    {
        var server = LabJob.Script(Directory.CreateDirectory(cluster.Agents.PathOf("www")).FullName, "server", Server);
        Array.ForEach([1, 2], host => cluster.Agents.Run(host, $"{server} start"));
        await StartAsync(cluster, new() { Name = "vip", Resources = [Vip], Conditions = [new TcpCondition { Name = "proxy" }] });
        return server;
    }

    private static async Task StartAsync(RealCluster cluster, Group group)
    {
        cluster.Topology = cluster.Topology with { Groups = [group], VirtualServices = [] };
        await cluster.StartAsync();
        await cluster.UntilAsync(s => s is { Served: [{ State: ServedState.Served }], Problems: [] }, "the VIP is served");
        await cluster.UntilRecordedAsync();
    }

    private static async Task MoveAsync(RealCluster cluster, string target)
    {
        await cluster.DoAsync(OperationKind.Move, new { group = "vip", target });
        await cluster.DoAsync(OperationKind.Release, new { group = "vip" });
    }

    private static async Task<IReadOnlyList<Incident>> IncidentsAsync(RealCluster cluster) =>
        (await cluster.Api.GetFromJsonAsync<IncidentPage>("clusters/real/incidents?subject=vip"))!.Incidents;

    /// <summary>Waits for the next incident with a move, and compares it with the client, the status and the availability.</summary>
    /// <param name="cause">Null: any.</param>
    private async Task<Incident> AssertContainedAsync(RealCluster cluster, PortClient client, string? cause)
    {
        IReadOnlyList<Incident> all = [];
        await Wait.UntilAsync(async () => IsNext((all = await IncidentsAsync(cluster)).ElementAtOrDefault(0)),
            () => $"no {cause} is listed: {JsonSerializer.Serialize(all)}\n{cluster.Logs()}");
        var (leastMs, mostMs) = client.TakeLoss();
        var status = await cluster.UntilAsync(s => s.At - all[0].EndedAt > TimeSpan.FromSeconds(2), "all facts have arrived");
        all = await IncidentsAsync(cluster);
        var incident = all[0];
        _seen.Insert(0, incident.FailoverId);
        output.WriteLine($"{incident.Cause.MoveCause}: {incident.DowntimeLowMs} to {incident.DowntimeHighMs} ms; "
            + $"the client lost {leastMs:0} to {mostMs:0} ms. {incident.Cause.Message}");

        Assert.InRange(incident.DowntimeLowMs!.Value, 0, mostMs);
        Assert.InRange(leastMs, 0, incident.DowntimeHighMs!.Value + AnnouncementMs);
        var story = status.Failovers.First(one => one.Id == incident.FailoverId);
        Assert.Equal((incident.DowntimeLowMs, incident.DowntimeHighMs), (story.DowntimeLowMs, story.DowntimeHighMs));
        Assert.Equal(_seen, all.Take(_seen.Count).Select(one => one.FailoverId));
        Assert.All(all.Skip(_seen.Count), ofStart => Assert.True(ofStart.Planned));
        var history = await cluster.HistoryAsync();
        Assert.InRange(history.Total.OutageMs - all.Sum(one => one.DowntimeMs ?? 0), -all.Count, all.Count);
        return incident;

        bool IsNext(Incident? newest) => newest is { EndedAt: not null, FailoverId: not null }
            && !_seen.Contains(newest.FailoverId)
            && newest.Cause.MoveCause == (cause ?? newest.Cause.MoveCause);
    }
}
