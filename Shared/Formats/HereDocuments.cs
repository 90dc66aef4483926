using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats;

/// <summary>Takes the configurations that a setup script writes with cat or tee as files of their own. Nothing is run.</summary>
internal static partial class HereDocuments
{
    private const int MostDocuments = 64;

    /// <param name="given">The formats that were uploaded as files, which are newer than the script that once wrote them.</param>
    public static List<SourceFile> Unpack(SourceFile script, IReadOnlySet<FormatKind> given, ImportContext context)
    {
        // The readers of crm and pcs commands follow their scripts themselves.
        if (script.IsRefused || script.Kind is FormatKind.Crm or FormatKind.Pcs or FormatKind.Cib || !AreIn(script))
            return [script];
        var values = new HereDocumentValues(script, context);
        var written = Documents(script, values).FindAll(file => !given.Contains(file.Kind = FormatSniffer.Of(file))
            && (FormatKinds.Manager(file.Kind) is not null || file.Kind is FormatKind.Ldirectord
                || (file.Kind is FormatKind.Ipvsadm && script.Kind is not FormatKind.LvsScript)));
        if (script.Kind is not FormatKind.LvsScript)
            script.Kind = FormatKind.Script;
        if (written.Count == 0)
            return [script];
        var taken = written.SelectMany(file => file.Lines).Select(line => line.Number).ToHashSet();
        written.ForEach(values.Ask);
        var rest =
            new SourceFile(script.Name, [.. script.Lines.Where(l => !taken.Contains(l.Number))], script.Mode) { Kind = script.Kind };
        if (rest.Kind is FormatKind.Script)
            rest.Refuse(ImportOutcome.Warning,
                $"Only the here-documents of this script are imported. Check that its other commands do not change those files.");
        return [.. written, rest];
    }

    public static bool AreIn(SourceFile file) => file.Lines.Any(line => Opens(line) is not null);

    private static Match? Opens(SourceLine line) => line.Clean.Contains("<<", StringComparison.Ordinal)
        && Opening().Match(line.Clean) is { Success: true } opening ? opening : null;

    private static List<SourceFile> Documents(SourceFile script, HereDocumentValues values)
    {
        var documents = new List<(string Name, List<SourceLine> Lines)>();
        for (var i = 0; i < script.Lines.Count; i++)
        {
            var text = script.Lines[i].Clean;
            values.Follow(text);
            if (Opens(script.Lines[i]) is not { } opening)
                continue;
            if (documents.Count == MostDocuments)
                return [];
            var body = new List<SourceLine>();
            while (++i < script.Lines.Count && script.Lines[i].Clean.Trim() != opening.Groups["end"].Value)
                body.Add(opening.Groups["quote"].Success ? script.Lines[i] : values.Expand(script.Lines[i]));
            var target = Target().Match(text);
            var file = $"{script.Name}/{FormatKinds.LastPart(target.Groups["path"].Value)}";
            if (target.Groups["append"].Success && documents.FindLast(d => d.Name == file).Lines is { } begun)
                begun.AddRange(body);
            else if (body.Count > 0)
                documents.Add((file, body));
        }

        return documents.ConvertAll(document => new SourceFile(document.Name, document.Lines, mode: null));
    }

    [GeneratedRegex(@"^[^#!]{0,80}\b(cat|tee)\b[^<]{0,300}<<-?\s*(?<quote>['""\\])?(?<end>[\w!-]+)", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Opening();

    [GeneratedRegex(@"(>(?<append>>)?|\btee\s(?<append>-a\s)?)\s*[""']?(?<path>[^\s""'<>|;]+)", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Target();
}
