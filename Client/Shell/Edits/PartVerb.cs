using System.CommandLine;

namespace ClusterPortal.Client.Shell.Edits;

/// <summary>What add or remove does for one kind of part.</summary>
internal sealed record PartVerb(Command Command, Action<ParseResult, Draft> Apply)
{
    public static Argument<string> Subject(string name, string description) => new(name) { Description = description };

    public static Argument<string?> OptionalSubject(string name, string description) =>
        new(name) { Description = description, Arity = ArgumentArity.ZeroOrOne };

    public static Option<string?> Text(string name, string value, string description) =>
        new(name) { HelpName = value, Description = description };

    public static Option<string?> GroupOption() => Text("--group", "name", "The group. Default: the only one.");

    public static Option<string?> ServiceOption() => Text("--service", "name", "The virtual service. Default: the only one.");

    public static Option<string?> NameOption() => Text("--name", "name", "Its name in the topology. Default: a free one.");
}
