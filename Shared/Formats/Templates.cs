using System.Buffers;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats;

/// <summary>Refuses what a repository has in place of a node's file: a template, or a merge that was not finished.</summary>
internal static partial class Templates
{
    /// <summary>Each pattern below needs one of these.</summary>
    private static readonly SearchValues<string> Openers = SearchValues.Create(["{{", "<", "$", "@", "%", "__"], StringComparison.Ordinal);

    public static void Refuse(List<SourceFile> files)
    {
        var read = files.FindAll(f => !f.IsRefused && (f.IsIncluded || f.Kind is not (FormatKind.Unknown or FormatKind.Script)
            || FormatKinds.IsUsualName(Path.GetFileNameWithoutExtension(f.Path[^1]))));
        var defined = new Lazy<HashSet<string>>(() => read.SelectMany(f => f.Statements).SelectMany(s => Definition().Matches(s))
            .SelectMany(m => m.Groups["names"].Value.Split(',', StringSplitOptions.TrimEntries)).ToHashSet(StringComparer.Ordinal));
        foreach (var file in read)
        {
            // The readers of scripts follow variables themselves.
            var isScript = file.Kind is FormatKind.LvsScript
                || (file.Kind is FormatKind.Crm or FormatKind.Pcs && file.Statements.Any(ShellCall().IsMatch));
            foreach (var line in file.Lines.Where(l => l.Clean.AsSpan().ContainsAny(Openers)))
            {
                if (line.Clean.StartsWith("<<<<<<< ", StringComparison.Ordinal))
                    file.Refuse(ImportOutcome.Error, $"The file has an unresolved merge conflict. Import the file from the node.",
                        line.Number);
                else if (Placeholder(line.Clean, file.Kind, isScript, defined) is { } found)
                    file.Refuse(ImportOutcome.Error,
                        $"This is a template: a placeholder stands here. Import the finished file from each node.",
                        line.Number, found.Index + 1);
                if (file.IsRefused)
                    break;
            }
        }
    }

    private static Match? Placeholder(string line, FormatKind kind, bool isScript, Lazy<HashSet<string>> defined)
    {
        var text = Remarks.Before(line);
        if (Tag().Match(text) is { Success: true } tag && !FormatOption().IsMatch(text.AsSpan(0, tag.Index)))
            return tag;
        if (isScript || kind is FormatKind.Authkeys || FreeText.IsIn(text))
            return null;
        if (kind is not (FormatKind.Cib or FormatKind.Crm or FormatKind.Pcs) && Marked().Match(text) is { Success: true } marked)
            return marked;
        return (kind is FormatKind.Cib or FormatKind.Crm or FormatKind.Pcs ? WholeValue() : Variable()).Matches(text)
            .FirstOrDefault(variable => !defined.Value.Contains(variable.Groups["name"].Value));
    }

    /// <summary>Jinja, Go, ERB and Terraform.</summary>
    [GeneratedRegex(@"\{\{[^{}]{1,200}\}\}|\{%[-+ ]|\{%(if|for|set|end)|<%[-=# ]|<%.{1,200}%>|%\{~? ?(if|for) ",
        RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Tag();

    /// <summary>A check may pass a Go template to docker or kubectl.</summary>
    [GeneratedRegex(@"inspect\b.{0,200} -f|--format|-template", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex FormatOption();

    /// <summary>What sed or the reader of a manual is meant to replace.</summary>
    [GeneratedRegex(@"(?<=^|[\s=:])(<[A-Za-z][\w -]{1,60}>|@@?[A-Z][A-Z0-9_]+@|%%?[A-Z][A-Z0-9_]+%|__[A-Z][A-Z0-9_]+__)",
        RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Marked();

    /// <summary>The names of keepalived's own parameters begin with an underscore.</summary>
    [GeneratedRegex(@"\$\{?(?<name>[A-Za-z](?>\w*))(?!\$)", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Variable();

    /// <summary>crm has $id and $role, and a resource agent may expand a variable within a value.</summary>
    [GeneratedRegex(@"(?<==""?|^node )\$(\{(?<name>\w+)\}|(?<name>[A-Z][A-Z0-9_]+))(?=[""\s]|$)", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex WholeValue();

    [GeneratedRegex(@"\$(?<names>\w+)\s*=|~(SEQx?|LST)\(\s*((?<names>\w+)|\{(?<names>[\w, ]+))", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Definition();

    [GeneratedRegex(@"\b(crm|pcs)\b", RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase, 10_000)]
    private static partial Regex ShellCall();
}
