using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Planning;

/// <summary>The plan for the removal of a node that is a real server.</summary>
public sealed class ServingNodeRemovalTests
{
    private static readonly ClusterTopology Sample = Samples.Topology("c");
    private static readonly RealServer Web1 = Sample.VirtualServices[0].RealServers[0];
    private static readonly RealServer Web2 = Sample.VirtualServices[0].RealServers[1];

    [Theory]
    [InlineData(ForwardingMethod.Gate)]
    [InlineData(ForwardingMethod.Ipip)]
    [InlineData(ForwardingMethod.Masq)]
    public void It_warns_of_a_server_that_has_clients_which_only_allow_none_refuses(ForwardingMethod forwarding)
    {
        var outlook = RemoveWeb2(With(Web1, Web2 with { Forwarding = forwarding }));

        Assert.Equal("web2 reset", Effects(outlook));
        Assert.Contains("Run out-of-service web2 first", outlook.Impacts[0].Message, StringComparison.Ordinal);
        Assert.Null(new Consent().Refusal(outlook));
        Assert.NotNull(new Consent(Allowance.None).Refusal(outlook));
    }

    [Fact]
    public void A_drain_or_removal_of_the_server_in_the_same_edit_comes_too_late()
    {
        Assert.Equal("web2 reset", Effects(RemoveWeb2(Sample, draft: With(Web1))));
        Assert.Equal("web2 reset", Effects(RemoveWeb2(Sample, draft: With(Web1, Web2 with { Drain = true }))));
    }

    [Theory]
    [InlineData(0, "")]
    [InlineData(3, "web2 reset")]
    public void A_drained_server_matters_until_its_connections_have_ended(uint open, string expected) =>
        Assert.Equal(expected, Effects(RemoveWeb2(With(Web1, Web2 with { Drain = true }), open: open)));

    [Fact]
    public void A_node_without_a_working_server_is_not_missed()
    {
        Assert.Equal("", Effects(RemoveWeb2(With(Web1))));
        Assert.Equal("", Effects(RemoveWeb2(Sample, down: "192.0.2.22:80")));
    }

    [Fact]
    public void The_last_server_is_no_predicted_stop_because_it_may_work_without_its_agent() =>
        Assert.Equal("web2 reset", Effects(RemoveWeb2(With(Web2))));

    private static ClusterTopology With(params RealServer[] servers) =>
        Sample with { VirtualServices = [Sample.VirtualServices[0] with { RealServers = servers }] };

    private static Outlook RemoveWeb2(ClusterTopology before, ClusterTopology? draft = null, uint open = 0, string down = "")
    {
        var report = Pictures.Report(before, "lb1", "lb1").Serving().Directing(before.VirtualServices[0], down);
        var row = report.Table.Services[0];
        row = row with { Destinations = [.. row.Destinations.Select(server => server with { ActiveConnections = open })] };
        var status = Pictures.Healthy(before, "lb1").With("lb1", _ => report with { Table = report.Table with { Services = [row] } });
        var after = (draft ?? before) with { Nodes = [.. before.Nodes.Where(node => node.Name != "web2")] };
        return new Forecast(status, new(before, after), action: null, new()).Predict().Outlook;
    }

    private static string Effects(Outlook outlook) => string.Join(", ", outlook.Impacts.Select(i => $"{i.Subject} {i.Effect}"));
}
