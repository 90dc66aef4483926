using ClusterPortal.Server.Tests.Accounts;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Topologies;

/// <summary>What the dashboard looks up in topologies and their revisions.</summary>
[Collection(PortalCollection.Name)]
public sealed class FleetLookupTests(PortalFixture portal)
{
    private readonly string _name = Samples.Name();

    [Fact]
    public async Task The_search_finds_only_what_the_user_may_see()
    {
        var foreign = Samples.Name();
        await portal.CreateAsync(Samples.Topology(_name));
        await portal.CreateAsync(Samples.Topology(foreign));
        await using var viewer = new DashboardUser(portal, Roles.Viewer, [_name]);

        var hits = await viewer.Pages.Search("192.0.2.21");
        Assert.Equal([(_name, "node"), (_name, "server")], hits.Select(hit => (hit.Cluster, hit.Kind)));
        Assert.Empty(await viewer.Pages.Search(foreign));
    }

    [Fact]
    public async Task A_drain_belongs_to_the_revision_that_last_began_it()
    {
        await portal.CreateAsync(Samples.Topology(_name));
        await DrainAsync("192.0.2.21");
        await DrainAsync();
        await DrainAsync("192.0.2.21");
        await DrainAsync("192.0.2.21", "192.0.2.22");
        await portal.DescribeAsync(_name, "another change");
        await using var viewer = new DashboardUser(portal, Roles.Viewer, [_name]);

        var origins = (await viewer.Pages.DrainOrigins(_name, "http")).Value!;
        Assert.Equal([("192.0.2.21:80", 4), ("192.0.2.22:80", 5)], origins.Select(one => (one.Key, one.Value.Number)).Order());
    }

    private async Task DrainAsync(params string[] addresses)
    {
        RealServer Drained(RealServer server) => server with { Drain = addresses.Contains(server.Address) };
        using var answer = await portal.ChangeAsync(_name, topology => topology with
        {
            VirtualServices = [.. topology.VirtualServices.Select(one => one with { RealServers = [.. one.RealServers.Select(Drained)] })],
        });
        answer.EnsureSuccessStatusCode();
    }
}
