using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Server.Tests.Real;
using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>Root on a portal's node, without a login.</summary>
[Trait("Suite", "extended")]
public sealed class OwnServiceTests(ITestOutputHelper output)
{
    private const int A = 1, C = 3;

    [RootFact]
    public Task A_node_takes_itself_out_of_service_and_changes_nothing_else() => RealCluster.TellAsync(output, async cluster =>
    {
        var (state, route) = (cluster.StateOf(A), $"/api/v1/clusters/{cluster.Topology.Name}");
        Assert.Contains("a can be switched off", await RunAsync(0, state, "out-of-service", "-m", "new memory"), StringComparison.Ordinal);
        Assert.False(cluster.Job.Runs(A));
        Assert.EndsWith("in-service a: done\n", await RunAsync(0, state, "in-service", "a"), StringComparison.Ordinal);
        foreach (var group in cluster.Topology.Groups)
            await cluster.DoAsync(OperationKind.Move, new { group = group.Name, target = "a" });
        var audit = (await cluster.Api.GetFromJsonAsync<JsonArray>("/api/v1/audit"))!;
        Assert.Contains(audit, entry =>
            $"{entry!["who"]}" == "node a" && $"{entry["detail"]}".Contains("new memory", StringComparison.Ordinal));

        Assert.Contains("a may take only itself", await RunAsync(1, state, "out-of-service", "b"), StringComparison.Ordinal);
        Assert.Contains("Make changes there", await RunAsync(1, state, "maintenance"), StringComparison.Ordinal);
        await AssertKeyOpensNothingElseAsync(cluster, route);

        (await cluster.Api.DeleteAsync(route + "/agents/c")).EnsureSuccessStatusCode();
        Assert.Contains("no longer accepts", await RunAsync(1, cluster.StateOf(C), "out-of-service"), StringComparison.Ordinal);
        await cluster.EndPortalAsync("KILL");
        Assert.Contains("Without the portal, \"standby\"", await RunAsync(3, state, "out-of-service"), StringComparison.Ordinal);
    });

    private static async Task AssertKeyOpensNothingElseAsync(RealCluster cluster, string route)
    {
        var state = StateDirectory.Open(cluster.StateOf(A));
        using var key = state.ReadKey()!;
        using var handler = cluster.Address.CreateHandler();
        using var node = new HttpClient(handler) { BaseAddress = cluster.Address.Root };
        var token = await new PortalSignIn(cluster.Address, state.ReadIdentity()!.AgentId, key).TokenAsync(CancellationToken.None);
        node.DefaultRequestHeaders.Authorization = new("Bearer", token);
        var ofAdmin = await cluster.DoAsync(OperationKind.RunCheck, new { service = "http" });

        Assert.Equal(HttpStatusCode.Forbidden, await PostAsync("api/agent/actions/out-of-service", new { node = "b" }));
        Assert.Equal(HttpStatusCode.Forbidden, await PostAsync("api/agent/actions/out-of-service", new { target = "b" }));
        Assert.Equal(HttpStatusCode.Forbidden, await PostAsync("api/agent/actions/maintenance", new { node = "a" }));
        Assert.Equal(HttpStatusCode.Forbidden, await PostAsync("api/agent/actions/plan", new { kind = "fence", node = "a" }));
        Assert.Equal(HttpStatusCode.Forbidden, (await node.GetAsync($"api/agent/operations/{ofAdmin.Id}")).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, await PostAsync(route + "/actions/out-of-service", new { node = "a" }));

        async Task<HttpStatusCode> PostAsync(string path, object body) => (await node.PostAsJsonAsync(path, body)).StatusCode;
    }

    private static async Task<string> RunAsync(int exitCode, string state, params string[] arguments)
    {
        using var command = new RunningCommand([.. AgentProgram.Command, .. arguments, "--state-dir", state]);
        var outcome = await command.EndAsync();
        Assert.True(outcome.Code == exitCode, outcome.ToString());
        return outcome.Errors + outcome.Out;
    }
}
