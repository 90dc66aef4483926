using System.Net.Http.Json;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

[Trait("Suite", "extended")]
public sealed class RealProbeTests(ITestOutputHelper output)
{
    [RootFact]
    public Task A_probe_shows_an_outage_that_no_node_can_see() => ProbeAsync("1000", async (cluster, owner) =>
    {
        Tool.InNamespace(owner, "nft 'add table inet f; add chain inet f c { type filter hook input priority 0; }; "
            + "add rule inet f c ip saddr 10.88.0.4 tcp dport 80 drop'");
        var status = await cluster.UntilAsync(s => Http(s) is { State: ServedState.NotServed, FailsFor: ["office"] }, "it is not served");
        Assert.Equal(("bad", "not-served"), (status.Verdict!.Grade, status.Verdict.Word));

        Tool.InNamespace(owner, "nft delete table inet f");
        await cluster.UntilAsync(s => Http(s).State == ServedState.Served, "it is served again");
    });

    /// <summary>A repeated SYN gets through, so every client check passes.</summary>
    [RootFact]
    [Trait("Suite", "soak")]
    public Task A_probe_reports_its_share_of_failed_requests() => ProbeAsync("50", async (cluster, owner) =>
    {
        Tool.InNamespace(owner, "nft 'add table inet f; add chain inet f c { type filter hook input priority 0; }; "
            + "add rule inet f c ip saddr 10.88.0.4 tcp flags == syn numgen random mod 100 < 22 drop'");
        var status = await cluster.UntilAsync(s => Http(s).LossyFor is ["office"], "it is partly served");
        Assert.Equal("warn", status.Verdict!.Grade);
        Assert.Matches(@"office only intermittently: \d+% of its requests fail",
            Assert.Single(status.Problems!, problem => problem.Code == ProblemCode.PartlyServed).Message);
        Tool.InNamespace(owner, "nft delete table inet f");
        await cluster.UntilAsync(s => Http(s) is { State: ServedState.Served, LossyFor: [] }, "it is served again");
    });

    private static ServedStatus Http(ClusterStatus status) => status.Served!.Single(one => one.Service == "http");

    private Task ProbeAsync(string intervalMs, Func<RealCluster, string, Task> story) => RealCluster.TellAsync(output, async cluster =>
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder["index.html"], "served");
        var (owner, client) = (cluster.Network.Host(1), cluster.Network.Host(cluster.Network.Client));
        using var server = new Child(["ip", "netns", "exec", owner, "busybox", "httpd", "-f", "-p", "80", "-h", folder["."]]);
        using var answer =
            await cluster.Api.PostAsJsonAsync("enrollment-tokens", new { cluster = "real", node = "office", kind = "probe" });
        var token = (await answer.Content.ReadFromJsonAsync<CreatedEnrollmentToken>())!.Secret;
        await Enrolment.EnrollAsync(StateDirectory.Open(folder["state"]), cluster.Address, token, "office", "probe", default);
        using var probe = new Child(
        [
            "ip", "netns", "exec", client, .. AgentProgram.Command, "probe", "--state-dir", folder["state"],
            "--target", $"http://{AgentCluster.Vip}/", "--interval-ms", intervalMs,
        ]);
        await cluster.UntilAsync(s => Http(s) is { State: ServedState.Served, AnsweredFor: ["office"] }, "the probe gets its page");
        await story(cluster, owner);
    });
}
