using System.CommandLine;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Client.Shell.Commands;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The agent's part of the command line. Called as <c>clusterportal</c>, the program also follows a login to a portal.</summary>
public static class AgentCommandLine
{
    public static async Task<int> InvokeAsync(IReadOnlyList<string> arguments, TimeProvider time)
    {
        var isLink = ProcessImage.CommandLine is [var called, ..] && Path.GetFileName(called) == CommandLine.Name;
        var program = isLink ? CommandLine.Name : CommandLine.AgentName;
        var hasSecret = arguments.Any(word => word.Contains(JoinSecretText.Prefix, StringComparison.Ordinal));
        try
        {
            var commandLine = new CommandLine(program, new NodeProgram(program, time));
            return await commandLine.InvokeAsync(arguments, hasSecret ? JoinSecretText.Usage : null);
        }
        catch (AgentException e)
        {
            await Console.Error.WriteLineAsync($"{program}: {e.Message}");
            return e.ExitCode;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && arguments is not ["run", ..])
        {
            await Console.Error.WriteLineAsync($"{program}: {e.Message.TrimEnd('.')}. Check the disk, and run as root.");
            return ExitCodes.Failed;
        }
    }

    public static Command Build(TimeProvider time) =>
        new CommandLine(CommandLine.AgentName, new NodeProgram(CommandLine.AgentName, time)).Build();

    /// <summary>Shared by the commands that work in a state directory.</summary>
    internal static Option<string> StateDirOption() => Flags.NewStateDirectory();

    private static Command[] Commands(TimeProvider time) =>
    [
        RunCommand.Build(time),
        new SetupCommands().Init(),
        new SetupCommands().Join(),
        EnrollCommand.Build(),
        AdoptCommand.Build(time),
        RecoverCommand.Build(),
        ForgetStateCommand.Build(),
        DrbdCommand.FencePeer(time),
        DrbdCommand.AcceptCopy(),
        AcceptCopyCommand.Build(),
        RebuildCommand.Build(time),
        AttributeCommand.Create(),
        OcfCheckCommand.Create(),
        CutOverCommand.Build(time),
        RestoreHostCommand.Build(),
        IpvsCommands.Build(),
        CheckConfigCommand.Build(),
        RoutingConfigCommand.Build(),
        ProbeCommand.Build(time),
        UdpEchoCommand.Build(),
    ];

    private sealed class NodeProgram(string program, TimeProvider time) : INodeProgram
    {
        public bool IsInstalled => true;

        public IEnumerable<Command> Commands() => AgentCommandLine.Commands(time);

        public Task<int> RunAsync(ParseResult parsed, Func<IBackEnd, Task<int>> command)
        {
            var usual = program == CommandLine.Name ? Login.Variable("CLUSTERPORTAL_CLUSTER") : null;
            return new NodeBackEnd(parsed, time).RunAsync(Flags.ClusterOf(parsed) ?? usual, command);
        }
    }
}
