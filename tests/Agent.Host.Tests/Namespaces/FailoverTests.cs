using Xunit.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

/// <summary>The address moves as it should, and is never answered by two.</summary>
[Trait("Proves", "safety")]
public sealed class FailoverTests(ITestOutputHelper output)
{
    [NamespaceFact]
    [Trait("Suite", "both")]
    public void The_address_follows_the_living() => Tell(hosts: 4, cluster =>
    {
        cluster.WaitForOwner(1);
        cluster.Kill(1);
        cluster.WaitForOwner(2);

        cluster.Start(1);
        cluster.WaitForAll(1);
        cluster.Network.Unplug(2, network: 1); // heartbeats alone: the service network still reaches both
        cluster.WaitForOwner(1);
        cluster.Network.Plug(2, network: 1);
        cluster.WaitForAll(2);

        cluster.Network.Unplug(1, network: 0); // the service network alone
        cluster.WaitForOwner(2);
        cluster.Network.Plug(1, network: 0);

        Tool.Signal(cluster[2], "TERM"); // takes its leave
        cluster.WaitForOwner(1);
        Assert.True(cluster[2].WaitForExit(TimeSpan.FromMinutes(2)));
        Assert.Equal(0, cluster[2].ExitCode);
        Assert.False(File.Exists(Path.Combine(cluster.StateOf(2), "control.sock")));
    });

    [NamespaceFact]
    [Trait("Suite", "both")]
    public void A_hung_agent_and_one_that_is_heard_but_does_not_hear_lose_the_address() => Tell(hosts: 3, cluster =>
    {
        cluster.WaitForOwner(1);
        Tool.Signal(cluster[1], "STOP");
        cluster.WaitForOwner(2);
        Tool.Signal(cluster[1], "CONT");
        cluster.WaitForAll(1);

        var owner = cluster.WaitForAnyOwner();
        foreach (var other in cluster.Network.Hosts.Where(host => host != owner))
            cluster.Network.Deafen(other, owner);
        cluster.WaitForOwner(3 - owner);
    });

    [RootFact]
    [Trait("Suite", "extended")]
    public void A_restart_keeps_what_runs() => Tell(hosts: 3, cluster =>
    {
        cluster.WaitForOwner(1);
        cluster.WaitForAll(1);
        var process = cluster[1].Id;
        cluster.Observer.TakeGap(); // since the start
        for (var restart = 0; restart < 2; restart++)
        {
            var before = cluster.Ask(1, "incarnation");
            Assert.Equal(before, cluster.Ask(1, "restart"));
            cluster.WaitForStarts(1, 3 + (2 * restart));
            cluster.WaitForAll(1);
        }

        cluster.WaitForOwner(1);
        Assert.Equal(process, cluster[1].Id);
        Assert.False(cluster[1].HasExited);
        Assert.DoesNotContain("address-removed", File.ReadAllText(cluster.LogOf(1)), StringComparison.Ordinal);
        output.WriteLine($"longest time without an answer: {cluster.Observer.TakeGap().TotalMilliseconds:0} ms");
    }, deadtimeMs: 20_000);

    [RootFact]
    [Trait("Suite", "extended")]
    public void The_last_word_gets_through_a_slow_line() => Tell(new LabPlan(Hosts: 2, KeepaliveMs: 500, DeadtimeMs: 600_000) { Serial = true }, cluster =>
    {
        var owner = cluster.WaitForAnyOwner();
        cluster.WaitForAll(owner);
        Tool.Signal(cluster[owner], "TERM");
        cluster.WaitForOwner(3 - owner); // long before deadtime
    });

    private void Tell(int hosts, Action<LabCluster> story, int deadtimeMs = 1_500) => Tell(new LabPlan(hosts, KeepaliveMs: 300, deadtimeMs), story);

    private void Tell(LabPlan plan, Action<LabCluster> story)
    {
        using var cluster = new LabCluster(plan);
        try
        {
            story(cluster);
        }
        catch
        {
            output.WriteLine(cluster.Logs());
            throw;
        }
    }
}
