using System.Globalization;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Text;

// The part that needs no localizer; Client/Shell compiles it too, as an internal class.
static partial class Words
{
    public static string Fill(string sentence, IReadOnlyDictionary<string, string> data) =>
        !sentence.Contains('{', StringComparison.Ordinal) ? sentence : Gap().Replace(sentence, gap =>
        {
            var value = data.GetValueOrDefault(gap.Groups["name"].Value);
            if (gap.Groups["one"].Success)
                return gap.Groups[value == "1" ? "one" : "more"].Value;
            return value ?? "?";
        });

    /// <summary>The event takes the sentence whose key ends in "_without": it is without quorum, or without a move.</summary>
    internal static bool IsWithout(string kind, IReadOnlyDictionary<string, string> data) => kind == EventKind.NetworkPaused
        ? string.IsNullOrEmpty(data.GetValueOrDefault("groups"))
        : data.GetValueOrDefault("quorate") == "false";

    /// <summary>Pauses and holds are told in whole seconds.</summary>
    internal static void AddSeconds(string kind, Dictionary<string, string> data)
    {
        if (kind is not (EventKind.NetworkPaused or EventKind.NodeStoodStill or EventKind.GroupHeld))
            return;
        var length = data.GetValueOrDefault("durationMs") ?? data.GetValueOrDefault("remainingMs");
        if (double.TryParse(length, CultureInfo.InvariantCulture, out var ms))
            data["seconds"] = Math.Max(1, Math.Round(ms / 1_000)).ToString(CultureInfo.InvariantCulture);
    }

    [GeneratedRegex(@"\{(?<name>\w+)(\|(?<one>[^|}]*)\|(?<more>[^|}]*))?\}", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    public static partial Regex Gap();
}
