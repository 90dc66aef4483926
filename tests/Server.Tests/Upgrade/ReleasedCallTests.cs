using System.Diagnostics;
using ClusterPortal.Server.Tests.Cli;

namespace ClusterPortal.Server.Tests.Upgrade;

/// <summary>Replays what calls/calls.py has recorded of the releases.</summary>
public sealed class ReleasedCallTests
{
    [RootFact]
    public async Task Recorded_calls_keep_their_exit_status_HTTP_status_and_questions()
    {
        string[] arguments =
        [
            Release.Fourth.PathOf("../calls/calls.py"),
            "--agent", Quoted(AgentProgram.Command), "--cli", Quoted(CliUser.Program), "--portal", Quoted(PortalProgram.Command),
        ];

        // The script limits each of its waits.
        using var replay = Process.Start(new ProcessStartInfo("python3", arguments)
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var printed = await Task.WhenAll(replay.StandardOutput.ReadToEndAsync(), replay.StandardError.ReadToEndAsync());
        await replay.WaitForExitAsync();
        Assert.True(replay.ExitCode == 0, string.Concat(printed));
    }

    private static string Quoted(IEnumerable<string> words) => string.Join(' ', words.Select(word => $"\"{word}\""));
}
