using System.Net;
using System.Net.Http.Json;
using ClusterPortal.Shared.Contracts;
using Npgsql;

namespace ClusterPortal.Server.Tests.Operations;

[Collection(WaitingPortalCollection.Name)]
public sealed class ExclusionTests(PortalFixture portal)
{
    private static readonly DrillPlan Drill = new("cut", [new("alone", [new LinkCut("lb1", "lb2")], 300)]);

    [Fact]
    [Trait("Suite", "extended")]
    public async Task Of_rivals_that_reach_two_portals_at_once_one_starts()
    {
        await using var hosts = await CutOverHosts.StartAsync(portal);
        await using var second = await SecondPortal.BesideAsync(portal);
        await second.Portal.UntilAsync(hosts.Cluster, s => s.Nodes.All(n => n.Connected));
        hosts.Stalls = step => step == CutOverStep.Inspect;

        var started = new[]
        {
            await RaceAsync(second.Portal, hosts.Cluster, "actions/take-over", "actions/hand-back", new { }),
            await RaceAsync(second.Portal, hosts.Cluster, "actions/rotate-keys", "actions/rotate-keys", new { }),
            await RaceAsync(second.Portal, hosts.Cluster, "actions/drill", "actions/drill", Drill),
        };

        Assert.Equal([1, 1, 1], started.Select(s => s.Count));
        hosts.Stalls = _ => false;
        using var admin = portal.Admin();
        foreach (var operation in started.SelectMany(s => s))
        {
            if (operation.MayCancel)
                await admin.PostAsync($"/api/v1/clusters/{hosts.Cluster}/operations/{operation.Id}/cancel", content: null);
            await portal.EndedAsync(hosts.Cluster, operation);
        }
    }

    [Fact]
    public async Task A_rival_counts_also_when_the_status_no_longer_lists_it()
    {
        await using var hosts = await CutOverHosts.StartAsync(portal);
        var rotation = await portal.ActAsync(hosts.Cluster, OperationKind.RotateKeys, new { });
        ClusterOperation? last = null;
        for (var i = 0; i < Live.ClusterPicture.ShownOperations; i++)
            last = await portal.ActAsync(hosts.Cluster, OperationKind.RunCheck, new { service = "http", node = "web1" });
        await portal.EndedAsync(hosts.Cluster, last!);

        using var admin = portal.Admin();
        using var again = await admin.PostAsJsonAsync($"/api/v1/clusters/{hosts.Cluster}/actions/rotate-keys", new { });

        Assert.Equal(HttpStatusCode.Conflict, again.StatusCode);
        await admin.PostAsync($"/api/v1/clusters/{hosts.Cluster}/operations/{rotation.Id}/cancel", content: null);
    }

    /// <summary>A lock on the table holds back the inserts until both portals have decided, or wait to decide.</summary>
    private async Task<List<ClusterOperation>> RaceAsync(PortalFixture second, string cluster, string here, string there, object body)
    {
        using var first = portal.Admin();
        using var other = second.Admin();
        await using var connection = await portal.ConnectAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        await using (var hold = new NpgsqlCommand("LOCK TABLE operations IN SHARE MODE", connection))
            await hold.ExecuteNonQueryAsync();
        var answers = Task.WhenAll(first.PostAsJsonAsync($"/api/v1/clusters/{cluster}/{here}", body),
            other.PostAsJsonAsync($"/api/v1/clusters/{cluster}/{there}", body));
        await Wait.UntilAsync(async () => answers.IsCompleted || await WaitingInsertsAsync() >= 2, "both requests wait");
        await transaction.CommitAsync();

        List<ClusterOperation> started = [];
        foreach (var answer in await answers)
        {
            if (answer.StatusCode == HttpStatusCode.Accepted)
                started.Add((await answer.Content.ReadFromJsonAsync<ClusterOperation>())!);
            else
                Assert.Contains("in progress", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }

        return started;
    }

    private async Task<long> WaitingInsertsAsync()
    {
        await using var connection = await portal.ConnectAsync();
        await using var count = new NpgsqlCommand(
            "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query ~ 'INSERT INTO operations|advisory'",
            connection);
        return (long)(await count.ExecuteScalarAsync())!;
    }
}
