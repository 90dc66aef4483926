using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.Fencing;

public sealed class WatchdogStatusTests
{
    [Theory]
    [InlineData(11_000L, "watchdog    armed: it resets this machine within 11 s")]
    [InlineData(null, "watchdog    not armed")]
    public void The_status_says_whether_a_watchdog_is_armed(long? ms, string line)
    {
        var report = new NodeReport
        {
            Node = "a",
            Incarnation = "1",
            Sequence = 1,
            At = default,
            AgentVersion = "1",
            Membership = new() { Partition = ["a"] },
            WatchdogMs = ms,
        };

        Assert.Contains(line, NodeDetails.Of(report, view: null).Select(one => $"{one}"));
    }
}
