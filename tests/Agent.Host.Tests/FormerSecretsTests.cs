using System.Text.Json;
using ClusterPortal.Agent.Host.Daemon;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Linux.Memory;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests;

/// <summary>Programs print their passwords, and an operator then changes or removes them.</summary>
public sealed class FormerSecretsTests : IDisposable
{
    private const string Leak = "Xq7leak";

    private readonly TemporaryFolder _folder = new();
    private readonly Samples _samples = new();

    [RootFact]
    public void Log_status_events_and_report_hold_no_secret_also_after_a_restart()
    {
        using var cluster = new AgentCluster(hosts: 1);
        cluster.StartAll(Topology(Failing("resource", $"{Leak}-of-the-resource") with
        {
            Conditions = [new ScriptCondition { Name = "script", Command = Prints($"{Leak}+of\"the script"), Weight = -1 }],
        }));
        WaitForFailure(cluster, "resource");
        AssertClean(cluster);

        // The group is gone, but a program has its old password from elsewhere, and a daemon has written it to the journal.
        cluster.Kill(1);
        File.WriteAllText(_folder["configuration"], $"said {Leak}-of-the-resource");
        string[] start = ["sh", "-c", $"cat {_folder["configuration"]}; exit 1"];
        var later = new CommandResource { Name = "later", Start = start, Stop = ["true"] };
        cluster.Store(1, Topology(new Group { Name = "later", Resources = [later] }));
        File.AppendAllText(_folder["journal"], $"{long.MaxValue} a daemon said {Leak}+of\"the script\n");
        cluster.Start(1);
        WaitForFailure(cluster, "later");
        Assert.Contains("a daemon said ***", AssertClean(cluster), StringComparison.Ordinal);
    }

    [RootFact]
    public void The_report_leaves_out_what_an_older_agent_logged()
    {
        File.WriteAllText(_folder["journal"], $"1700000000 an older agent said {Leak}-unknown\n{long.MaxValue} a recent line\n");
        using var cluster = new AgentCluster(hosts: 1);
        cluster.Enrol(1, "a", Topology(Failing("resource", $"{Leak}-of-today")));
        Assert.DoesNotContain(Leak, Report(cluster), StringComparison.Ordinal);

        cluster.Start(1);
        WaitForFailure(cluster, "resource");
        var report = AssertClean(cluster);
        Assert.Contains("a recent line", report, StringComparison.Ordinal);
        Assert.Contains("are left out", report, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failure_stays_masked_when_a_revision_changes_the_password()
    {
        var (state, first) = (StateDirectory.Open(_folder["a"]), _samples.Revision(topology: Topology(Failing("resource", Leak))));
        state.WriteRevision(first);
        await using var daemon = new AgentDaemon(new DaemonParts(state, _samples.Identity(), Incarnation: 1,
            new MemoryKernel(TimeProvider.System), new MemoryIpvs(), (_, _) => null, NullLoggerFactory.Instance));
        daemon.Start();
        Wait.Until(() => daemon.Duties.Status.Report().ResourceFailures is [_, ..]);

        daemon.Duties.Revisions.ApplyRevision(_samples.Revision(2, first.Hash, Topology(Failing("resource", "another password"))));

        var status = JsonSerializer.Serialize(daemon.Duties.Status.Report(), ContractJson.Default.NodeReport);
        Assert.Contains("said ***", status, StringComparison.Ordinal);
        Assert.DoesNotContain(Leak, status, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _folder.Dispose();
        _samples.Dispose();
    }

    private static string[] Prints(string password) => ["sh", "-c", "echo \"said $2\"; exit 1", "sh", "--password", password];

    private static Group Failing(string name, string password) =>
        new() { Name = name, Resources = [new CommandResource { Name = name, Start = Prints(password), Stop = ["true"] }] };

    private static ClusterTopology Topology(Group group) => new()
    {
        Name = "lab",
        Nodes = [new Node { Name = "a" }],
        Timing = new Timing { KeepaliveMs = 1_000, WarntimeMs = 5_000, DeadtimeMs = 10_000, InitdeadMs = 10_000 },
        Groups = [group],
    };

    private static void WaitForFailure(AgentCluster cluster, string resource) => cluster.Until(
        () => cluster.TryReport(1)?.ResourceFailures?.Any(failure => failure.Resource == resource) == true
            && Spool(cluster).Any(line => line.Contains($"\"{resource}\"", StringComparison.Ordinal)
                && line.Contains("exit code 1: said", StringComparison.Ordinal)),
        $"{resource} has not failed");

    private static IEnumerable<string> Spool(AgentCluster cluster) =>
        Directory.EnumerateFiles(cluster.StateOf(1), "*.jsonl", SearchOption.AllDirectories).SelectMany(File.ReadLines);

    /// <summary>Returns the report's text.</summary>
    private string AssertClean(AgentCluster cluster)
    {
        cluster.Until(() => cluster.Logs().Contains("exit code 1: said", StringComparison.Ordinal), "nothing is logged");
        string[] texts = [Report(cluster), File.ReadAllText(cluster.LogOf(1)), cluster.Order(1, "report"), string.Concat(Spool(cluster))];
        Assert.All(texts, text => Assert.Contains("said ***", text, StringComparison.Ordinal));
        Assert.All(texts, text => Assert.DoesNotContain(Leak, text, StringComparison.Ordinal));
        return texts[0];
    }

    /// <summary>All files of the archive. The journal is a file whose lines begin with their time.</summary>
    private string Report(AgentCluster cluster)
    {
        File.AppendAllText(_folder["journal"], "");
        ExecutableFile.Write(_folder["journalctl"], $$"""
            #!/bin/sh
            since=0
            for word; do case $word in @*) since=${word#@} ;; esac; done
            while read -r at line; do [ "$at" -lt "$since" ] || echo "$line"; done <{{_folder["journal"]}}
            """);
        var archive = _folder[$"{Guid.NewGuid()}.tar.gz"];
        var path = $"PATH={_folder.Path}:{Environment.GetEnvironmentVariable("PATH")}";
        Tool.Run("ip", ["netns", "exec", cluster.Network.Host(1), "env", path,
            .. AgentProgram.Command, "report", "--state-dir", cluster.StateOf(1), "--file", archive]);
        return Tool.Run("tar", "-xzOf", archive);
    }
}
