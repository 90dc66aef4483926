using System.CommandLine;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;

namespace ClusterPortal.Agent.Host.Cli.FromFile;

/// <summary>The options of <c>run</c> for a node that runs from a file.</summary>
internal sealed class RunFileOptions
{
    public Option<string?> Topology { get; } = new("--file", "-f")
    {
        Description = "The topology in YAML or JSON, the same on every node. The agent starts from it, and applies its changes.",
        HelpName = "file",
    };

    public Option<string?> Secret { get; } = new("--secret-file")
    {
        Description = "For --file: 32 or more random bytes, the same on every node. They give root on all of them.",
        HelpName = "file",
    };

    /// <value>Only the agent gives it, to a process that is then a <see cref="FileChange"/>.</value>
    public Option<bool> Once { get; } = new("--apply-once") { Hidden = true };

    public static string[] ToApplyOnce(string stateDirectory, ClusterFiles files) =>
        ["run", "--apply-once", "--state-dir", stateDirectory, "--file", files.Topology, "--secret-file", files.Secret];

    /// <summary>Standard output gets only the reason why the file is not applied, for the status. Standard error is for the log.</summary>
    public async Task<int> ApplyOnceAsync(ParseResult parsed, string stateDirectory, TimeProvider time, CancellationToken cancel)
    {
        if (parsed.GetValue(Topology) is not { } topology || parsed.GetValue(Secret) is not { } secret)
            throw new AgentException("Give both --file and --secret-file.", ExitCodes.Usage);
        var change = new FileChange(StateDirectory.Open(stateDirectory), new(topology, secret), Console.Error, time);
        await Console.Out.WriteAsync(await change.TryAsync(cancel), CancellationToken.None);
        return ExitCodes.Ok;
    }
}
