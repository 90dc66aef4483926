using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>The archives of the CLI and the agent, unpacked by tar.</summary>
[Trait("Suite", "extended")]
public sealed class RealReportTests(ITestOutputHelper output)
{
    private const string Secret = "correct-horse-battery";

    [RootFact]
    public Task A_report_has_each_node_or_says_why_not_and_holds_no_secret() => RealCluster.TellAsync(output, async cluster =>
    {
        using var user = new CliUser();
        await user.OkAsync("login", cluster.Address.Text, "--token-file", cluster.TokenFile);
        // A failing program prints its command line.
        string[] command = ["/bin/sh", "-c", "echo said $2; exit 1", "sh", "--password", Secret];
        var leaks = new ScriptCondition { Name = "leaks", Command = command, Weight = -1 };
        var groups = cluster.Topology.Groups;
        using var saved = await cluster.PutAsync(cluster.Topology with
        {
            Groups = [groups[0], groups[1] with { Conditions = [leaks] }],
            Alerts = new() { Webhooks = ["http://127.0.0.1:9/" + Secret] },
        });
        saved.EnsureSuccessStatusCode();
        await cluster.UntilAsync(
            s => s.Nodes[0].Report!.Conditions.Any(c => c.Detail?.Contains("said", StringComparison.Ordinal) == true), "the script fails");
        cluster.KillAgent(3);
        await cluster.UntilAsync(s => !s.Nodes[2].Connected, "c is gone");

        await user.OkAsync("report", "--file", user.PathOf("all.tar.gz"));
        await user.FailsAsync(1, "Choose a new file", "report", "--file", user.PathOf("all.tar.gz"));
        var all = Unpacked(user.PathOf("all.tar.gz"));
        Assert.Contains("name: leaks", all["topology.yaml"], StringComparison.Ordinal);
        Assert.Contains("condition-failed", all["problems.json"], StringComparison.Ordinal);
        Assert.Contains("group-started", all["events.json"], StringComparison.Ordinal);
        Assert.Contains("inet 10.88.0.50", all["nodes/a/addresses.txt"], StringComparison.Ordinal);
        Assert.Contains("src 10.88.0.2", all["nodes/b/routes.txt"], StringComparison.Ordinal);
        Assert.Contains("said ***", all["nodes/a/status.json"], StringComparison.Ordinal);
        Assert.Contains("clusterportal-agent report", all["nodes/c/missing.txt"], StringComparison.Ordinal);

        var (alive, dead) = (OfAgent(1), OfAgent(3));
        Assert.Contains("said ***", alive["status.json"], StringComparison.Ordinal);
        Assert.Contains("No agent answers", dead["status.txt"], StringComparison.Ordinal);
        Assert.Contains("inet 10.88.0.3", dead["addresses.txt"], StringComparison.Ordinal);
        Assert.All(all.Concat(alive).Concat(dead), file => Assert.DoesNotContain(Secret, file.Value, StringComparison.Ordinal));

        Dictionary<string, string> OfAgent(int host)
        {
            var file = user.PathOf($"{host}.tar.gz");
            string[] report = [.. AgentProgram.Command, "report", "--state-dir", cluster.StateOf(host), "--file", file];
            Tool.Run("ip", ["netns", "exec", cluster.Network.Host(host), .. report]);
            return Unpacked(file);
        }
    });

    private static Dictionary<string, string> Unpacked(string archive)
    {
        var folder = Directory.CreateDirectory(archive + ".d").FullName;
        Tool.Run("tar", "-xzf", archive, "-C", folder, "--strip-components=1");
        return Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
            .ToDictionary(file => Path.GetRelativePath(folder, file), File.ReadAllText, StringComparer.Ordinal);
    }
}
