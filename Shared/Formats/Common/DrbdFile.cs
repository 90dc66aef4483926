using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Formats.Common;

/// <summary>DRBD's own configuration. It stays on the nodes, but names them, and may call the old cluster manager.</summary>
internal static partial class DrbdFile
{
    public static bool Recognises(SourceFile file) => file.Kind is FormatKind.Unknown && Section().IsMatch(Text(file));

    public static IEnumerable<string> Hosts(ImportContext context) => context.Each(FormatKind.Unknown).Where(Recognises)
        .SelectMany(file => Host().Matches(Text(file))).Select(match => match.Groups["name"].Value);

    /// <summary>One line of the report stands for the file, which may have a shared secret.</summary>
    public static void Account(SourceFile file)
    {
        if (file.Lines.FirstOrDefault(l => Handler().IsMatch(Text(l))) is { } line)
        {
            file.Refuse(ImportOutcome.Warning, $"DRBD's handler {Handler().Match(Text(line)).Value} needs the old cluster manager. Just "
                + $"before the take-over, set fence-peer to clusterportal-agent drbd-fence-peer.", line.Number);
        }
        else
            file.Refuse(ImportOutcome.Ignored, $"DRBD's configuration stays on the nodes. It has no handler of Pacemaker or heartbeat.");
    }

    private static string Text(SourceFile file) => string.Join('\n', file.Lines.Select(Text));

    private static string Text(SourceLine line) => line.Clean.Split('#')[0].Trim();

    [GeneratedRegex(@"^(resource\s{1,9}[^\s{]{1,99}|common)\s{0,9}\{", RegexOptions.ExplicitCapture | RegexOptions.Multiline, 10_000)]
    private static partial Regex Section();

    [GeneratedRegex(@"(?<![\w-])on\s{1,9}""?(?<name>[\w.-]{1,253})""?\s{0,9}\{", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Host();

    [GeneratedRegex(@"(crm-(un)?|stonith_admin-)fence-peer(\.9)?\.sh|drbd-peer-outdater", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Handler();
}
