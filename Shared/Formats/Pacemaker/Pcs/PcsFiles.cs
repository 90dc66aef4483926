using System.Buffers;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Pacemaker.Pcs;

/// <summary>Recognises and reads pcs commands and the text of <c>pcs config</c>.</summary>
internal static partial class PcsFiles
{
    /// <summary>Each heading of a listing has one. Looking for them first is much faster in a large file of another format.</summary>
    private static readonly SearchValues<string> HeadingEnds =
        SearchValues.Create(["Name:", "Nodes:", "Constraints:", "Resource:"], StringComparison.Ordinal);

    public static bool Recognises(SourceFile file)
    {
        if (IsListing(file))
            return true;
        var lines = file.Lines.Where(l => l.Clean.Contains("pcs", StringComparison.OrdinalIgnoreCase))
            .Select(l => l.Clean.Trim()).ToList();
        // Manuals print root's prompt as #. In another format, such a line is a comment.
        return lines.Exists(l => Configures(l) && (l[0] != '#' || FormatKinds.Of(file.Name) is FormatKind.Unknown or FormatKind.Crm
                && !file.Lines[0].Text.StartsWith("#!", StringComparison.Ordinal) && !file.Statements.Any(s => s.EndsWith('{'))))
            && !file.Statements.Any(s => s.Contains("crm configure", StringComparison.Ordinal)
                || s.StartsWith("primitive ", StringComparison.Ordinal));
    }

    /// <summary>A part of a pasted session may have only commands that do not tell the format, such as one that deletes.</summary>
    public static void MarkContinuations(List<SourceFile> parts)
    {
        var sessions = parts.Where(p => p.Kind is FormatKind.Pcs && !IsListing(p)).Select(p => p.Lines[0].File)
            .ToHashSet(StringComparer.Ordinal);
        foreach (var part in parts.Where(p => p.Kind is FormatKind.Unknown && sessions.Contains(p.Lines[0].File)
            && !IsListing(p) && p.Lines.Any(PcsScript.IsCommand)))
            part.Kind = FormatKind.Pcs;
    }

    public static bool Configures(string line) => Change().IsMatch(line);

    public static void Read(ImportContext context, CibElement root, CorosyncFile corosync)
    {
        var (cib, files) = (new PcsCib(root), context.Each(FormatKind.Pcs));
        var cluster = new PcsCluster(cib, context, corosync);
        var commands = new PcsCommands(cib, cluster);
        foreach (var listing in files.Where(IsListing))
            new PcsListing(cib, cluster).Read(listing);
        // The parts of one pasted session share their variables.
        foreach (var parts in files.Where(f => !IsListing(f)).GroupBy(f => f.Lines[0].File, StringComparer.Ordinal))
            new PcsScript(context, commands).Read([.. parts.SelectMany(f => f.Lines)]);
        commands.Close();
        cluster.Close();
        foreach (var line in files.SelectMany(f => f.Lines))
        {
            ScriptSecrets.HideSettings(line);
            cib.At = new Place(line, 1);
            // A session's output is skipped, which must not lose a resource.
            if (line.Clean.Trim().Split(' ') is ["Resource:", var id, ['(', 'c', ..], ..])
                cib.Need(id);
        }
    }

    private static bool IsListing(SourceFile file) =>
        file.Lines.Any(l => l.Clean.AsSpan().ContainsAny(HeadingEnds))
        && (file.Statements.Any(Heading().IsMatch) || IsWrappedListing(file)) && !file.Lines.Any(l => Configures(l.Clean));

    private static bool IsWrappedListing(SourceFile file) => file.Statements
        .SkipWhile(s => !s.StartsWith("Resource:", StringComparison.Ordinal)).Take(4)
        .Any(s => s.Contains("(class=", StringComparison.Ordinal));

    [GeneratedRegex(@"(\bpcs|\$\{?PCS)\w{0,9}\}?""?\s+(-\S{1,200}\s+(\S{1,200}\s+)?){0,3}"
        + @"(cluster\s+setup|property\s+set|stonith\s+(create|level)"
        + @"|constraint\s+(order|location|colocation)\s|resource\s+(create|update|meta|group|clone|master|promotable|defaults|op)\s)",
        RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Change();

    [GeneratedRegex(@"^(Cluster Name:|Corosync Nodes:|(Location|Colocation|Order|Ordering) Constraints:|Resource:\s+\S+\s+\(class=)",
        RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Heading();
}
