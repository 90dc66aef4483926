using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>Every action that operators have, asked of the portal and done by real agents.</summary>
public sealed class RealOperationTests(SharedRealCluster shared, ITestOutputHelper output) : IClassFixture<SharedRealCluster>
{
    [RootFact]
    public Task What_runs_goes_where_operators_want_it() => shared.TellAsync(output, async cluster =>
    {
        await cluster.DoAsync(OperationKind.Standby, new { node = "a", why = "new memory" });
        Assert.True(cluster.Job.Runs(2) && !cluster.Job.Runs(1));
        await cluster.UntilAsync(s => RealCluster.Runs(s, "b") && !RealCluster.Runs(s, "a"), "b has taken over");
        await cluster.DoAsync(OperationKind.Online, new { node = "a" });
        await cluster.DoAsync(OperationKind.Move, new { group = "vip", target = "a" });
        await cluster.DoAsync(OperationKind.Move, new { group = "job", target = "a" });
        await cluster.UntilAsync(s => s.Problems!.All(p => p.Code != ProblemCode.GroupPinned), "the moves back have left no pin");
        await cluster.DoAsync(OperationKind.Restart, new { group = "vip" });
    });

    [RootFact]
    public Task A_serving_director_leaves_and_returns_across_a_restart_of_the_portal() => shared.TellAsync(output, async cluster =>
    {
        var http = cluster.Topology.VirtualServices[0];
        var served = http with { RealServers = [.. http.RealServers, new() { Name = "a", Address = "10.88.0.1" }] };
        (await cluster.PutAsync(cluster.Topology with { VirtualServices = [served] })).Dispose();
        var before = await cluster.UntilAsync(s => s.Nodes[0].Report!.Checks.Count(c => c.State == CheckState.Up) == 2, "both answer");

        var left = await cluster.DoAsync(OperationKind.OutOfService, new { node = "a" });
        Assert.Equal("a can be switched off.", left.Findings[^1]);
        Assert.Equal(before.Cluster.Revision + 2, left.Revision); // the drain, and then the standby
        Assert.True(cluster.Job.Runs(2) && !cluster.Job.Runs(1));
        using (var last = await cluster.Api.PostAsJsonAsync("clusters/real/actions/out-of-service", new { node = "b" }))
            Assert.Equal(HttpStatusCode.Conflict, last.StatusCode);

        await cluster.EndPortalAsync("TERM");
        await cluster.StartPortalAsync();
        await cluster.UntilAsync(s => s.Nodes.All(node => node is { Connected: true, Report: not null }), "the agents are back");
        await cluster.UntilAsync(s => RealCluster.Runs(s, "b") && s.Alerts.Silences is [{ Node: "a" }], "a is still silenced");
        await cluster.DoAsync(OperationKind.InService, new { node = "a" });
        var after = await cluster.UntilAsync(s => s.Alerts.Silences.Count == 0, "the silence has ended");
        Assert.Equal(CanonicalJson.Write(before.Topology), CanonicalJson.Write(after.Topology));

        (await cluster.PutAsync(cluster.Topology)).Dispose();
        await cluster.DoAsync(OperationKind.Move, new { group = "vip", target = "a" });
        await cluster.DoAsync(OperationKind.Move, new { group = "job", target = "a" });
    });

    [RootFact]
    public Task Standby_and_move_fail_with_the_error_of_the_start() => shared.TellAsync(output, async cluster =>
    {
        cluster.Job.Break(2);
        await FailsAsync(OperationKind.Move, new { group = "job", target = "b" });
        await cluster.UntilAsync(s => RealCluster.Runs(s, "a", "job"), "job is back");
        await cluster.DoAsync(OperationKind.Cleanup, new { group = "job", node = "b" });
        using var standby = await cluster.Api.PostAsJsonAsync("clusters/real/actions/standby", new { node = "a" });
        var undone = await cluster.EndedAsync((await standby.Content.ReadFromJsonAsync<ClusterOperation>())!.Id);
        Assert.StartsWith("The action is undone. job failed to start on b, at resource program: ", undone.Error, StringComparison.Ordinal);
        Assert.True(cluster.Job.Runs(1));
        cluster.Job.Repair(2);
        await cluster.DoAsync(OperationKind.Cleanup, new { group = "job", node = "b" });
        await cluster.DoAsync(OperationKind.Move, new { group = "vip", target = "a" });
        await cluster.DoAsync(OperationKind.Move, new { group = "job", target = "a" });

        async Task FailsAsync(string kind, object body) => Assert.StartsWith("job failed to start on b, at resource program: ",
            (await cluster.EndedAsync((await cluster.BeginAsync(kind, body)).Id)).Error, StringComparison.Ordinal);
    });

