using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Server.Tests.Trials;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Admission;

/// <summary>The sample cluster with its VIP on lb1. Its agents accept every command, and their reports never show one.</summary>
public abstract class PlayedCluster(PortalFixture portal) : IAsyncLifetime
{
    protected PortalFixture Portal => portal;

    protected CliUser User { get; } = new();

    protected IList<PlayedAgent> Agents { get; } = [];

    protected ClusterTopology Topology { get; init; } = Samples.Topology(Samples.Name());

    protected string Route => $"/api/v1/clusters/{Topology.Name}";

    protected long Revision => portal.Live.Find(Topology.Name)!.Head.Revision.Number;

    public async Task InitializeAsync()
    {
        User.Variables["CLUSTERPORTAL_URL"] = portal.Address.ToString();
        User.Variables["CLUSTERPORTAL_TOKEN"] = await portal.TokenAsync(Roles.Admin);
        User.Variables["CLUSTERPORTAL_CLUSTER"] = Topology.Name;
        await portal.CreateAsync(Topology);
        foreach (var node in Topology.Nodes)
            Agents.Add(await PlayedAgent.StartAsync(portal, Topology, node.Name, "lb1"));
        await ReportingAsync(portal);
    }

    public async Task DisposeAsync()
    {
        User.Dispose();
        foreach (var agent in Agents)
            await agent.DisposeAsync();
    }

    protected Task ReportingAsync(PortalFixture to) =>
        to.UntilAsync(Topology.Name, s => s.Nodes.All(n => n is { Connected: true, Report.RevisionNumber: 1 }));

    protected async Task<(HttpStatusCode Status, JsonNode Body)> PostAsync(string route, object? body, PortalFixture? through = null)
    {
        using var admin = (through ?? portal).Admin();
        using var answer = await admin.PostAsJsonAsync(Route + route, body);
        return (answer.StatusCode, JsonNode.Parse(await answer.Content.ReadAsStringAsync())!);
    }

    protected async Task<(HttpStatusCode Status, JsonNode Body)> PutAsync(ClusterTopology topology, string query)
    {
        using var admin = portal.Admin();
        using var request = new HttpRequestMessage(HttpMethod.Put, $"{Route}/topology{query}") { Content = PortalFixture.Json(topology) };
        request.Headers.TryAddWithoutValidation("If-Match", portal.Live.Find(Topology.Name)!.Head.ETag);
        using var answer = await admin.SendAsync(request);
        return (answer.StatusCode, JsonNode.Parse(await answer.Content.ReadAsStringAsync())!);
    }

    protected static string Effects(JsonNode body) =>
        string.Join(", ", (body["impacts"]?.AsArray() ?? []).Select(impact => $"{impact!["subject"]} {impact["effect"]}"));
}
