using System.CommandLine;
using System.Text.RegularExpressions;
using ClusterPortal.Agent.Host.Cli;
using ClusterPortal.Client.Shell.Commands;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>Both programs have one command line, and its help names only what exists.</summary>
[Trait("Suite", "both")]
public sealed class CommandTreeTests : IDisposable
{
    private readonly Command _agent = AgentCommandLine.Build(TimeProvider.System);
    private readonly CliUser _user = new();

    public void Dispose() => _user.Dispose();

    [Fact]
    public void A_command_has_the_same_arguments_and_options_in_both_programs()
    {
        var shared = _agent.Subcommands.Where(command => !CommandList.IsOfNode(command.Name));

        Assert.Equal(shared.SelectMany(command => Facts(command, "")), CliUser.Commands().Subcommands.SelectMany(c => Facts(c, "")));
        Assert.Equal(_agent.Options.Select(Describe), CliUser.Commands().Options.Select(Describe));
    }

    [Fact]
    public void Every_command_is_under_one_heading() => Assert.All(_agent.Subcommands, command =>
        Assert.Single(CommandList.Sections, section => section.Names.Contains(command.Name)));

    [Fact]
    public void The_short_help_fits_a_terminal_and_has_only_the_everyday_commands()
    {
        Assert.All(HelpPage.Short(), line => Assert.True(line.Length <= 80, line));
        Assert.InRange(Everyday().Count, 13, 17);
        Assert.DoesNotContain("standby", Everyday());
    }

    [Fact]
    public void Every_example_and_suggestion_is_a_valid_call()
    {
        var ofPage = HelpPage.Short().SkipWhile(line => line != "Examples:").Skip(1).TakeWhile(line => line.Length > 0)
            .SelectMany(line => line.Split(';', StringSplitOptions.TrimEntries));
        var calls = HelpExamples.All.Select(example => example.Line).Concat(ofPage)
            .Select(line => line.Split('<', '>')[0].Split(' ', 2)[1]);

        Assert.All(calls, call => Assert.Empty(_agent.Parse(call).Errors));
        Assert.All(Suggestions.Synonyms, synonym =>
            Assert.Empty(_agent.Parse(synonym.Meant).UnmatchedTokens));
        Assert.DoesNotContain(Suggestions.Synonyms.SelectMany(synonym => synonym.Words.Split(' ')), Exists);
    }

    [Fact]
    public void Every_everyday_command_has_an_example() =>
        Assert.All(Everyday(), name => Assert.NotEmpty(HelpExamples.Of(_agent.Parse(name).CommandResult)));

    [Fact]
    public async Task Help_and_mistakes_lead_to_the_right_command()
    {
        Assert.Equal(await _user.OkAsync("--help"), await _user.OkAsync("help"));
        Assert.Contains("\n  standby ", await _user.OkAsync("--help", "--all"), StringComparison.Ordinal);
        Assert.Contains("\n  clusterportal move vip lb2\n", await _user.OkAsync("help", "move"), StringComparison.Ordinal);
        await _user.FailsAsync(2, "Did you mean move?", "failover", "vip");
        await _user.FailsAsync(2, "Did you mean move?", "help", "failover");
        await _user.FailsAsync(2, "Did you mean get nodes?", "nodes");
        await _user.FailsAsync(2, "Did you mean status?", "stauts");
        await _user.FailsAsync(2, "get needs one of: nodes, groups", "get");
        await _user.FailsAsync(2, "For example: clusterportal move vip lb2", "move");
    }

    private static List<string> Everyday() =>
    [
        .. HelpPage.Short().SkipWhile(line => line != "Look at the cluster:").TakeWhile(line => line != "Examples:")
            .Select(line => Regex.Match(line, "(?<=^  )[a-z-]+(?=  )", RegexOptions.None, Wait.Patience).Value).Where(n => n.Length > 0),
    ];

    private static IEnumerable<string> Facts(Command command, string parent)
    {
        var path = $"{parent} {command.Name}";
        return
        [
            $"{path}: {command.Description}",
            .. command.Arguments.Select(argument => $"{path} {argument.Name} {argument.Arity.MinimumNumberOfValues} {argument.ValueType}"),
            .. command.Options.Select(option => $"{path} {Describe(option)}"),
            .. command.Subcommands.SelectMany(below => Facts(below, path)),
        ];
    }

    private static string Describe(Option option) =>
        $"{option.Name} {string.Join(' ', option.Aliases)} {option.ValueType} {option.Required} {option.Description}";

    private bool Exists(string name) => _agent.Subcommands.Any(command => command.Name == name);
}
