using System.Diagnostics;
using System.Reflection;

namespace ClusterPortal.EndToEnd.Tests;

/// <summary>Runs the shell blocks of the manual's task pages against the demo, with its names. They change it for good.</summary>
[Collection(DemonstrationCollection.Name)]
[Trait("Suite", "soak")]
public sealed class EverydayTests(Demonstration demo)
{
    /// <summary>The last page removes the agent of web2.</summary>
    private static readonly string[] Pages = ["guides/floating-ip.md", "guides/lvs-tasks.md", "everyday.md"];

    /// <summary>The manual shows these in other notations, which no test runs with a portal.</summary>
    private static readonly string[] OtherBlocks =
    [
        "clusterportal move web lvs-backup --allow interruption; clusterportal release web --allow interruption",
        "clusterportal create user li --role operator --password-file password.txt",
        "clusterportal create user li --update --password-file password.txt",
    ];

    private static readonly (string InManual, string InDemo)[] Names =
    [
        ("lb3=192.0.2.13", "web2=192.168.2.253 --role real-server --priority 40"), ("lb3", "web2"), ("lb1", "lvs-master"),
        ("192.0.2.22", "192.168.2.253"), ("192.0.2.101", "192.168.2.240"), ("192.0.2.102", "192.168.2.241"),
        ("--group vip", "--group web"), ("/groups/vip/", "/groups/web/"), ("stop vip", "stop web"), ("start vip", "start web"),
    ];

    [Fact]
    public async Task The_commands_of_the_everyday_tasks_work_and_clients_stay_served()
    {
        Assert.All(Pages, page => Assert.NotEmpty(BlocksOf(page)));
        var blocks = OtherBlocks.Concat(Pages.SelectMany(BlocksOf));
        await RunAsync($"clusterportal login {demo.Address} --token-file run/token; echo 'correct horse battery' > password.txt");
        await Demonstration.UntilAsync(demo.AskServiceAsync, answer => answer.Length > 0, "the demo serves");

        foreach (var block in blocks)
        {
            await RunAsync(block);
            var served = !block.Contains("clusterportal stop ", StringComparison.Ordinal);
            await Demonstration.UntilAsync(demo.AskServiceAsync, answer => answer.Length > 0 == served, $"served={served} after {block}");
        }
    }

    private IEnumerable<string> BlocksOf(string page)
    {
        var text = File.ReadAllText(Path.Combine(demo.Repository, "docs", page));
        foreach (var (inManual, inDemo) in Names)
            text = text.Replace(inManual, inDemo, StringComparison.Ordinal);
        return text.Split("```sh\n").Skip(1).Select(rest => rest.Split("```")[0]);
    }

    private async Task RunAsync(string commands)
    {
        var cli = typeof(EverydayTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(a => a.Key == "Cli").Value;
        var script = $"exec 2>&1 </dev/null; clusterportal() {{ dotnet \"$CLI\" \"$@\"; }}\n{commands}";
        var start = new ProcessStartInfo("timeout", ["300", "bash", "-euo", "pipefail", "-c", script])
        {
            WorkingDirectory = demo.Folder,
            UseShellExecute = false,
            RedirectStandardOutput = true,
            Environment = { ["CLI"] = cli, ["HOME"] = demo.Folder, ["XDG_CONFIG_HOME"] = Path.Combine(demo.Folder, "config") },
        };
        using var shell = Process.Start(start)!;
        var output = await shell.StandardOutput.ReadToEndAsync();
        await shell.WaitForExitAsync();
        Assert.True(shell.ExitCode == 0, $"{commands}\nexited with {shell.ExitCode}:\n{output}");
    }
}
