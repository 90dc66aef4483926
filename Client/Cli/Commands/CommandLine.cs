using System.CommandLine;
using System.CommandLine.Parsing;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Client.Cli.Commands;

/// <summary>The commands of <c>clusterportal</c>.</summary>
internal static class CommandLine
{
    public static async Task<int> InvokeAsync(IReadOnlyList<string> arguments)
    {
        var parsed = Build().Parse(arguments.Count == 0 ? ["--help"] : arguments, new() { ResponseFileTokenReplacer = null });
        // The parser takes an unknown option for a name.
        List<string> errors =
        [
            .. parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens)
                .Where(token => token.Value is ['-', _, ..]).Select(token => $"Unrecognized option '{token.Value}'."),
            .. parsed.Errors.Select(error => error.Message.ReplaceLineEndings("").Replace('\t', ' ')),
        ];
        if (errors.Count == 0)
        {
            using var interruption = new Interruption();
            var configuration = new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };
            return await interruption.RunAsync(cancel => parsed.InvokeAsync(configuration, cancel));
        }

        if (PluginResult.IsWanted(arguments))
            return PluginResult.Unknown(errors[0]).Print();
        if (parsed.UnmatchedTokens is [var typed, ..]
            && Spelling.Meant(parsed.CommandResult.Command.Subcommands.Select(command => command.Name), typed) is { } meant)
            errors = [$"Unrecognized command '{typed}'.{meant}"];
        errors.ForEach(error => Terminal.Note("clusterportal: " + error));
        Terminal.Note($"See \"{PathOf(parsed.CommandResult)} --help\".");
        return (int)ExitCode.Usage;
    }

    private static string PathOf(CommandResult command) =>
        command.Parent is CommandResult parent ? $"{PathOf(parent)} {command.Command.Name}" : "clusterportal";

    private static RootCommand Build()
    {
        var root = new RootCommand("Manage ClusterPortal clusters through the portal's REST API. Start with login.")
        {
            Session.ClusterOption,
            Flags.Output,
        };
        Command[] commands =
        [
            LoginCommands.Login(), LoginCommands.Logout(), StatusCommand.Build(), GetCommand.Build(), EventsCommand.Build(),
            ImportCommand.Build(), CollectCommand.Build(), ReportCommand.Build(), AlertCommands.Build(), AvailabilityCommand.Build(),
            ConnectionsCommand.Build(),
            ExportCommand.Build(), TopologyCommands.Plan(), TopologyCommands.Apply(), .. EditCommands.All(), RollbackCommand.Build(),
            .. FileVerbs.All().Select(verb => Session.Run(verb.Command, session =>
            {
                verb.Run(session.Args, session.Printer);
                return Task.CompletedTask;
            })),
            .. ActionCommands.All(), WhatIfCommands.Drill(), WhatIfCommands.Preview(), Operations.Wait(), Operations.Cancel(),
            AccessCommands.Create(), AccessCommands.Delete(),
        ];
        Array.ForEach(commands, root.Add);
        return root;
    }
}
