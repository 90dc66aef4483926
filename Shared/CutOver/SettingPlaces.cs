using System.Text;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.CutOver;

/// <summary>Finds the line behind a setting, in any format: the one without which the import has another value.</summary>
internal sealed class SettingPlaces(NodeFiles own)
{
    /// <summary>How many lines may be imported again, over all tries.</summary>
    private const int MostWork = 20_000;

    private readonly Dictionary<ImportLine, List<FileDifference>> _effects = [];

    /// <summary>For what the files lack or leave at its default, the line that names its group or service, or else the first.</summary>
    public string Of(FileDifference difference)
    {
        var (value, names) = (Words(difference.Value ?? ""), Words(difference.Setting));
        var likely = own.Report.Lines.Where(line => line.Outcome != ImportOutcome.Ignored)
            .Select(line => (Line: line, Words: Words(line.Text))).Where(one => one.Words.Count > 0)
            .OrderByDescending(one => one.Words.Count(value.Contains)).ThenByDescending(one => one.Words.Count(names.Contains))
            .Select(one => one.Line).ToList();
        var block = difference.Setting.Split('/').Skip(2).Reverse().Select(Words)
            .SelectMany(subject => likely.Where(line => subject.IsSubsetOf(Words(line.Text)))).FirstOrDefault() ?? own.Report.Lines[0];
        // A line that repeats the default changes nothing by its absence.
        var found = (difference.Value is null ? null : likely.Find(line => Decides(line, difference)))
            ?? own.Report.Lines.SkipWhile(line => line != block).FirstOrDefault(l => value.Count > 0 && value.IsSubsetOf(Words(l.Text)))
            ?? block;
        return own.PlaceOf(found);
    }

    private static HashSet<string> Words(string text) => new(
        string.Concat(text.Select(c => char.IsLetterOrDigit(c) || c == '.' ? c : ' ')).Split(' ', StringSplitOptions.RemoveEmptyEntries),
        StringComparer.OrdinalIgnoreCase);

    /// <summary>A line without which a whole block is lost counts only if it has the value.</summary>
    private bool Decides(ImportLine line, FileDifference difference) => EffectsOf(line).Exists(effect =>
        effect.Setting == difference.Setting || (effect.Holds(difference) && Words(line.Text).Overlaps(Words(difference.Value!))
            && difference.Value is not ['{', ..]));

    private List<FileDifference> EffectsOf(ImportLine line)
    {
        if (_effects.TryGetValue(line, out var known))
            return known;
        if ((_effects.Count + 1L) * own.Report.Lines.Count > MostWork || line.Text.Count('{') != line.Text.Count('}'))
            return [];
        var without = own.With([.. own.Files.Select(file => file.Name == own.PathOf(line) ? Without(file, line.Line) : file)]);
        return _effects[line] = without.Report.Topology is { } changed ? own.Differences(changed) : [];
    }

    private static ImportFile Without(ImportFile file, int line) => file with
    {
        Content = Encoding.Latin1.GetBytes(
            string.Join('\n', Encoding.Latin1.GetString(file.Content).Split('\n').Where((_, i) => i != line - 1))),
    };
}
