using System.CommandLine;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>The filters of <c>events</c>.</summary>
internal static class EventFlags
{
    private const int UsualLimit = 20;

    public static readonly Option<bool> Follow = new("--follow", "-f") { Description = "Keep printing new events." };

    public static readonly Option<int?> Limit =
        Flags.Number("--limit", "count", 1_000, $"How many past events to show, at most 1000. Default: {UsualLimit}.");

    public static readonly Option<string> Node = new("--node") { Description = "Only events of this node.", HelpName = "name" };

    public static readonly Option<string> Kind = new("--kind") { Description = "Only events of this kind, such as group-started." };

    public static readonly Option<string> Severity = new Option<string>("--severity")
    {
        Description = "Only events of at least this severity.",
    }.AcceptOnlyFromAmong("debug", "info", "warning", "error");

    public static int LimitOf(ParseResult parsed) => SinceFlag.Limit(parsed, parsed.GetValue(Limit), UsualLimit);
}
