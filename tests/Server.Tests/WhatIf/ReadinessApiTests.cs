using System.Net.Http.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.WhatIf;

[Collection(PortalCollection.Name)]
public sealed class ReadinessApiTests(PortalFixture portal)
{
    private readonly string _cluster = Samples.Name();

    [Fact]
    public async Task A_risk_is_in_the_status_and_the_overview_until_the_planned_remedy_is_applied()
    {
        var topology = Samples.Topology(_cluster);
        var etag = await portal.CreateAsync(topology);
        using var admin = portal.Admin();
        var url = $"/api/v1/clusters/{_cluster}";
        var risk = Assert.Single((await admin.GetFromJsonAsync<FailoverReadiness>(url + "/readiness"))!.Risks);
        Assert.Equal(("lan", "single-path"), (risk.Name, risk.Reason));
        await portal.UntilAsync(_cluster, s => s.Readiness is { Word: FailoverReadiness.AtRisk });
        await Wait.UntilAsync(
            async () => (await admin.GetFromJsonAsync<ClusterSummary[]>("/api/v1/clusters"))!
                .Single(c => c.Cluster.Name == _cluster).Readiness is { Risks.Count: 1 },
            "the overview has the risk");

        var second = new HeartbeatPath { Name = "direct", Kind = PathKind.Broadcast, Interface = "eth1" };
        var remedied = topology with { Paths = [.. topology.Paths, second] };
        using var request = new HttpRequestMessage(HttpMethod.Put, url + "/topology?dryRun=true");
        request.Content = PortalFixture.Json(remedied);
        request.Headers.TryAddWithoutValidation("If-Match", etag);
        using var planned = await admin.SendAsync(request);
        Assert.Equal(FailoverReadiness.Survives, (await planned.Content.ReadFromJsonAsync<TopologyPlan>())!.Readiness!.Word);

        (await portal.ChangeAsync(_cluster, _ => remedied)).Dispose();
        Assert.Equal(FailoverReadiness.Survives, (await admin.GetFromJsonAsync<FailoverReadiness>(url + "/readiness"))!.Word);
    }
}
