using System.CommandLine;
using System.Runtime.InteropServices;
using ClusterPortal.Client.Shell.Commands;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Verbs;

namespace ClusterPortal.Client.Cli;

/// <summary>The agent's program on this machine. It has the same command line, so it gets the arguments as they are.</summary>
internal sealed partial class InstalledAgent(string[] arguments) : INodeProgram
{
    private readonly string? _path = $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin".Split(':').Where(Path.IsPathRooted)
        .Select(folder => Path.Combine(folder, CommandLine.AgentName)).FirstOrDefault(File.Exists);

    public bool IsInstalled => _path is not null;

    public IEnumerable<Command> Commands() => [];

    public Task<int> RunAsync(ParseResult parsed, Func<IBackEnd, Task<int>> command) => throw Become();

    /// <summary>Replaces this process, so that signals and the terminal reach the agent's program directly.</summary>
    /// <returns>Only if that fails.</returns>
    public CliException Become()
    {
        if (_path is null)
            return new(ExitCode.Usage, "This command is for a cluster's node. Run it on a machine with the package clusterportal-agent.");
        Execute(_path, [CommandLine.Name, .. arguments, null]);
        return new(ExitCode.Failed, $"Cannot run {_path}: {Marshal.GetLastPInvokeErrorMessage()}. Install the agent again.");
    }

    [LibraryImport("libc", EntryPoint = "execv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial void Execute(string path, string?[] arguments);
}
