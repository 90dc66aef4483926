using System.Reflection;
using ClusterPortal.Server.Admission;
using ClusterPortal.Server.Data;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace ClusterPortal.Server.Tests.Admission;

[Collection(PortalCollection.Name)]
public sealed class OneWayInTests(PortalFixture portal) : PlayedCluster(portal)
{
    /// <summary>Predictions, the delivery of alerts, the demo's faults, and the answer to an unknown action.</summary>
    private static readonly string[] ChangeNoCluster = ["/plan", "/preview", "/alerts/", "/demonstration", "/{action}"];

    [Fact]
    public void Every_route_that_changes_a_cluster_uses_admission()
    {
        var writes = Portal.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
            .Where(route => route.RoutePattern.RawText is { } text
                && text.StartsWith("/api/v1/clusters/{cluster}", StringComparison.Ordinal)
                && !ChangeNoCluster.Any(part => text.Contains(part, StringComparison.Ordinal))
                && route.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods.Contains("GET") != true).ToList();

        Assert.NotEmpty(writes);
        Assert.Empty(writes.Where(route => !route.Metadata.GetMetadata<MethodInfo>()!.GetParameters()
            .SelectMany(given => given.ParameterType.GetConstructors().SelectMany(c => c.GetParameters()).Append(given))
            .Any(given => given.ParameterType == typeof(AdmissionService))).Select(route => route.DisplayName));
    }

    [Theory]
    [InlineData("?force=true")]
    [InlineData("/agents/lb2")]
    public async Task A_deletion_waits_for_the_request_of_another_portal(string route)
    {
        using var other = ActivatorUtilities.CreateInstance<ClusterTurns>(Portal.Services);
        using var admin = Portal.Admin();
        using var request = new HttpRequestMessage(HttpMethod.Delete, Route + route);
        var head = Portal.Live.Find(Topology.Name)!.Head;
        request.Headers.TryAddWithoutValidation("If-Match", head.ETag);
        await using var asking = Portal.Services.GetRequiredService<NpgsqlDataSource>().CreateCommand(
            "SELECT count(*) > 1 FROM pg_stat_activity WHERE datname = current_database() "
            + "AND query LIKE 'SELECT pg_try_%, 4), set_config%'");

        Task<HttpResponseMessage> deleting;
        await using (await other.TakeAsync(head.Id, Wait.Patience, CancellationToken.None))
        {
            deleting = admin.SendAsync(request);
            await Wait.UntilAsync(async () => deleting.IsCompleted || await asking.ExecuteScalarAsync() is true, "it asks for its turn");
            Assert.False(deleting.IsCompleted);
        }

        using var answer = await deleting;
        Assert.True(answer.IsSuccessStatusCode);
    }
}
