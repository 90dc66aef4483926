using System.Diagnostics;
using System.Text.Json;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Host.Tests.Resources;
using ClusterPortal.Agent.Host.Tests.State;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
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
        cluster.WaitForStatus(2, "disk-low");

        cluster.WaitForOwner(1);
        cluster.Kill(1);
        cluster.WaitForOwner(2);
        Wait.Until(() => File.ReadAllText(cluster.LogOf(2)).Contains(" group-started ", StringComparison.Ordinal),
            () => "the takeover is not logged");
        Assert.Contains("is standby", cluster.Ask(2, "standby"), StringComparison.Ordinal);
    });

    [RootFact]
    [Trait("Suite", "extended")]
    public void A_node_with_a_read_only_disk_leaves_the_view_is_named_and_returns() => Run(cluster =>
    {
        cluster.Kill(2);
        PrivateMounts.Run("mount", "-o", "remount,ro", cluster.StateOf(2));
        cluster.Start(2);
        cluster.WaitForStatus(2, "state-unwritable");
        Wait.Until(() => View(cluster, 1) is ["a", "c"], () => "the others have no view");
        var standby = ControlClient.Ask(cluster.StateOf(2), new ControlRequest("standby"));
        Assert.Contains("cannot store", standby.Note, StringComparison.Ordinal);
        Assert.Contains("is online", cluster.Ask(2, "online"), StringComparison.Ordinal);

        // "ip netns exec" has given the agent a copy of the read-only mount.
        PrivateMounts.Run("nsenter", "--mount", "--target", $"{cluster[2].Id}", "mount", "-o", "remount,rw", cluster.StateOf(2));
        Wait.Until(() => View(cluster, 1) is ["a", "b", "c"], () => "host 2 does not return");
        cluster.WaitForOwner(1);
        cluster.Kill(1);
        cluster.WaitForOwner(2);
    });

    [RootFact]
    [Trait("Suite", "extended")]
    public void A_restart_on_a_stalled_disk_keeps_the_lease()
    {
        using var disk = new SmallDisk("ext4");
        using var cluster = new LabCluster(new LabPlan(Hosts: 3, KeepaliveMs: 500, DeadtimeMs: 3_000));
        cluster.WaitForAll(1);
        Tool.Signal(cluster[1], "TERM");
        cluster[1].WaitForExit();
        PrivateMounts.Run("sh", "-c", "mv \"$0\" \"$1/state\" && ln -s \"$1/state\" \"$0\"", cluster.StateOf(1), disk.Path);
        cluster.Start(1);
        Wait.Until(() => View(cluster, 1).Count == 3, () => "host 1 does not join");
        cluster.Ask(1, new ControlRequest("move", "vip", "a"));
        cluster.WaitForOwner(1);
        var (before, lost) = (cluster.Ask(1, "incarnation"), cluster.Told(EventKind.LeaseLost));

        PrivateMounts.Run("fsfreeze", "--freeze", disk.Path);
        try
        {
            Assert.Equal(before, cluster.Ask(1, "restart"));
            // The stall is the fault, and must outlast a lease and one attempt to hand over.
            for (var stall = Stopwatch.StartNew(); stall.Elapsed < TimeSpan.FromSeconds(12); Thread.Sleep(50))
                Assert.True(cluster.Owner is null or 1, cluster.Logs());
        }
        finally
        {
            PrivateMounts.Run("fsfreeze", "--unfreeze", disk.Path);
        }

        Wait.Until(() => cluster.Ask(1, "incarnation") is { Length: > 0 } now && now != before, cluster.Logs);
        cluster.WaitForOwner(1);
        Assert.True(lost == cluster.Told(EventKind.LeaseLost), cluster.Logs());
    }

    [RootFact]
    [Trait("Suite", "extended")]
    public void The_agent_raises_its_own_limits_but_not_those_of_its_programs()
    {
        using var cluster = new VipCluster();
        var seen = cluster.PathOf("limits");
        var service = new CommandResource
        {
            Name = "service",
            Start = ["sh", "-c", $"echo $(ulimit -Sn) $(cat /proc/self/oom_score_adj) >{seen}.new; mv {seen}.new {seen}"],
            Stop = ["true"],
        };
        cluster.Start([new Group { Name = "g", Resources = [service] }], wrapper: ["sh", "-c", "ulimit -Sn 1024; exec \"$@\"", "sh"]);
        Wait.Until(() => File.Exists(seen), cluster.Logs);

        var limit = File.ReadLines($"/proc/{cluster[1].Id}/limits")
            .Single(line => line.StartsWith("Max open files", StringComparison.Ordinal)).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        // The installed runtime raises the soft limit to the hard one before the agent's code runs.
        var original = AgentProgram.Released is not null ? "1024" : limit[4];
        Assert.Equal($"{original} {Math.Max(0, ProcessLimits.Current().OomScore)}\n", File.ReadAllText(seen));
        Assert.Contains(limit[3], (string[])["65536", limit[4]]);
        Wait.Until(() => cluster.Events(1, EventKind.AgentStarted).Count > 0, cluster.Logs); // logged after the limits are raised
        if (!cluster.Logs().Contains("not protected from the OOM killer", StringComparison.Ordinal))
            Assert.InRange(int.Parse(File.ReadAllText($"/proc/{cluster[1].Id}/oom_score_adj"), null), -1000, -900);
    }

    [RootFact]
    [Trait("Suite", "extended")]
    public void Checks_of_many_silent_servers_leave_descriptors_for_a_takeover()
    {
        using var cluster = new VipCluster();
        foreach (var host in cluster.Network.Hosts)
            cluster.Run(host, "ip route add 10.79.0.0/16 via 10.88.0.4"); // the client does not forward
        var servers = Enumerable.Range(0, 1_500).Select(i => new RealServer { Address = $"10.79.{i / 250}.{(i % 250) + 1}", Port = 80 });
        var service = new VirtualService
        {
            Name = "web",
            Address = "10.88.0.50",
            Port = 80,
            Check = new HealthCheck { Type = CheckType.Connect, TimeoutMs = 60_000, IntervalMs = 60_000 },
            RealServers = [.. servers],
        };
        Resource[] resources =
            [new IpResource { Name = "ip", Address = "10.88.0.50" }, new DirectorResource { Name = "director", VirtualServices = ["web"] }];
        cluster.Start([new Group { Name = "vip", Resources = resources }], topology => topology with { VirtualServices = [service] },
            ["prlimit", "--nofile=1024", "env", "CLUSTERPORTAL_SIMULATE_IPVS=1"]);
        Wait.Until(() => cluster.Events(1, EventKind.GroupStarted).Count > 0, cluster.Logs);
        Wait.Until(() => cluster.Run(2, "ss -Htn state syn-sent").Count(c => c == '\n') > 200, cluster.Logs);

        cluster[1].Kill();
        var most = 0;
        // The loss of a node adds a burst of checks and host probes, which ends with the first verdicts.
        Wait.Until(
            () => (most = Math.Max(most, Directory.GetFileSystemEntries($"/proc/{cluster[2].Id}/fd").Length)) > 0
                && cluster.Events(2, EventKind.GroupStarted).Count > 0 && cluster.Events(2, EventKind.CheckFailed).Count > 0,
            cluster.Logs);
        Assert.InRange(most, 200, 900);
        Assert.DoesNotContain("Too many open files", cluster.Logs(), StringComparison.Ordinal);
    }

    private static IReadOnlyList<string> View(LabCluster cluster, int host) => cluster.Ask(host, "report") is { Length: > 0 } text
        && JsonSerializer.Deserialize(text, ContractJson.Default.NodeReport)!.Membership is { ViewInstalled: true } view
            ? [.. view.ViewMembers.Order(StringComparer.Ordinal)]
            : [];

    private void Run(Action<LabCluster> story)
    {
        // Without failback, one stall longer than the deadtime would leave the VIP on host 2 for good.
        using var cluster =
            new LabCluster(new LabPlan(Hosts: 3, KeepaliveMs: 200, DeadtimeMs: 1_500) { SmallDisks = true, FailsBack = true });
        try
        {
            cluster.WaitForOwner(1);
            foreach (var host in cluster.Network.Hosts)
                cluster.WaitForAll(host);
            story(cluster);
        }
        catch
        {
            output.WriteLine(cluster.Logs());
            throw;
        }
    }
}
