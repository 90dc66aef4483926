using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Status.Changes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>The coordinator tries a fence device first, so a failure there delays every failover.</summary>
public sealed class FenceDeviceTests
{
    [Theory]
    [InlineData("lb1", "lb2", "Fencing lb1 would be slow: lb2 tries first, and bmc does not work from there: timed out")]
    [InlineData("web2", "lb1", "Fencing web2 would be slow: lb1 tries first, and bmc does not work from there: timed out")]
    [InlineData("lb1", "lb2 web1 web2", "lb2 would have to fence lb1, but the fence device bmc does not work from there: timed out")]
    [InlineData("lb1", "web1", null)]
    [InlineData("lb1", "lb1", null)]
    public void A_device_that_fails_on_one_node_is_a_warning_if_that_node_would_use_it(string target, string failsOn, string? message)
    {
        var device = new FenceDevice { Name = "bmc", Agent = "fence_redfish", Nodes = [target] };
        var topology = Samples.Topology("c") with { FenceDevices = [device] };
        var status = Pictures.Healthy(topology, "lb1").With("lb1", report => report.Serving());
        foreach (var node in topology.Nodes.Select(node => node.Name))
        {
            var works = !failsOn.Split(' ').Contains(node);
            status = status.With(node, report => report with { FenceDevices = [new("bmc", works, "timed out", report.At)] });
        }

        Assert.Equal(message, ClusterView.Of(status).Problems.SingleOrDefault(one => one.Code == ProblemCode.FenceDeviceDown)?.Message);
        Assert.DoesNotContain(ClusterView.Of(status).Problems, HarmBaseline.IsHarm);
    }

    [Fact]
    public void A_coordinator_that_does_not_report_is_still_the_one_that_fences()
    {
        var device = new FenceDevice { Name = "bmc", Agent = "fence_redfish", Nodes = ["lb2"] };
        var status = Pictures.Healthy(Samples.Topology("c") with { FenceDevices = [device] }, "lb2")
            .With("web1", report => report with { FenceDevices = [new("bmc", Ok: false, "timed out", report.At)] })
            .With("web2", report => report with { FenceDevices = [new("bmc", Ok: true, "", report.At)] })
            .WithNode("lb1", node => node with { Connected = false, ReportedAt = Pictures.Now.AddMinutes(-5) });

        Assert.DoesNotContain(ClusterView.Of(status).Problems, one => one.Code == ProblemCode.FenceDeviceDown);
    }
}
