using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.PortalCommands;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;

namespace ClusterPortal.Client.Shell.Commands;

/// <summary>The one command line of <c>clusterportal</c> and <c>clusterportal-agent</c>.</summary>
/// <param name="program">The name by which it was called.</param>
internal sealed class CommandLine(string program, INodeProgram node)
{
    public const string Name = "clusterportal";
    public const string AgentName = "clusterportal-agent";

    private bool IsAgent => program == AgentName;

    /// <summary>Null: they start with an option.</summary>
    public static string? CommandIn(IReadOnlyList<string> arguments) => arguments switch
    {
        ["help", var name, ..] => name,
        [[not '-', ..] name, ..] => name,
        _ => null,
    };

    public Command Build()
    {
        var root = Root([.. new SharedCommands(node, IsAgent).All(), .. OnlyOfPortal(), .. node.Commands()]);
        root.Add(Flags.Cluster);
        root.Add(Flags.Output);
        return root;
    }

    /// <param name="hidesArguments">They hold a secret, which the parser's errors would quote. This is said instead.</param>
    public async Task<int> InvokeAsync(IReadOnlyList<string> arguments, string? hidesArguments = null)
    {
        if (HelpPage.IsWanted(arguments))
        {
            Terminal.Lines(arguments.Contains("--all", StringComparer.Ordinal) ? HelpPage.All(Build()) : HelpPage.Short());
            return (int)(arguments.Count == 0 && IsAgent ? ExitCode.Usage : ExitCode.Ok);
        }

        // The runtime has put this character in the place of bytes that are not UTF-8, so the value would be stored damaged.
        if (arguments.Any(argument => argument.Contains('\uFFFD', StringComparison.Ordinal)))
            return Report(new(ExitCode.Usage, "An argument is not UTF-8. Set the terminal to UTF-8, or convert the script with iconv."));

        // A node's own commands take neither --cluster nor --output, and ipvs passes -c and -o on.
        var own = node.Commands().Where(command => command.Name == CommandIn(arguments)).ToList();
        var parsed = Parse(own.Count > 0 ? Root(own) : Build(), arguments);
        var errors = own.Count > 0 ? ErrorsOf(parsed) : [.. MisplacedOptions(parsed), .. ErrorsOf(parsed)];
        if (errors.Count == 0)
            return await RunAsync(parsed);
        if (hidesArguments is not null)
            Terminal.Note(hidesArguments);
        else if (PluginResult.IsWanted(arguments))
            return PluginResult.Unknown(errors[0]).Print();
        else
            Explain(parsed, errors);
        return (int)ExitCode.Usage;
    }

    /// <returns>The exit code.</returns>
    public int Report(CliException failure)
    {
        Array.ForEach([$"{program}: {failure.Message}", .. failure.Details], Terminal.Note);
        return (int)failure.Code;
    }

    private static IEnumerable<Command> OnlyOfPortal() =>
    [
        LoginCommands.Login(), LoginCommands.Logout(), ImportCommand.Build(), CollectCommand.Build(),
        AvailabilityCommand.Build(), .. PortalActions.OnlyOfPortal(), Operations.Wait(), Operations.Cancel(),
        AccessCommands.Create(), AccessCommands.Delete(),
    ];

    private static List<string> ErrorsOf(ParseResult parsed) =>
        [.. parsed.Errors.Select(error => error.Message.ReplaceLineEndings("").Replace('\t', ' '))];

    private static IEnumerable<string> MisplacedOptions(ParseResult parsed)
    {
        // The parser takes an unknown option for a name.
        var names = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens);
        foreach (var token in names.Where(token => token.Value is ['-', _, ..]))
            yield return $"Unrecognized option '{token.Value}'.";
        var first = parsed.Tokens.FirstOrDefault(token => token.Type == TokenType.Command)?.Value;
        if (first is not null && CommandList.IsOfNode(first) && (parsed.Has(Flags.Cluster) || parsed.Has(Flags.Output)))
            yield return $"{first} takes neither --cluster nor --output.";
    }

    private static string PathOf(CommandResult command) =>
        command.Parent is CommandResult parent ? $"{PathOf(parent)} {command.Command.Name}" : command.Command.Name;

    private Command Root(List<Command> commands)
    {
        var help = new HelpOption();
        help.Action = new CommandHelp((HelpAction)help.Action!);
        var root = new Command(program) { help, new VersionOption() };
        commands.ForEach(root.Add);
        return root;
    }

    private ParseResult Parse(Command root, IReadOnlyList<string> arguments)
    {
        var configuration = new ParserConfiguration();
        if (!IsAgent)
            configuration.ResponseFileTokenReplacer = null;
        return root.Parse(arguments is ["help", ..] ? [.. arguments.Skip(1), "--help"] : arguments, configuration);
    }

    private async Task<int> RunAsync(ParseResult parsed)
    {
        if (parsed.Action is CommandHelp && parsed.CommandResult.Parent is null && parsed.UnmatchedTokens.Count > 0)
        {
            Explain(parsed, []);
            return (int)ExitCode.Usage;
        }

        try
        {
            // Signals are each command's own: run hands its groups over first.
            return await parsed.InvokeAsync(new() { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null });
        }
        catch (CliException failure)
        {
            return Report(failure);
        }
    }

    private void Explain(ParseResult parsed, List<string> errors)
    {
        var (command, path) = (parsed.CommandResult.Command, PathOf(parsed.CommandResult));
        if (command.Subcommands.Count > 0 && parsed.UnmatchedTokens is [[not '-', ..] typed, ..])
            errors = [$"Unrecognized command '{typed}'.{Suggestions.For(parsed.CommandResult, typed)}"];
        else if (command is { Subcommands.Count: > 0, Action: null } && parsed is { UnmatchedTokens: [], CommandResult.Parent: not null })
            errors = [$"{command.Name} needs one of: {string.Join(", ", command.Subcommands.Select(one => one.Name))}."];
        errors.ForEach(error => Terminal.Note($"{program}: {error}"));
        var example = HelpExamples.Of(parsed.CommandResult) is [var first, ..] ? $" For example: {first.Line}" : "";
        Terminal.Note($"See \"{path} --help\".{example}");
    }
}
