using System.Text.Json;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Upgrade;

/// <summary>A portal of the first release on the same database, played by its rows. It has the lowest id and no roster.</summary>
[Collection(PortalCollection.Name)]
public sealed class ReleasedReplicaTests(PortalFixture portal) : IAsyncLifetime
{
    private const string Id = "'00000000-0000-0000-0000-000000000001'";

    /// <summary>Its rows stay fresh however slow the test is.</summary>
    private const string Seen = "now() + interval '1 hour'";

    public Task InitializeAsync() => portal.SqlAsync($"INSERT INTO replicas (id, seen_at) VALUES ({Id}, {Seen})");

    public Task DisposeAsync() => portal.SqlAsync($"DELETE FROM replicas WHERE id = {Id}; "
        + $"DELETE FROM rosters WHERE replica = {Id}; DELETE FROM shared_reports WHERE replica = {Id}");

    [Fact]
    public async Task Alerts_are_left_to_it_only_once_it_is_upgraded()
    {
        var store = portal.Services.GetRequiredService<AlertStore>();
        await Wait.UntilAsync(() => store.IsOursToDecideAsync(CancellationToken.None), "this portal decides");
        await portal.SqlAsync($"INSERT INTO rosters (replica) VALUES ({Id})");
        Assert.False(await store.IsOursToDecideAsync(CancellationToken.None));
    }

    [Fact]
    public async Task Its_reports_lose_their_secrets()
    {
        var sample = Samples.Topology(Samples.Name());
        var service = sample.VirtualServices[0] with { Check = new() { Password = "hunter2" } };
        await portal.CreateAsync(sample with { VirtualServices = [service] });
        var report = JsonSerializer.Serialize(
            TestAgent.Report("lb1", 1) with { Warnings = ["hunter2 was refused"] }, ContractJson.Default.NodeReport);
        await portal.SqlAsync("INSERT INTO shared_reports (cluster_id, node, replica, seen_at, report) "
            + $"VALUES ('{portal.Live.Find(sample.Name)!.Head.Id}', 'lb1', {Id}, {Seen}, '{report}')");

        var status = await portal.UntilAsync(sample.Name, s => s.Nodes[0].Report is not null);
        Assert.Equal(["*** was refused"], status.Nodes[0].Report!.Warnings);
    }
}
