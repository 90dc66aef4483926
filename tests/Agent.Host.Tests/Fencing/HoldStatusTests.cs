using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Fencing;

public sealed class HoldStatusTests
{
    [Fact]
    public void The_status_shows_a_hold_and_its_time_left()
    {
        var report = new NodeReport
        {
            Node = "a",
            Incarnation = "1",
            Sequence = 1,
            At = default,
            AgentVersion = "1",
            Membership = new() { Partition = ["a"] },
            Groups = [new() { Group = "web", State = GroupState.Starting, HoldRemainingMs = 42_000 }],
        };

        var web = new Group { Name = "web", Resources = [new IpResource { Name = "ip", Address = "192.0.2.100" }] };
        var view = ClusterView.Of(MemberStatus.Of(new() { Name = "c", Nodes = [AgentCluster.NodeOf(1)], Groups = [web] }, [report]));

        var lines = new StatusText(view) { Agent = new(report, Portal: null), WithDetails = true }.Lines().ToList();
        Assert.Contains("group       web held on a (42 s left), VIP 192.0.2.100", lines);
        Assert.Contains("lease       none: held services keep running, without their VIPs", lines);
    }
}
