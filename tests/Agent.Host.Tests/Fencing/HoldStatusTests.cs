using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;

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

        var lines = StatusText.Of(report, PeerReports.None, view: null, "c", "none").Split('\n');
        Assert.Contains("group       web held (42 s left)", lines);
        Assert.Contains("lease       none: held services keep running, without their VIPs", lines);
    }
}
