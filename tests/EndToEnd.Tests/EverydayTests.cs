using System.Diagnostics;
using System.Reflection;

namespace ClusterPortal.EndToEnd.Tests;

/// <summary>Runs the shell blocks of docs/everyday.md as they are written, against the demo. They change it for good.</summary>
[Collection(DemonstrationCollection.Name)]
[Trait("Suite", "soak")]
public sealed class EverydayTests(Demonstration demo)
{
    [Fact]
    public async Task The_commands_of_the_everyday_tasks_work_and_clients_stay_served()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(demo.Repository, "docs", "everyday.md"));
        var blocks = page.Split("```sh\n").Skip(1).Select(rest => rest.Split("```")[0]).ToList();
        Assert.NotEmpty(blocks);
        await RunAsync($"clusterportal login {demo.Address} --token-file run/token; echo 'correct horse battery' > password.txt");
        await Demonstration.UntilAsync(demo.AskServiceAsync, answer => answer.Length > 0, "the demo serves");

        foreach (var block in blocks)
        {
            await RunAsync(block);
            var served = !block.Contains("clusterportal stop ", StringComparison.Ordinal);
            await Demonstration.UntilAsync(demo.AskServiceAsync, answer => answer.Length > 0 == served, $"served={served} after {block}");
        }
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
