using System.Diagnostics;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

public sealed class RestoreHostTests
{
    [RootFact]
    public void Nothing_is_changed_while_the_agent_runs_or_a_VIP_is_on_the_host()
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
