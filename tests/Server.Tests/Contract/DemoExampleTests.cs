using System.Net.Http.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Server.Tests.Manual;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Contract;

/// <summary>Sends what Swagger UI fills in to a cluster with the demo's topology.</summary>
[Collection(PortalCollection.Name)]
public sealed class DemoExampleTests(PortalFixture portal)
{
    /// <summary>These need a predecessor, a fence device or running agents.</summary>
    private static readonly string[] NeedMore =
        ["/collect", "/fence", "/move", "/release", "/restart", "PATCH /api/v1/clusters/{cluster}/fence-devices/{name}"];

    private readonly string _cluster = Samples.Name();

    [Fact]
    public async Task Every_example_of_a_change_or_an_action_has_a_plan_without_errors()
    {
        using var admin = portal.Admin();
        var demo = CanonicalJson.Read(Yaml.ToJson(await File.ReadAllTextAsync(Path.Combine(ManualPage.Root, "build/demo/topology.yaml"))));
        await portal.CreateAsync(demo with { Name = _cluster });
        var planned = ApiDocument.Current.Operations.Where(o => o.Body is not null && o.Parameters.Any(p => $"{p!["name"]}" == "dryRun"))
            .Where(o => !NeedMore.Any(word => $"{o}".EndsWith(word, StringComparison.Ordinal))).ToList();
        Assert.True(planned.Count > 25);
        await Assert.AllAsync(planned, async operation =>
        {
            string? Example(string name) => operation.Parameters.FirstOrDefault(p => $"{p!["name"]}" == name)?["example"]?.ToString();
            var url = operation.Url(Example("cluster") == demo.Name ? _cluster : $"{Example("cluster")}", name => Example(name)!);
            using var request = new HttpRequestMessage(new(operation.Method), url + "?dryRun=true");
            request.Content = JsonContent.Create(operation.Body);
            request.Headers.TryAddWithoutValidation("If-None-Match", Example("If-None-Match"));
            using var response = await admin.SendAsync(request);
            var plan = (await response.Content.ReadFromJsonAsync<JsonObject>())!;
            Assert.True(response.IsSuccessStatusCode, plan.ToJsonString());
            Assert.All(plan["problems"]!.AsArray(), problem => Assert.True($"{problem!["severity"]}" != "error", $"{problem["message"]}"));
        });
    }
}
