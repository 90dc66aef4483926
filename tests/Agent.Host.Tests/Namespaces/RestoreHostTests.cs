using System.Diagnostics;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

public sealed class RestoreHostTests
{
    [RootFact]
    public void The_host_is_not_restored_while_the_agent_runs_or_a_VIP_is_on_it()
    {
        using var cluster = new LabCluster(new LabPlan(Hosts: 1, KeepaliveMs: 500, DeadtimeMs: 5_000));
        cluster.WaitForOwner(1);
        Assert.Contains("The agent is running", RestoreHost(cluster, exitCode: 1), StringComparison.Ordinal);

        Tool.Signal(cluster[1], "TERM");
        Assert.True(cluster[1].WaitForExit(TimeSpan.FromMinutes(2)));
        Run(cluster, 0, "ip", "address", "add", $"{AgentCluster.Vip}/32", "dev", "eth0");
        Assert.Contains($"the VIP {AgentCluster.Vip} is on this host", RestoreHost(cluster, exitCode: 1), StringComparison.Ordinal);

        Run(cluster, 0, "ip", "address", "del", $"{AgentCluster.Vip}/32", "dev", "eth0");
        Assert.Empty(RestoreHost(cluster, exitCode: 0));
    }

    [RootFact]
    [Trait("Suite", "extended")]
    public void A_killed_agents_filter_goes_although_another_program_has_the_VIP()
    {
        using var cluster = KilledOwner();
        cluster.Run(1, $"ip address flush to {AgentCluster.Vip}; ip address add {AgentCluster.Vip}/32 dev eth0");
        cluster.WaitForOwner(0);
        Assert.Contains("no longer filters", RestoreHost(cluster, exitCode: 1), StringComparison.Ordinal);
        cluster.WaitForOwner(1);
    }

    [RootFact]
    [Trait("Suite", "extended")]
    public void A_killed_agents_filter_goes_without_its_state_but_only_after_its_VIP()
    {
        using var cluster = KilledOwner();
        Directory.Delete(cluster.StateOf(1), recursive: true);
        Assert.Empty(RestoreHost(cluster, exitCode: 0));
        Assert.Empty(cluster.Run(1, $"ip -o address show to {AgentCluster.Vip}; nft list tables"));
        Run(cluster, 0, "ip", "address", "add", $"{AgentCluster.Vip}/32", "dev", "eth0");
        cluster.WaitForOwner(1);
    }

    private static LabCluster KilledOwner()
    {
        var cluster = new LabCluster(new LabPlan(Hosts: 1, KeepaliveMs: 500, DeadtimeMs: 5_000));
        cluster.WaitForOwner(1);
        cluster.Kill(1);
        return cluster;
    }

    private static string RestoreHost(LabCluster cluster, int exitCode) => Run(cluster, exitCode, Environment.ProcessPath!,
        Path.Combine(AppContext.BaseDirectory, "clusterportal-agent.dll"), "restore-host", "--state-dir", cluster.StateOf(1));

    private static string Run(LabCluster cluster, int exitCode, params string[] command)
    {
        var start = new ProcessStartInfo("ip", ["netns", "exec", cluster.Network.Host(1), .. command])
        {
            UseShellExecute = false,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == exitCode, errors);
        return errors;
    }
}
