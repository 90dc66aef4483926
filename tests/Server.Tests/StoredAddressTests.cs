using System.Net;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests;

[Collection(PortalCollection.Name)]
public sealed class StoredAddressTests(PortalFixture portal)
{
    [Fact]
    public async Task A_cluster_with_an_octal_address_can_be_changed_but_gets_no_further_one()
    {
        var name = Samples.Name();
        await portal.Services.GetRequiredService<RevisionStore>().CreateAsync(
            new(name, Pinging(Samples.Topology(name), "192.0.2.022"), null, "ada", "", AuditAction.CreateCluster), CancellationToken.None);
        await Wait.UntilAsync(() => portal.Live.Find(name) is not null);
        using var kept = await portal.ChangeAsync(name, topology => topology with { Description = "changed" });
        Assert.True(kept.IsSuccessStatusCode);
        using var refused = await portal.ChangeAsync(name, topology => Pinging(topology, "192.0.2.023"));
        Assert.Equal(HttpStatusCode.BadRequest, refused.StatusCode);
    }

    private static ClusterTopology Pinging(ClusterTopology topology, string address) =>
        topology with { PingGroups = [new() { Name = "router", Addresses = [address] }] };
}
