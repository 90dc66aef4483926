using System.Text.RegularExpressions;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;

namespace ClusterPortal.Client.Model;

/// <summary>Maps node warnings, alerts and verdicts to troubleshooting topics, whose titles are <c>FixTitle_</c> plus the topic.</summary>
public static partial class RemedyTopics
{
    private static readonly string[] Codes = [.. typeof(ProblemCode).GetFields().Select(code => (string)code.GetRawConstantValue()!)];

    /// <summary>The remedies of the codes that lead to a topic, in the reader's language and with commands in backticks.</summary>
    public static IReadOnlyList<(string Code, string Text)> Remedies(string topic) =>
    [
        .. Codes.Where(code => code != topic && OfCode(code) == topic).Prepend(CodeOf(topic))
            .Select(code => (Code: code, Text: Sentence.TextOrNull(RemedyGuide.For(code)))).Where(remedy => remedy.Text is not null)
            .GroupBy(remedy => Phrasebook.Tell(remedy.Text!), remedy => remedy.Code, StringComparer.Ordinal)
            .Select(alike => (string.Join(", ", alike), alike.Key.Replace('"', '`'))),
    ];

    /// <summary>Puts nouns in place of NODE and GROUP. In a command, they stand in angle brackets.</summary>
    public static string WithoutPlaceholders(string remedy, Func<string, string> nounOf) => Placeholder().Replace(remedy, match =>
    {
        var (before, name) = (remedy[..match.Index], match.Value.Trim());
        var noun = nounOf(name);
        if (before.Count(c => c == '`') % 2 == 1)
            return match.Value.Replace(name, $"<{name.ToLowerInvariant()}>", StringComparison.Ordinal);
        if (!char.IsAscii(noun[0]))
            return noun; // Chinese has spaces only around Latin words
        return match.Value.Replace(name,
            before is "" or [.., '.'] ? char.ToUpperInvariant(noun[0]) + noun[1..] : noun, StringComparison.Ordinal);
    });

    public static string OfWarning(string warning) => NodeWarning.CodeOf(warning);

    public static string OfVerdict(Verdict verdict)
    {
        var word = verdict.Word == "degraded" ? verdict.Data.GetValueOrDefault("reason", "") : verdict.Word;
        return word == "node-fault" ? verdict.Data.GetValueOrDefault("fault", "") : OfCode(word);
    }

    /// <summary>For a problem's code, an alert's kind or a verdict's word.</summary>
    public static string OfCode(string code) => code switch
    {
        "blind" or "behind" or ProblemCode.ClusterSilent or ProblemCode.RevisionBehind => "agent-away",
        "group-nowhere" or ProblemCode.AddressNowhere or ProblemCode.CloneIncomplete => "group-down",
        ProblemCode.ServiceDead or ProblemCode.ServerLost or ProblemCode.ServersUnreachable => "server-down",
        "split" or ProblemCode.NodePartitioned => "node-lost",
        ProblemCode.GroupTwice or ProblemCode.QuorumTwice => "address-twice",
        ProblemCode.NodeStandby or ProblemCode.NodeMaintenance => "no-standby",
        ProblemCode.GroupIncomplete => ProblemCode.GroupFailed,
        ProblemCode.PartlyServed or ProblemCode.LinkSilent or ProblemCode.RoutesDiffer => ProblemCode.NotServed,
        ProblemCode.ConditionFailed or ProblemCode.DeliveryFailed => "condition",
        ProblemCode.GroupPinned => "on-standby",
        ProblemCode.SyncUnheard => NodeWarning.Sync,
        ProblemCode.NotBalanced => NodeWarning.NoIpvs,
        ProblemCode.PeeringDown or ProblemCode.PeeringUnknown or ProblemCode.NotAnnounced or ProblemCode.StrayRoute =>
            ProblemCode.RoutingDown,
        ProblemCode.TablesDiffer => ProblemCode.FewerDirectors,
        ProblemCode.AttachUnknown or ProblemCode.ProbePortClosed => ProblemCode.NotAttached,
        ProblemCode.ResourceImpaired => ProblemCode.GroupFailed,
        _ => code,
    };

    [GeneratedRegex(@" ?\b(NODE|GROUP)\b ?", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex Placeholder();

    /// <summary>The verdict on-standby follows from a standby as well as from a pin.</summary>
    private static string CodeOf(string topic) => topic == "on-standby" ? ProblemCode.NodeStandby : topic;
}
