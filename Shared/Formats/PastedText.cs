using System.Buffers;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats;

/// <summary>Splits text that was copied from a terminal or a web page into the files that it shows.</summary>
internal static class PastedText
{
    private static readonly SearchValues<char> NotInUserNames = SearchValues.Create(" \t=\"'<");

    private static readonly string[] Viewers = ["cat", "vi", "vim", "nano", "more", "less", "grep", "egrep", "head", "tail"];
    private static readonly string[] Printers =
        ["crm configure show", "cibadmin", "pcs cluster cib", "pcs config", "ipvsadm-save", "ipvsadm -S", "ipvsadm -L", "ipvsadm -l"];

    /// <summary>A part begins at a prompt, a code fence, or a heading that names a file. Its lines keep their numbers.</summary>
    public static List<SourceFile> Split(SourceFile file)
    {
        var parts = new List<(string Name, List<SourceLine> Lines)> { (file.Name, []) };
        var inCommands = false;
        var headed = FormatKinds.Of(file.Name) is FormatKind.Unknown && !file.Lines[0].Text.StartsWith("#!", StringComparison.Ordinal);
        var exported = !FormatKinds.IsUsualName(file.Path[^1]) || ExportHeading(file.Lines[0].Text) is not null;
        foreach (var line in file.Lines)
        {
            var prompt = Prompt(line.Text);
            var command = prompt is { } at ? line.Text[at.End..].Trim() : null;
            var shown = command is null ? Heading(line.Text.Trim(), file.Name, headed) : Shown(command, prompt!.Value.Host, file.Name);
            shown ??= exported ? ExportHeading(line.Text) : null;
            if (shown is not null || (command is not null && !inCommands))
            {
                // A fence right after a heading belongs to the same file.
                if (command is not null || shown != file.Name || parts[^1].Lines.Exists(l => l.Text.Trim().Length > 0))
                    parts.Add((shown ?? file.Name, []));
                inCommands = shown is null;
            }
            parts[^1].Lines.Add(shown is not null ? new SourceLine(line.File, line.Number, "")
                : prompt is { End: var end } ? new SourceLine(line.File, line.Number, new string(' ', end) + line.Text[end..])
                : line);
        }
        var files = parts.Where(p => p.Lines.Count > 0).Select(p => new SourceFile(p.Name, p.Lines, file.Mode)).ToList();
        return files.FindAll(f => f.Statements.Any()) is { Count: > 0 } filled ? filled : [file];
    }

    /// <summary><c>[root@lb1 ~]#</c> or <c>root@lb1:~#</c>.</summary>
    private static (string Host, int End)? Prompt(string text)
    {
        var start = text.AsSpan(0, Math.Min(text.Length, 160));
        var (at, end) = (start.IndexOf('@'), start.IndexOfAny('#', '$'));
        if (at < 1 || end < at)
            return null;
        var user = start[..at].Trim();
        var place = start[(at + 1)..end].TrimEnd();
        var bracketed = user is ['[', ..] && place is [.., ']'];
        var colon = place.IndexOf(':');
        if (!bracketed && (user.ContainsAny(NotInUserNames) || user.IsEmpty || colon < 0 || place[colon..] is not [':', '~' or '/', ..]
            || place.Contains(' ')))
            return null;
        return (place[..place.IndexOfAny(" :]~")].ToString(), end + 1);
    }

    /// <summary>The name of the file that a command shows; null for other commands.</summary>
    private static string? Shown(string command, string host, string pasted)
    {
        var words = Token.Split(command).ConvertAll(t => t.Text.Trim('"', '\''));
        words.Remove("sudo");
        if (words.Count > 1 && Viewers.Contains(words[0], StringComparer.Ordinal))
        {
            var operands = words.TakeWhile(w => w != "|").ToList();
            return $"{host}/{operands[^1].TrimStart('/')}";
        }
        // With a file name, and as cib-push, it prints nothing.
        if (words is ["pcs", "cluster", "cib" or "cib-push", [not ('-' or '|'), ..], ..] or [_, _, "cib-push", ..])
            return null;
        return Array.Exists(Printers, p => string.Join(' ', words).StartsWith(p, StringComparison.Ordinal)) ? $"{host}/{pasted}" : null;
    }

    /// <summary>Only with a name that an export gives, because people also decorate their comments this way.</summary>
    private static string? ExportHeading(string text) =>
        text.Contains("# ==> ", StringComparison.Ordinal) && text.Trim().Split(' ') is ["#", "==>", var name, "<=="]
        && (FormatKinds.IsUsualName(FormatKinds.LastPart(name))
            || (FormatKinds.Of(name) is FormatKind.Keepalived && name.EndsWith(".conf", StringComparison.Ordinal))) ? name : null;

    private static string? Heading(string text, string pasted, bool headed)
    {
        if (text.StartsWith("```", StringComparison.Ordinal))
            return pasted;
        if (text.Length > 8 && text.StartsWith("==> ", StringComparison.Ordinal) && text.EndsWith(" <==", StringComparison.Ordinal))
            return text[4..^4];
        var words = headed && text.Length < 160
            ? text.Trim('#', '$', '-', '=', ':', ' ').Split(' ', StringSplitOptions.RemoveEmptyEntries) : [];
        var names = words.Length == 1 || (words.Length == 2 && Viewers.Contains(words[0], StringComparer.Ordinal));
        return names && FormatKinds.IsUsualName(FormatKinds.LastPart(words[^1])) ? words[^1] : null;
    }
}
