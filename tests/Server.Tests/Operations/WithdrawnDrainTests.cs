using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Operations;

[Collection(PortalCollection.Name)]
public sealed class WithdrawnDrainTests(PortalFixture portal)
{
    [Fact]
    public async Task A_drain_that_is_ended_while_a_connection_is_open_ends_as_cancelled()
    {
        var topology = Samples.Topology(Samples.Name());
        var server = new { service = "http", realServer = "192.0.2.21:80" };
        await portal.CreateAsync(topology);
        await using var director = await TestAgent.ConnectAsync(portal, topology.Name, "lb1");
        var report = Pictures.Report(topology, "lb1", "lb1").Directing(topology.VirtualServices[0]);
        var row = report.Table.Services[0];
        var busy = row with { Destinations = [.. row.Destinations.Select(destination => destination with { ActiveConnections = 1 })] };
        await director.ReportAsync(report with { Table = report.Table with { Services = [busy] } });
        await portal.UntilAsync(topology.Name, status => status.Nodes[0].Report is not null);

        var drain = await portal.ActAsync(topology.Name, OperationKind.Drain, server);
        await portal.UntilAsync(topology.Name, status => status.Operations.Any(operation => operation.Steps.Count > 0));
        await portal.ActAsync(topology.Name, OperationKind.Undrain, server);

        var ended = await portal.EndedAsync(topology.Name, drain);
        Assert.Equal(OperationState.Cancelled, ended.State);
        Assert.Equal("The drain of http/192.0.2.21:80 was ended.", ended.Error);
    }
}
