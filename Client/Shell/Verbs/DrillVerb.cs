using System.CommandLine;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>The arguments of <c>drill</c>. A portal runs presets and any cut; a node cuts only its own links.</summary>
internal static class DrillVerb
{
    public const int UsualSeconds = 15;

    public static readonly Argument<string?> PresetOrSeconds = new("preset|seconds")
    {
        Description = "A drill from \"get drills\". On a node: the duration, at most 600 seconds; 0 ends a drill.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public static readonly Argument<string[]> Nodes = new("nodes")
    {
        Description = "On a node: the nodes whose heartbeats it drops.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    public static readonly Option<int?> Seconds =
        Flags.Number("--seconds", "seconds", 300, $"How long each step lasts. Default: the preset's time, or {UsualSeconds}.");

    public static Command Build() =>
        new(OperationKind.Drill, "Drop real heartbeats for a limited time, and wait until they are back. "
            + "A portal compares the outcome with its prediction.")
        {
            PresetOrSeconds, Nodes, PreviewVerb.CutOption, PreviewVerb.OneWayOption, Seconds, Flags.Reason, Flags.NoWait, Flags.Timeout,
        };

    /// <summary>Returns unless the arguments are wrong for both back ends.</summary>
    public static void Check(ParseResult args)
    {
        var cuts = PreviewVerb.Cuts(args);
        var hasArgument = args.GetValue(PresetOrSeconds) is not null;
        var hasCuts = cuts.Count > 0;
        if (hasArgument == hasCuts)
            throw new CliException(ExitCode.Usage, "Name either links with --cut, or a preset (on a node: the seconds and the nodes).");
        if (cuts.Find(cut => cut.From == cut.To) is { } loop)
            throw new CliException(ExitCode.Invalid, $"A link joins two nodes, but this one names {loop.From} twice.");
    }
}
