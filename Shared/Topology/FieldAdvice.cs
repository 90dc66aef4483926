using System.Globalization;
using System.Text.RegularExpressions;

namespace ClusterPortal.Shared.Topology;

/// <summary>What the author of a refused field has probably meant.</summary>
public static partial class FieldAdvice
{
    private const int LongestText = 64;

    /// <summary>The one field that differs only in case, separators, a unit or a typing error.</summary>
    public static string? Name(string typed, IReadOnlyList<string> fields)
    {
        var bare = string.Concat(typed.Take(LongestText).Where(char.IsLetterOrDigit)).ToUpperInvariant();
        return Only(field => field == bare || field == bare + "MS" || field == bare + "SECONDS") ?? Only(field => IsTypo(bare, field));

        string? Only(Func<string, bool> fits) => fields.Where(field => fits(field.ToUpperInvariant())).ToList() is [var one] ? one : null;
    }

    /// <summary>A duration such as <c>1s</c> in the unit that ends the field's name; null unless that is a whole number.</summary>
    public static long? Duration(string typed, string field)
    {
        var unit = field.EndsWith("Ms", StringComparison.Ordinal) ? 1 : field.EndsWith("Seconds", StringComparison.Ordinal) ? 1_000 : 0;
        if (unit == 0 || WithUnit().Match(typed) is not { Success: true } match)
            return null;
        var ms = decimal.Parse(match.Groups["number"].Value, CultureInfo.InvariantCulture)
            * match.Groups["unit"].Value switch { "ms" => 1, "s" or "sec" => 1_000, "h" => 3_600_000, _ => 60_000 };
        return ms % unit == 0 ? (long)(ms / unit) : null;
    }

    /// <summary>The YAML for a word that keepalived, ldirectord or ipvsadm would take. Null if the word is not one of those.</summary>
    /// <param name="type">Of the refused field.</param>
    public static string? Form(Type type, string typed)
    {
        var word = typed.ToLowerInvariant();
        if (type == typeof(ForwardingMethod))
            return Forwarding(word);
        if (type == typeof(CheckType))
            return Check(word);
        return type == typeof(Failback) ? FailbackForm(word) : null;
    }

    private static string? Forwarding(string word) => word switch
    {
        "dr" or "direct" or "route" or "gatewaying" or "gate" => "gate",
        "nat" or "masquerade" or "masquerading" or "masq" => "masq",
        "tun" or "tunnel" or "ipip" => "ipip",
        _ => null,
    };

    private static string? Check(string word) => word switch
    {
        "tcp" or "tcp_check" => "connect",
        "icmp" or "ping_check" => "ping",
        "script" or "external" or "misc_check" => "command",
        "http_get" => Check("http"),
        "ssl_get" => Check("https"),
        _ when CheckServices.Names.Contains(word, StringComparer.Ordinal) => $"{{ type: negotiate, service: {word} }}",
        _ => null,
    };

    private static string? FailbackForm(string word) => word switch
    {
        "on" or "true" or "yes" or "preempt" => "{ mode: on }",
        "off" or "false" or "no" or "nopreempt" => "{ mode: off }",
        _ => null,
    };

    /// <summary>One letter is missing, extra or wrong, or two are swapped.</summary>
    private static bool IsTypo(ReadOnlySpan<char> typed, ReadOnlySpan<char> field)
    {
        var same = typed.CommonPrefixLength(field);
        var (a, b) = (typed.Length, field.Length);
        while (a > same && b > same && typed[a - 1] == field[b - 1])
            (a, b) = (a - 1, b - 1);
        return Math.Max(a, b) - same == 1 || (a == same + 2 && b == a && typed[same] == field[same + 1] && typed[same + 1] == field[same]);
    }

    [GeneratedRegex(@"^(?<number>[0-9]{1,9}(\.[0-9]{1,9})?) ?(?<unit>ms|s|sec|m|min|h)$", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex WithUnit();
}
