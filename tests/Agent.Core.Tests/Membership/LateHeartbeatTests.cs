using ClusterPortal.Agent.Simulation.Scenarios;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Tests.Membership;

public sealed class LateHeartbeatTests
{
    [Theory]
    [InlineData("freeze the agent on host3", "thaw the agent on host3", true)]
    [InlineData("stop the agent on host3", "start the agent on host3", false)]
    public void Only_the_silence_of_a_running_agent_is_a_late_heartbeat(string leave, string comeBack, bool isLate)
    {
        var player = new Player("A pause within deadtime.\n\n3 nodes\ndeadtime 10 s\ngroup vip of 192.168.2.254\n");
        player.Do("start");
        List<string> logged = [];
        player.Cluster.Listener += (node, said) => logged.Add($"{node} {said.Kind}");
        foreach (var action in (string[])[leave, "after 4 s", comeBack, "after 4 s"])
            player.Do(action);
        Assert.Equal(isLate, logged.Contains($"host1 {EventKind.HeartbeatLate}"));
    }
}
