using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Operations;

/// <summary>A director whose table is unknown may still give a drained server its clients.</summary>
public sealed class UnknownTableTests
{
    [Fact]
    public void A_drain_waits_for_the_table_and_fails_without_it()
    {
        var topology = Samples.Topology("web");
        var request = new OperationRequest(OperationKind.Drain, Service: "http", RealServer: "192.0.2.21:80");
        var plan = new ActionPlanner(request, Pictures.Healthy(topology, "lb1")).Plan().Value!;
        var drained = plan.Change!(topology);
        var unknown = Pictures.Healthy(drained, "lb1").With("lb1", report => report.Serving());
        var known = unknown.With("lb1", report => report.Directing(drained.VirtualServices[0]));

        Assert.IsType<ActionStep.Done>(plan.Next(known));
        Assert.Equal("lb1 is not reporting", $"{plan.WaitsFor(known.WithNode("lb1", node => node with { Connected = false }))}");
        Assert.Equal("lb1 does not report its IPVS table", $"{Assert.IsType<ActionStep.Waiting>(plan.Next(unknown)).For}");
        var later = Pictures.Now + ActionPlan.UsuallyThroughWithin;
        var stillUnknown = unknown with { At = later, Nodes = [.. unknown.Nodes.Select(node => node with { ReportedAt = later })] };
        Assert.IsType<ActionStep.Failed>(plan.Next(stillUnknown));
    }
}
