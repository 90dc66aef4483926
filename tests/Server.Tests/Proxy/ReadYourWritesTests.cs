using System.Net;
using System.Net.Http.Json;

namespace ClusterPortal.Server.Tests.Proxy;

[Collection(PortalCollection.Name)]
public sealed class ReadYourWritesTests(PortalFixture portal)
{
    [Fact]
    public async Task A_replica_that_has_not_been_notified_yet_answers_with_what_the_other_has_acknowledged()
    {
        // It listens to another database, so no notification reaches it.
        await using var late = await SecondPortal.StartAsync(portal, ("ConnectionStrings:Direct", portal.ConnectionString + ";Database=template1"));
        using var reader = late.Admin();
        using var writer = portal.Admin();
        var (first, second) = (Samples.Name(), Samples.Name());
        var topology = $"/api/v1/clusters/{first}/topology";

        var etag = await portal.CreateAsync(Samples.Topology(first));
        Assert.Equal(etag, (await reader.GetAsync(topology)).Headers.ETag?.Tag);
        await portal.DescribeAsync(first, "saved by the other replica");
        Assert.Contains("saved by the other replica", await reader.GetStringAsync(topology));
        (await PortalFixture.DeleteAsync(writer, $"/api/v1/clusters/{first}?force=true")).EnsureSuccessStatusCode();
        Assert.Equal(HttpStatusCode.NotFound, (await reader.GetAsync(topology)).StatusCode);

        await portal.CreateAsync(Samples.Topology(second));
        using var token = await reader.PostAsJsonAsync("/api/v1/enrollment-tokens", new { cluster = second, node = "lb1" });
        Assert.Equal(HttpStatusCode.Created, token.StatusCode);
    }
}
