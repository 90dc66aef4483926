using System.Net.Http.Json;
using ClusterPortal.Server.Tests.Trials;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>Two portals over one database, and a third that starts after they have ended.</summary>
[Trait("Suite", "extended")]
public sealed class AlertDeliveryTests : IAsyncLifetime
{
    private readonly List<PortalFixture> _portals =
        [new() { Settings = { ["Alerts:SilenceSeconds"] = "1", ["Alerts:HoldSeconds"] = "1" } }];

    public Task InitializeAsync() => _portals[0].InitializeAsync();

    public async Task DisposeAsync()
    {
        foreach (var portal in Enumerable.Reverse(_portals))
            await ((IAsyncLifetime)portal).DisposeAsync();
    }

    [Fact]
    public async Task A_silent_cluster_is_announced_once_across_replicas_and_a_restart_and_so_is_its_return()
    {
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = (503, "");
        var first = _portals[0];
        var second = await AnotherAsync();
        using var log = new LogLines();
        _portals.ForEach(log.Follow);
        var topology = Samples.Topology("web") with
        {
            Groups = [],
            VirtualServices = [],
            Alerts = new() { Webhooks = [receiver.Url + "/a-secret-token"] },
        };
        await first.CreateAsync(topology);
        await (await TestAgent.ConnectAsync(first, "web", "lb1")).DisposeAsync();

        var status = await first.UntilAsync("web", s => s.Alerts.Deliveries is [{ State: "pending", Error: "HTTP 503" }]);
        Assert.Equal(("cluster-silent", receiver.Url + "/***"),
            (Assert.Single(status.Alerts.Open).Kind, status.Alerts.Deliveries[0].Recipient));
        Assert.Contains(log.All, line => line.Contains($"did not reach {receiver.Url}/***", StringComparison.Ordinal));
        Assert.DoesNotContain(log.All, line => line.Contains("a-secret-token", StringComparison.Ordinal));
        await second.DisposeAsync();
        await first.DisposeAsync();

        receiver.Answer = (200, "");
        first.Settings["Alerts:SilenceSeconds"] = "600"; // a slow machine must not make it silent again
        var third = await AnotherAsync();
        using var admin = third.Admin();
        await Wait.UntilAsync(
            async () =>
                await admin.GetFromJsonAsync<List<ClusterSummary>>("/api/v1/clusters") is [{ OpenAlerts.Count: 1 }], "it is still open");
        await using var agent = await PlayedAgent.StartAsync(third, topology, "lb1", owner: "lb1");
        await receiver.ToldAsync("[resolved]");

        Assert.Collection(receiver.Lines,
            line => Assert.Contains("[warning] No agent reports", line, StringComparison.Ordinal),
            line => Assert.Contains("[resolved] No agent reports", line, StringComparison.Ordinal));
        await third.UntilAsync("web", s => s.Alerts is { Open: [], Deliveries: [{ State: "delivered" }, { State: "delivered" }] });
    }

    private async Task<PortalFixture> AnotherAsync()
    {
        _portals.Add(await PortalFixture.BesideAsync(_portals[0]));
        return _portals[^1];
    }
}
