using System.CommandLine;

namespace ClusterPortal.Client.Shell.Edits;

/// <summary>What add or remove does for one kind of part.</summary>
/// <param name="Examples">Whole command lines, without the program's name.</param>
internal sealed record PartVerb(Command Command, IReadOnlyList<string> Examples, Action<ParseResult, Draft> Apply)
{
    public static Argument<string> Subject(string name, string description) => new(name) { Description = description };

    public static Option<string?> Text(string name, string value, string description) =>
        new(name) { HelpName = value, Description = description };

    public static Option<string?> GroupOption() => Text("--group", "name", "The group. Default: the only one.");

    public static Option<string?> ServiceOption() => Text("--service", "name", "The virtual service. Default: the only one.");

    public static Option<string?> NameOption() => Text("--name", "name", "Its name in the topology. Default: a free one.");
}
