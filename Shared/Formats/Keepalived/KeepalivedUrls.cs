using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Reads what HTTP_GET and SSL_GET ask for and expect.</summary>
internal static class KeepalivedUrls
{
    /// <summary>PCRE options that do not change whether ASCII text matches.</summary>
    private static readonly string[] Neutral =
    [
        "auto_callout", "dupnames", "never_ucp", "never_utf", "no_auto_capture", "no_auto_possess",
            "no_dotstar_anchor", "no_start_optimize",
        "ucp", "ungreedy", "utf", "never_backslash_c", "alt_verbnames", "use_offset_limit",
    ];

    /// <summary>Null: the statement is about something else.</summary>
    public static HealthCheck? Take(HealthCheck check, Statement statement)
    {
        var value = statement.Value;
        switch (statement.Name)
        {
            case "path" when value.Length == 0 || value.Any(c => c == ' ' || char.IsControl(c)):
                statement.Invalid();
                return check;
            case "path":
                statement.Line.Applied($"Asks for {value}.");
                if (statement.Words.Skip(2).Any(word => word.Text is "status_code" or "digest" or "regex"))
                    statement.Line.Warning(statement.Column, WarningKind.AsBefore,
                        $"Like keepalived, the import reads only the first entry of this line.");
                return check with { Request = value };
            case "virtualhost":
                statement.Line.Applied($"With the host name {value}.");
                return check with { VirtualHost = value };
            case "regex":
                statement.Line.Applied($"The answer is searched for {value}.");
                return check with { Receive = value };
            case "regex_no_match" or "regex_options" when check.Receive is not { Length: > 0 }:
                statement.Ignore($"Without a regex it has no effect.");
                return check;
            case "regex_no_match":
                statement.Line.Applied($"The server is up while the answer does not match.");
                return check with { NegateReceive = true };
            case "regex_options":
                return check with { Receive = Options(statement) + check.Receive };
            case "digest":
                statement.Line.Warning(statement.Column,
                    $"The digest is not compared: only the status counts. Give a regular expression that the answer must match.");
                return check;
            case "status_code":
                return Statuses(check, statement);
            default:
                return null;
        }
    }

    /// <summary>PCRE has syntax that .NET lacks.</summary>
    public static HealthCheck WithValidPattern(HealthCheck check, Statement checker)
    {
        try
        {
            _ = check.Receive is { } pattern ? CheckPattern.Compile(pattern) : null;
            return check;
        }
        catch (ArgumentException)
        {
            checker.Line.Warning(checker.Column, $"This {"regex"} is not supported: the check runs without it, so its result may differ.");
            return check with { Receive = null, NegateReceive = null };
        }
    }

    // Several lines add up.
    private static HealthCheck Statuses(HealthCheck check, Statement statement)
    {
        var list = string.Join(' ', statement.Words.Skip(1).Select(w => w.Text).TakeWhile(w => w is [>= '0' and <= '9', ..]));
        if (HttpStatuses.Parse(list) is null)
        {
            statement.Invalid();
            return check;
        }

        if (statement.Words.Skip(1).Any(w => w.Text is not [>= '0' and <= '9', ..]))
            statement.Line.Warning(statement.Column, WarningKind.AsBefore,
                $"Like keepalived, the import reads only the first entry of this line.");
        statement.Line.Applied($"Accepts the status {list}.");
        return check with { Statuses = $"{check.Statuses} {list}".TrimStart() };
    }

    private static string Options(Statement statement)
    {
        var letters = "";
        foreach (var word in statement.Words.Skip(1))
        {
            var letter = word.Text switch { "caseless" => "i", "dotall" => "s", "multiline" => "m", "extended" => "x", _ => null };
            letters += letter;
            if (letter is null && !Neutral.Contains(word.Text, StringComparer.Ordinal))
                statement.Line.Warning(word.Column,
                    $"This {word.Text} is not supported: the check runs without it, so its result may differ.");
        }

        statement.Line.Translated($"The options become part of the regular expression.");
        return letters.Length > 0 ? $"(?{letters})" : "";
    }
}