    [RootFact]
    public Task Out_of_service_onto_a_broken_standby_fails_and_returns_the_node() => shared.TellAsync(output, async cluster =>
    {
        cluster.Job.Break(2);
        var failed = await cluster.EndedAsync((await cluster.BeginAsync(OperationKind.OutOfService, new { node = "a" })).Id);
        cluster.Job.Repair(2);

        Assert.Matches("^The action is undone. job failed to start on b.*[^.][.] a is back in service, and clients are served",
            failed.Error);
        Assert.DoesNotContain(failed.Findings, finding => finding.Contains("silenced", StringComparison.Ordinal));
        Assert.True(cluster.Job.Runs(1));
        await cluster.UntilAsync(s => s.Topology.Nodes[0] is { Standby: false, OutOfService: null } && s.Alerts.Silences.Count == 0,
            "a is in service, and no longer silenced");
        await cluster.DoAsync(OperationKind.Cleanup, new { group = "job", node = "b" });
        await cluster.DoAsync(OperationKind.Move, new { group = "vip", target = "a" });
        await cluster.DoAsync(OperationKind.Move, new { group = "job", target = "a" });
    });

    [RootFact]
    public Task What_would_stop_is_announced_and_refused_on_request() => shared.TellAsync(output, async cluster =>
    {
        await cluster.DoAsync(OperationKind.Standby, new { node = "b" });
        var before = await cluster.UntilAsync(
            s => s.Nodes.SelectMany(n => n.Report!.Placement).Any(p => p.Candidates.Any(c => c.Reason == "standby")), "the plan has it");
        var withoutJob = PortalFixture.Json(cluster.Topology with { Groups = [cluster.Topology.Groups[0]] });
        await RefusedAsync(HttpMethod.Post, "actions/standby", JsonContent.Create(new { node = "a" }), "program");
        using var move = await cluster.Api.PostAsJsonAsync("clusters/real/actions/move", new { group = "job", target = "b" });
        Assert.Equal(409, (int)move.StatusCode);
        Assert.Contains("b is in standby", await move.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        await RefusedAsync(HttpMethod.Put, "topology", withoutJob, "program");
        await cluster.UntilAsync(s => WeightOf(s) == 1, "the real server takes connections");
        await RefusedAsync(HttpMethod.Delete, "virtual-services/http/real-servers/10.88.0.4:80", body: null, "http");
        var after = await cluster.UntilAsync(_ => true, "there is a status");
        Assert.Equal((before.Cluster.Revision, before.Operations[0].Id), (after.Cluster.Revision, after.Operations[0].Id));

        var restart = await cluster.BeginAsync(OperationKind.Restart, new { group = "job" });
        Assert.Contains(restart.Impacts!, impact => impact is { Subject: "program", Effect: ImpactEffect.Restart });
        await cluster.EndedAsync(restart.Id);
        await cluster.DoAsync(OperationKind.Online, new { node = "b" });

        async Task RefusedAsync(HttpMethod method, string route, HttpContent? body, string named)
        {
            foreach (var (query, expected) in new[] { ("dryRun=true", 200), ("allow=interruption", 409) })
            {
                var request = new HttpRequestMessage(method, $"clusters/real/{route}?{query}") { Content = body };
                request.Headers.TryAddWithoutValidation("If-Match", before.Cluster.ETag);
                using var answer = await cluster.Api.SendAsync(request);
                var text = await answer.Content.ReadAsStringAsync();
                Assert.True((int)answer.StatusCode == expected && text.Contains(named, StringComparison.Ordinal), $"{route}: {text}");
            }
        }
    });

    /// <summary>Asking for the status makes the cluster watched for 10 s; asking for the overview does not.</summary>
    [RootFact]
    [Trait("Suite", "extended")]
    public Task Agents_that_nobody_watches_only_confirm_their_state() => shared.TellAsync(output, cluster => Wait.UntilAsync(
        async () =>
        {
            var unwatched = DateTimeOffset.UtcNow.AddSeconds(13);
            await Wait.UntilAsync(
                async () => (await cluster.Api.GetFromJsonAsync<List<ClusterSummary>>("clusters"))![0].NewestReport > unwatched,
                "the agents go on speaking");
            var status = await cluster.UntilAsync(_ => true, "there is a status");
            return status.Nodes.Any(n => n.CountersAt < n.ReportedAt);
        },
        "an agent has left out a report"));

    [RootFact]
    public Task What_has_failed_is_left_alone_under_maintenance_and_forgotten_by_cleanup() => shared.TellAsync(output, async cluster =>
    {
        await cluster.DoAsync(OperationKind.Maintenance, new { node = "a" });
        cluster.Job.Crash(1);
        await cluster.UntilAsync(s => FailuresOf(s) > 0, "a has seen the failure");
        Assert.False(cluster.Job.Runs(1) || cluster.Job.Runs(2));

        cluster.Job.Break(1);
        await cluster.DoAsync(OperationKind.EndMaintenance, new { node = "a" });
        await cluster.UntilAsync(s => RealCluster.Runs(s, "b", "job"), "b runs it where a cannot");
        cluster.Job.Repair(1);
        await cluster.DoAsync(OperationKind.Cleanup, new { group = "job" });
        await cluster.UntilAsync(s => FailuresOf(s) == 0, "nothing is held against a");
        await cluster.DoAsync(OperationKind.Move, new { group = "job", target = "a" });
        Assert.True(cluster.Job.Runs(1) && !cluster.Job.Runs(2));
    });

    [RootFact]
    [Trait("Suite", "extended")]
    public Task Who_coordinates_and_runs_all_is_cut_off_and_comes_back() => shared.TellAsync(output, cluster => cluster.WithPowerAsync(async () =>
    {
        var fenced = await cluster.DoAsync(OperationKind.Fence, new { target = "a" });
        Assert.Equal(["b", "c"], fenced.Steps.Select(s => s.Name).Where(name => name != "cluster")); // that step is there only if the device had to be waited for
        // The newest one: other tests have moved the VIP of this cluster before.
        var now = await cluster.UntilAsync(
            s => RealCluster.Runs(s, "b") && RealCluster.Runs(s, "b", "job")
                && s.Failovers.FirstOrDefault(f => f.Group == "vip") is { From: "a", To: "b", Candidates.Count: > 0 },
            "b has taken over");
        Assert.Equal("not-member", now.Failovers.First(f => f.Group == "vip").Candidates.Single(c => c.Node == "a").Reason);

        cluster.StartAgent(1);
        await cluster.WholeAsync();
        await cluster.DoAsync(OperationKind.Move, new { group = "vip", target = "a" });
        await cluster.DoAsync(OperationKind.Move, new { group = "job", target = "a" });
    }));

    [RootFact]
    public Task Services_and_links_are_tried_while_all_runs() => shared.TellAsync(output, async cluster =>
    {
        await cluster.UntilAsync(s => s.Nodes[0].Report!.Checks.Any(c => c.State == CheckState.Up), "the real server answers");
        var check = await cluster.DoAsync(OperationKind.RunCheck, new { service = "http" });
        Assert.Contains(check.Findings, f => f.Contains("10.88.0.4:80", StringComparison.Ordinal));
        Assert.All(check.KeyedFindings!, ofNode => Assert.StartsWith("run-check.", ofNode?.Args?[1].Key, StringComparison.Ordinal));
        var tried = await cluster.EndedAsync((await cluster.BeginAsync(OperationKind.SelfTest, new { service = "http" })).Id);
        Assert.True(tried.Findings.Count > 0 || tried.Error == "IPVS is not available on a, so the test cannot run.", tried.Error);
        await cluster.UntilAsync(s => WeightOf(s) == 1, "the real server takes connections");
        await cluster.DoAsync(OperationKind.Drain, new { service = "http", realServer = "10.88.0.4:80" });

        // Without connections, its weight is 0 for only a second or two.
        Assert.Contains(WeightOf(await cluster.UntilAsync(_ => true, "there is a status")), new uint?[] { 0, null });
        await cluster.UntilAsync(s => WeightOf(s) is null, "the drained server has left the table");
        await cluster.DoAsync(OperationKind.Undrain, new { service = "http", realServer = "10.88.0.4:80" });
        await cluster.UntilAsync(s => WeightOf(s) == 1, "it takes connections again");

        var cut = new[] { new LinkCut("a", "c"), new LinkCut("b", "c") };
        var drill = await cluster.DoAsync(OperationKind.Drill, new { name = "c alone", steps = new[] { new { name = "cut", cuts = cut, seconds = 10 } } });
        Assert.True(drill.Drill.Single().AsPredicted, string.Join(", ", drill.Drill));
        var second = await cluster.BeginAsync(OperationKind.Drill, new { name = "c alone", steps = new[] { new { name = "cut", cuts = cut, seconds = 300 } } });
        await cluster.UntilAsync(s => s.Nodes[2].Report!.Peers.All(p => !p.Up), "c hears nobody");
        Assert.Equal(OperationState.Cancelled, (await cluster.CancelAsync(second)).State);
        await cluster.WholeAsync();
    });

    [RootFact]
    public Task Keys_change_for_the_others_while_a_node_is_away_and_it_gets_them_when_it_is_back() => shared.TellAsync(output, async cluster =>
    {
        cluster.KillAgent(3);
        await cluster.UntilAsync(s => s.Nodes[2] is { Connected: false } && s.Nodes[0].Report! is { Membership: { Coordinator: "a", ViewMembers.Count: 2 } } a && a.Peers.Count(p => p.Up) == 1, "c is gone");
        await cluster.UntilAsync(
            s => s.Nodes[0].Report!.Peers.Single(p => p.Node == "c").Paths.All(p => p.State == PathState.Down), "a no longer hears c");
        await cluster.DoAsync(OperationKind.ConfirmFenced, new { target = "c" });

        var first = await cluster.BeginAsync(OperationKind.RotateKeys, new { });
        await WaitsForAsync(first);
        Assert.Equal(OperationState.Cancelled, (await cluster.CancelAsync(first)).State);
        var second = await cluster.BeginAsync(OperationKind.RotateKeys, new { });
        await WaitsForAsync(second);
        cluster.StartAgent(3);
        Assert.Equal(OperationState.Done, (await cluster.EndedAsync(second.Id)).State);
        var id = int.Parse(second.Subject.Split(' ')[^1], CultureInfo.InvariantCulture);
        await cluster.UntilAsync(s => s.Nodes.All(n => n.Report!.KeyIds is [var only] && only == id), "all have the new key alone");
        await cluster.WholeAsync();

        Task WaitsForAsync(ClusterOperation rotation) => cluster.UntilAsync(
            s => s.Operations.Any(o => o.Id == rotation.Id && o.Steps is [{ State: OperationState.Done }, { State: OperationState.Done }, { Detail: "waits for c" }]) && s.Nodes[0].Report!.Peers.Count(p => p.Up) == 1,
            "a and b have the key, understand each other, and c is waited for");
    });

    private static uint? WeightOf(ClusterStatus status) => status.Nodes[0].Report!.Table.Services.SelectMany(s => s.Destinations)
        .FirstOrDefault(server => server.Remote == "10.88.0.4:80")?.Weight;

    private static int FailuresOf(ClusterStatus status) => status.Nodes[0].Report!.Groups.Single(g => g.Group == "job").FailCount;
}
