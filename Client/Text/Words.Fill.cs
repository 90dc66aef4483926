using System.Text.RegularExpressions;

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

    [GeneratedRegex(@"\{(?<name>\w+)(\|(?<one>[^|}]*)\|(?<more>[^|}]*))?\}", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    public static partial Regex Gap();
}
