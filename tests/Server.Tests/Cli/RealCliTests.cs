using System.Text.Json.Nodes;
using ClusterPortal.Server.Tests.Real;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>The program against a portal process and real agents.</summary>
[Trait("Suite", "extended")]
public sealed class RealCliTests(SharedRealCluster shared, ITestOutputHelper output) : IClassFixture<SharedRealCluster>, IDisposable
{
    private readonly CliUser _user = new();

    [RootFact]
    public Task Actions_end_when_the_cluster_shows_their_result() => AsAdminAsync(async cluster =>
    {
        var status = await _user.OkAsync("status");
        output.WriteLine(status);
        Assert.Contains("vip started on a, VIP 10.88.0.50\n", status, StringComparison.Ordinal);
        var standby = await _user.RunAsync(0, ["standby", "a", "-m", "new memory"]);
        Assert.Equal("standby a: done\n", standby.Out);
        Assert.Contains("The command \"online a\" undoes this.\n", standby.Errors, StringComparison.Ordinal);
        Assert.False(cluster.Job.Runs(1));
        await _user.FailsAsync(7, "10.88.0.50", "standby", "b");
        Assert.Equal(1, await _user.AnswerAsync("n", "standby", "b"));
        Assert.True(cluster.Job.Runs(2));
        Assert.Matches(@"\nstandby b: done, but .*vip.* stays? stopped\n$", await _user.OkAsync("standby", "b", "--allow", "stop"));
        await _user.OkAsync("online", "b");
        await _user.OkAsync("online", "a");
        await _user.OkAsync("move", "vip", "a");
        await _user.OkAsync("move", "job", "a");
        Assert.True(cluster.Job.Runs(1));
        await _user.OkAsync("restart", "job");
        await _user.OkAsync("out-of-service", "c");
        await _user.OkAsync("in-service", "c");
        await _user.OkAsync("maintenance", "c");
        Assert.Matches(@"\nc +maintenance ", await _user.OkAsync("get", "nodes"));
        await _user.OkAsync("end-maintenance", "c");
        await _user.FailsAsync(7, "no real server is left", "drain", "http", "10.88.0.4:80");
        await _user.OkAsync("drain", "http", "10.88.0.4:80", "--allow", "stop");
        Assert.Equal(1, (int)(await _user.JsonAsync("get", "services"))[0]!["drained"]!);
        Assert.Matches(@"\nhttp +10\.88\.0\.4:80 +true ", await _user.OkAsync("get", "real-servers"));
        await _user.OkAsync("undrain", "http", "10.88.0.4:80");
        Assert.Contains("10.88.0.4:80", await _user.OkAsync("run-check", "http", "--node", "b"), StringComparison.Ordinal);
        Assert.Matches(@"\nvip +a +b +\d+ ms", await _user.OkAsync("preview", "--lose", "a"));
        await _user.FailsAsync(7, "not off", "confirm-fenced", "b");
        await _user.OkAsync("rotate-keys");
        foreach (var list in (string[])["clusters", "topology", "ipvs", "drift", "operations", "drills", "users", "enrollment-tokens",
            "audit"])
            Assert.NotEmpty(await _user.OkAsync("get", list));
    });

    [RootFact]
    [Trait("Suite", "soak")]
    public Task Long_operations_show_progress_and_can_be_left_resumed_and_cancelled() => AsAdminAsync(async cluster =>
    {
        var changed = JsonNode.Parse(await _user.OkAsync("export", "-o", "json"))!;
        changed["nodes"]![2]!["priority"] = 7;
        var trial = await _user.RunAsync(0, ["apply", "--trial", "-f", _user.Write("c.json", changed.ToJsonString())]);
        Assert.Matches(@"(?s)\] b: running.*\] a: done", trial.Errors);

        var drill = $"{(await _user.JsonAsync("drill", "--cut", "a,c", "--cut", "b,c", "--seconds", "300", "--no-wait"))["id"]}";
        await _user.FailsAsync(8, $"clusterportal wait {drill}", "wait", drill, "--timeout", "1");
        Assert.EndsWith(": cancelled\n", await _user.OkAsync("cancel", drill), StringComparison.Ordinal);
        await _user.RunAsync(1, ["wait", drill]);
        await cluster.WholeAsync();
    });

    [RootFact]
    public Task Status_explains_a_blocked_group_and_cleanup_finds_its_node() => AsAdminAsync(async cluster =>
    {
        using var watch = _user.Start("status", "--watch");
        cluster.Job.Stick(1);
        Assert.Contains("job failed to stop on a", (await _user.RunAsync(1, ["move", "job", "b"])).Errors, StringComparison.Ordinal);
        await watch.PrintedAsync("job: Fix the cause on a, then clear the fail count of job. Command: clusterportal cleanup job");
        output.WriteLine(watch.Now.Out);
        cluster.Job.Repair(1);
        await _user.OkAsync("cleanup", "job");
        await cluster.UntilAsync(s => RealCluster.Runs(s, "a", "job"), "job runs again, and the failed move has left no pin");
    });

    [RootFact]
    [Trait("Suite", "soak")]
    public Task Following_events_misses_nothing_while_the_portal_is_down() => AsAdminAsync(async cluster =>
    {
        using var follow = _user.Start("events", "--follow", "--node", "c", "--limit", "1000", "-o", "json");
        using var watch = _user.Start("status", "--watch");
        await follow.PrintedAsync("agent-started");
        await watch.PrintedAsync("c online");
        await cluster.EndPortalAsync("KILL");
        await follow.PrintedAsync("Lost the connection");
        await watch.PrintedAsync("Cannot reach the portal");
        await WithoutPortalTests.UntilAsync(cluster, 3, "standby c: done", "standby");
        await WithoutPortalTests.UntilAsync(cluster, 3, "online c: done", "online");
        await cluster.StartPortalAsync();
        await follow.PrintedAsync("standby-cleared");

        Tool.Signal(follow.Process, "TERM");
        var ended = await follow.EndAsync();
        Assert.True(ended.Code is 130 or 143, ended.Errors);
        var seen = ended.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => (long)JsonNode.Parse(line)!["id"]!)
            .ToList();
        var stored = (await _user.JsonAsync("events", "--node", "c", "--limit", "1000")).AsArray().Select(e => (long)e!["id"]!);
        Assert.Equal(stored.Where(id => id <= seen.Max()).Order(), seen.Order());
        await cluster.WholeAsync();
    });

    public void Dispose() => _user.Dispose();

    /// <summary>With a token of its own, since the portal's first one ends with a restart.</summary>
    private Task AsAdminAsync(Func<RealCluster, Task> story) => shared.TellAsync(output, async cluster =>
    {
        await _user.OkAsync("login", cluster.Address.Text, "--token-file", cluster.TokenFile);
        await _user.OkAsync("create", "token", Samples.Name(), "--role", "admin", "--secret-file", _user.PathOf("token"));
        _user.Variables["CLUSTERPORTAL_TOKEN_FILE"] = _user.PathOf("token");
        await story(cluster);
    });
}
