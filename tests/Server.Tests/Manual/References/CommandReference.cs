using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Help;
using ClusterPortal.Agent.Host.Cli;

namespace ClusterPortal.Server.Tests.Manual.References;

/// <summary>The commands, from the definitions that --help prints.</summary>
internal sealed class CommandReference
{
    private const int Width = 100;

    /// <summary>An option that so many commands have is explained once.</summary>
    private const int Common = 5;

    private readonly Command _root = AgentCommandLine.Build(TimeProvider.System);
    private readonly List<Option> _common;

    public CommandReference()
    {
        _common =
        [
            .. _root.Options.Where(option => option is { Recursive: true } and not HelpOption),
            .. _root.Subcommands.SelectMany(Options).GroupBy(Key).Where(same => same.Count() >= Common).Select(same => same.First()),
        ];
    }

    public IEnumerable<string> Names => _root.Subcommands.Where(command => !command.Hidden).Select(command => command.Name);

    /// <summary>Its command line is a shell script.</summary>
    public static string Server() => Markup.Table(["Command", "Purpose"],
        from line in Tool.Feed("", "bash", Path.Combine(ManualPage.Root, "build/packaging/server/clusterportal-server"), "--help")
            .Split("Commands:\n")[1].Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
        let parts = line.Split("  ", 2, StringSplitOptions.TrimEntries)
        select new[] { $"`clusterportal-server {parts[0]}`", Markup.Of(parts[1]) });

    public string CommonOptions() => Markup.Table(["Option", "Meaning"], _common.Select(Row));

    public string Commands(string[] names) =>
        string.Join('\n', names.Select(name => Section(_root.Subcommands.Single(command => command.Name == name))));

    private string Section(Command command)
    {
        var text = $"#### `{command.Name}`\n\n{Markup.Of(command.Description)}\n\n"
            + $"{Wrap(["clusterportal", command.Name, .. Synopsis(command)])}\n";
        if (Explained(command) is [_, ..] rows)
            text += "\n" + Markup.Table(["Argument", "Meaning"], rows);
        return command.Subcommands.Count == 0 ? text : text + "\n" + Markup.Table(["Command", "Purpose"], Below(command, command.Name));
    }

    private IEnumerable<string[]> Below(Command parent, string path) => parent.Subcommands.SelectMany(command =>
        Below(command, $"{path} {command.Name}").Prepend(
        [
            $"`{string.Join(' ', Synopsis(command).Prepend($"{path} {command.Name}"))}`",
            string.Join("<br>", Explained(command).Select(row => $"{row[0]}: {row[1]}").Prepend(Markup.Of(command.Description))),
        ]));

    /// <summary>Without the arguments whose description only repeats their name.</summary>
    private List<string[]> Explained(Command command) =>
    [
        .. command.Arguments.Where(argument => !argument.Hidden && argument.Description != $"The {argument.Name}.")
            .Select(argument => new[] { $"`{Value(argument, argument.Name)}`", Markup.Of(argument.Description) }),
        .. Options(command).ExceptBy(_common.Select(Key), Key).Select(Row),
    ];

    private static IEnumerable<string> Synopsis(Command command)
    {
        foreach (var argument in command.Arguments.Where(argument => !argument.Hidden))
        {
            var value = Value(argument, argument.Name) + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
            yield return argument.Arity.MinimumNumberOfValues == 0 ? $"[{value}]" : value;
        }

        if (command.Subcommands.Count > 0)
            yield return command.Action is null ? "COMMAND" : "[COMMAND]";
        foreach (var option in Options(command).Where(option => option.Name != "--state-dir").OrderBy(option => !option.Required))
            yield return option.Required ? Usage(option) : $"[{Usage(option)}]";
    }

    private static string[] Row(Option option) =>
    [
        string.Join(", ", option.Aliases.Append(Usage(option)).Select(name => $"`{name}`")),
        Markup.Of(option.Description) + Default(option),
    ];

    private static string Default(Option option) => option switch
    {
        _ when !option.HasDefaultValue || option.ValueType == typeof(bool) => "",
        { Name: "--node" } => " Default: the host name.", // not that of the machine which writes the page
        _ => $" Default: `{option.GetDefaultValue()}`.",
    };

    private static string Usage(Option option) =>
        option.ValueType == typeof(bool) ? option.Name : $"{option.Name} {Value(option, option.HelpName ?? option.Name.Split('-')[^1])}";

    private static string Value(Symbol symbol, string name) =>
        string.Join('|', symbol.GetCompletions(CompletionContext.Empty).Select(choice => choice.Label)) is [_, ..] choices
            ? choices
            : name.ToUpperInvariant();

    private static string Wrap(string[] words) => words.Aggregate("   ", (text, word) =>
        text + (text.Length - text.LastIndexOf('\n') + word.Length > Width ? "\n        " : " ") + word);

    private static IEnumerable<Option> Options(Command command) => command.Options.Where(option => !option.Hidden);

    private static (string, string?) Key(Option option) => (option.Name, option.Description);
}
