using System.CommandLine;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Views;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The commands of <c>clusterportal-agent</c>.</summary>
public static class AgentCommandLine
{
    public static async Task<int> InvokeAsync(IReadOnlyList<string> arguments, TimeProvider time)
    {
        var parsed = Build(time).Parse(arguments);
        // The parser's errors quote the arguments.
        if (parsed.Errors.Count > 0 && arguments.Any(word => word.Contains(JoinSecretText.Prefix, StringComparison.Ordinal)))
        {
            await Console.Error.WriteLineAsync(JoinSecretText.Usage);
            return ExitCodes.Usage;
        }

        if (parsed.Errors.Count > 0 && PluginResult.IsWanted(arguments))
            return PluginResult.Unknown(parsed.Errors[0].Message.ReplaceLineEndings(" ")).Print();
        if (parsed.Errors.Count > 0)
        {
            foreach (var error in parsed.Errors)
                await Console.Error.WriteLineAsync(error.Message);
            await Console.Error.WriteLineAsync("Run clusterportal-agent --help for usage.");
            return ExitCodes.Usage;
        }

        try
        {
            // Signals are each command's own: run hands its groups over first.
            return await parsed.InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null });
        }
        catch (AgentException e)
        {
            await Console.Error.WriteLineAsync("clusterportal-agent: " + e.Message);
            return e.ExitCode;
        }
        catch (CliException e)
        {
            Array.ForEach(["clusterportal-agent: " + e.Message, .. e.Details], Terminal.Note);
            return e.Code == ExitCode.Conflict ? ExitCodes.Failed : (int)e.Code; // the agent's refusals have always ended with 1
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && parsed.CommandResult.Command.Name != "run")
        {
            await Console.Error.WriteLineAsync($"clusterportal-agent: {e.Message.TrimEnd('.')}. Check the disk, and run as root.");
            return ExitCodes.Failed;
        }
    }

    internal static RootCommand Build(TimeProvider time)
    {
        var root = new RootCommand("The agent of ClusterPortal: heartbeats, failover and load balancing on one node.");
        Array.ForEach(Commands(time), root.Add);
        return root;
    }

    private static Command[] Commands(TimeProvider time) =>
    [
        RunCommand.Build(time),
        new SetupCommands().Init(time),
        new SetupCommands().Join(),
        StatusCommands.Status(time),
        StatusCommands.Events(),
        .. QueryCommands.All(),
        .. ChangeCommands.All(time),
        .. ActionCommands.All(time),
        new TakeOverCommands(time).TakeOver(),
        new TakeOverCommands(time).HandBack(),
        EnrollCommand.Build(),
        AdoptCommand.Build(time),
        ForgetStateCommand.Build(),
        ControlCommands.ConfirmFenced(),
        ControlCommands.Drill(),
        DrbdCommand.FencePeer(time),
        DrbdCommand.AcceptCopy(),
        AcceptCopyCommand.Build(),
        RebuildCommand.Build(time),
        AttributeCommand.Create(),
        OcfCheckCommand.Create(),
        CutOverCommand.Build(time),
        RestoreHostCommand.Build(),
        IpvsCommands.Build(),
        SelfTestCommand.Build(),
        ReportCommand.Build(time),
        CheckConfigCommand.Build(),
        RoutingConfigCommand.Build(),
        ProbeCommand.Build(time),
        UdpEchoCommand.Build(),
    ];

    /// <summary>Shared by the commands that work in a state directory.</summary>
    internal static Option<string> StateDirOption() => new("--state-dir")
    {
        Description = "The state directory, which holds identity, keys, revision and events.",
        DefaultValueFactory = _ => StateDirectory.DefaultPath,
    };
}
