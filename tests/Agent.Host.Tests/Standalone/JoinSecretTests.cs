using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

[Trait("Suite", "extended")]
public sealed class JoinSecretTests
{
    [RootFact]
    public void Every_member_renews_its_secret_and_no_error_repeats_one()
    {
        using var pair = new AgentCluster(2);
        pair.Command(1, "init --node a --vip 10.88.0.50/24 --peer b=10.88.0.2");
        pair.Start(1);
        pair.WaitForStatus(1, "peer ");
        var usage = pair.Command(2, $"join $(fold {SecretOf(pair, 1)})", exitCode: 2);
        Assert.Equal("Give the join secret on standard input: clusterportal-agent join < FILE", usage.Trim());
        pair.Command(2, $"join < {SecretOf(pair, 1)}");
        pair.Start(2);
        pair.WaitForStatus(1, "b up");

        File.WriteAllText(pair.PathOf("edit"), pair.Command(1, "export") + "\ndescription: edited\n");
        pair.Command(1, $"apply -f {pair.PathOf("edit")}");

        Assert.All([1, 2], host => Assert.Equal("edited", JoinSecret.Parse(File.ReadAllText(SecretOf(pair, host))).Topology.Description));
    }

    [RootFact]
    public async Task Join_waits_for_a_member_that_starts_late()
    {
        using var pair = new AgentCluster(2);
        pair.Command(1, "init --node a --vip 10.88.0.50/24 --peer b=10.88.0.2");
        var printed = pair.PathOf("printed");
        await File.WriteAllTextAsync(printed, "");

        var join = Task.Run(() => pair.Command(2, $"join < {SecretOf(pair, 1)} > {printed}"));
        await Wait.UntilAsync(() => join.IsCompleted || File.ReadAllText(printed).Contains("Waiting", StringComparison.Ordinal));
        pair.Start(1);

        await join;
        Assert.Contains("for an answer from a on UDP port 694", await File.ReadAllTextAsync(printed), StringComparison.Ordinal);
        pair.Start(2);
        pair.WaitForStatus(1, "b up");
    }

    [RootFact]
    public void A_secret_that_no_member_can_confirm_gives_a_warning()
    {
        using var host = new AgentCluster(1);
        File.WriteAllText(host.PathOf("secret"), JoinSecret.ForNew(new()
        {
            Name = "web",
            Nodes = [new() { Name = "a" }, new() { Name = "b" }],
            Paths = [new() { Name = "lan", Kind = PathKind.Broadcast, Interface = "eth0" }],
        }).Write());

        Assert.Contains("was not verified", host.Command(1, $"join --node a < {host.PathOf("secret")}"), StringComparison.Ordinal);
    }

    private static string SecretOf(AgentCluster cluster, int host) => cluster.StateOf(host) + "/standalone/join-secret";
}
