using System.CommandLine;
using System.Globalization;
using System.Text.RegularExpressions;

namespace ClusterPortal.Tests.Support;

/// <summary>Compares a command line with the help pages of a release. Server.Tests compiles it too, for the CLI.</summary>
public static partial class ReleasedHelp
{
    /// <summary>No command, argument, flag or default has gone, and no flag has become required.</summary>
    public static void AssertStillOffered(string help, Command root)
    {
        var pages = ("\n" + help).Split("\n$")[1..];
        Assert.NotEmpty(pages);
        foreach (var page in pages)
        {
            var words = page[..page.IndexOf('\n', StringComparison.Ordinal)];
            var command = words.Split(' ', StringSplitOptions.RemoveEmptyEntries).Aggregate((Command)root, Subcommand);
            Assert.Empty(Released(page).Except(Today(command), StringComparer.Ordinal).Select(fact => $"{words}: {fact}"));
            Assert.All(command.Options.Where(o => o.Required), o => Assert.Matches($@"{o.Name} \S+ \(REQUIRED\)", page));
        }
    }

    private static Command Subcommand(Command parent, string name) =>
        parent.Subcommands.FirstOrDefault(c => c.Name == name || c.Aliases.Contains(name))
        ?? throw new InvalidOperationException($"The command {parent.Name} {name} has gone.");

    private static IEnumerable<string> Released(string page)
    {
        var usage = page.Split("Usage:\n")[1].Split('\n')[0];
        foreach (var (i, argument) in ArgumentName().Matches(usage).Index())
            yield return $"argument {i} {argument.Groups["name"]}";
        foreach (var flag in Flag().Matches(page.Split("Usage:")[0]).Select(match => match.Value))
            yield return flag; // ipvsadm's flags are passed through, and only the description lists them
        foreach (var option in OptionLine().Matches(page.Split("Options:")[1]).Select(match => match.Groups))
        {
            var names = option["names"].Value.Split(", ");
            foreach (var name in names)
                yield return name;
            var value = option["default"].Value.Replace("HOSTNAME", Environment.MachineName, StringComparison.Ordinal);
            if (option["default"].Success)
                yield return $"{names[^1]} = {value}";
        }
    }

    private static IEnumerable<string> Today(Command command)
    {
        foreach (var (i, argument) in command.Arguments.Index())
        {
            var name = argument.HelpName ?? argument.Name;
            foreach (var meaning in name.Split('|').Append(name))
                yield return $"argument {i} {meaning}";
        }

        if (!command.TreatUnmatchedTokensAsErrors)
            yield return $"argument {command.Arguments.Count} additional arguments";
        foreach (var flag in Flag().Matches(command.Description ?? "").Select(match => match.Value))
            yield return flag;
        foreach (var option in command.Options.Concat(Inherited(command)))
        {
            foreach (var name in option.Aliases.Append(option.Name))
            {
                yield return name;
                if (option.HasDefaultValue)
                    yield return string.Create(CultureInfo.InvariantCulture, $"{name} = {option.GetDefaultValue()}");
            }
        }
    }

    private static IEnumerable<Option> Inherited(Command command) =>
        command.Parents.OfType<Command>().SelectMany(parent => parent.Options.Where(o => o.Recursive).Concat(Inherited(parent)));

    [GeneratedRegex(@"(?<![\w-])--?\w[\w-]*", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Flag();

    [GeneratedRegex("<(?<name>[^>]+)>", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex ArgumentName();

    [GeneratedRegex(@"^  (?<names>-[^\s,]+(?:, -[^\s,]+)*).*?(?:\[default: (?<default>.*)\])?$", RegexOptions.Multiline, 60_000)]
    private static partial Regex OptionLine();
}
