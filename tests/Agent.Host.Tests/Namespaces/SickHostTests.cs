using ClusterPortal.Agent.Host.Tests.State;
using ClusterPortal.Agent.Linux.Tests.Namespaces;
using Xunit.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

/// <summary>Failover on hosts that have run out of something.</summary>
[Trait("Proves", "safety")]
public sealed class SickHostTests(ITestOutputHelper output)
{
    [RootFact]
    public void A_standby_that_starts_on_a_full_disk_takes_over_after_the_voter_has_restarted() => Run(cluster =>
    {
        cluster.Kill(2);
        SmallDisk.Fill(cluster.StateOf(2));
        cluster.Start(2);
        cluster.WaitForAll(2);
        cluster.Kill(3);
        cluster.Start(3);
        cluster.WaitForAll(3);
        WaitForStatus(cluster, 2, "disk-low");

        cluster.WaitForOwner(1);
        cluster.Kill(1);
        cluster.WaitForOwner(2);
        LabCluster.Wait(() => File.ReadAllText(cluster.LogOf(2)).Contains(" group-started ", StringComparison.Ordinal),
            () => "the takeover is not logged");
        Assert.Contains("is standby", cluster.Ask(2, "standby"), StringComparison.Ordinal);
    });

    private static void WaitForStatus(LabCluster cluster, int host, string text) => LabCluster.Wait(
        () => cluster.Ask(host, "status").Contains(text, StringComparison.Ordinal), () => $"no {text} in {cluster.Ask(host, "status")}");

    private void Run(Action<LabCluster> story)
    {
        using var cluster = new LabCluster(new LabPlan(Hosts: 3, KeepaliveMs: 200, DeadtimeMs: 1_500) { SmallDisks = true });
        try
        {
            cluster.WaitForOwner(1);
            foreach (var host in cluster.Lab.Hosts)
                cluster.WaitForAll(host);
            story(cluster);
            cluster.NeverTwice();
        }
        catch
        {
            output.WriteLine(cluster.Logs());
            throw;
        }
    }
}
