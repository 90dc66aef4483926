using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>keepalived's preprocessor for one node: comments, <c>@id</c> lines, parameters, loops and includes.</summary>
/// <param name="id">The node's config id, which is its host name unless keepalived runs with -i.</param>
internal sealed class KeepalivedText(ImportContext context, KeepalivedBudget budget, string? id)
{
    private const int Deepest = 100;
    private const int LongestLine = 4_096;

    private readonly KeepalivedDefinitions _definitions = new();
    private readonly List<SourceFile> _chain = [];

    public List<KeepalivedLine> Lines { get; } = [];

    /// <value>The ids that conditional lines name, in their order.</value>
    public List<string> Ids { get; } = [];

    public KeepalivedText Read(SourceFile file)
    {
        _chain.Add(file);
        if (_chain.Count == 1 && file.Lines.Count > 0)
            Predefine(file.Lines[0]);
        for (var i = 0; i < file.Lines.Count && budget.Line(file.Lines[i]); i++)
        {
            var line = Physical(file.Lines[i]);
            if (Selected(line) is not { } selected)
            {
                if (line.Text.EndsWith('\\'))
                    Body(file, ref i);
            }
            else if (!Continued(selected, file, ref i))
            {
                Expand(selected, depth: 0);
            }
        }

        _chain.RemoveAt(_chain.Count - 1);
        return this;
    }

    private static KeepalivedLine Physical(SourceLine source)
    {
        KeepalivedSecrets.Hide(source);
        var line = KeepalivedWords.WithoutComment(source);
        source.IsComment = line.Text.Length == 0;
        return line;
    }

    /// <summary>The lines that follow a line which ends with a backslash.</summary>
    private static List<KeepalivedLine> Body(SourceFile file, ref int at)
    {
        var body = new List<KeepalivedLine>();
        for (var more = true; more && at + 1 < file.Lines.Count;)
        {
            var line = Physical(file.Lines[++at]);
            more = line.Source.Clean.TrimEnd().EndsWith('\\');
            if (line.Text.Length > 0)
                line.Source.Applied($"Defines a parameter.");
            body.Add(line with { Text = line.Text.TrimEnd('\\').TrimEnd() });
        }

        return body;
    }

    private void Predefine(SourceLine at)
    {
        foreach (var (name, value) in new[] { ("_PWD", "/etc/keepalived"), ("_HASH", "#"), ("_BANG", "!"), ("_INSTANCE", id) })
        {
            if (value is not null)
                _definitions.Set(name, new KeepalivedLine(at, value, 0));
        }
    }

    /// <summary>Stores a definition of several lines; false if the line does not start one.</summary>
    private bool Continued(KeepalivedLine line, SourceFile file, ref int at)
    {
        if (!line.Text.EndsWith('\\') || KeepalivedDefinitions.Defined(line.Text) is not { } name)
            return false;
        line.Source.Applied($"Defines a parameter.");
        var first = (line with { Text = line.Text[..^1] }).From(name.Length + 2);
        _definitions.Set(name, [first, .. Body(file, ref at)]);
        return true;
    }

    /// <summary>The line without its condition; null if it is for other nodes.</summary>
    private KeepalivedLine? Selected(KeepalivedLine line)
    {
        if (line.Text is not ['@', ..])
            return line;
        var negated = line.Text is ['@', '^', ..];
        var named = line.FirstWord[(negated ? 2 : 1)..];
        if (named.Length > 0 && Ids.Count <= KeepalivedBudget.MostIds && !Ids.Contains(named, StringComparer.Ordinal))
            Ids.Add(named);
        line.Source.Applied($"Applies to some nodes only.");
        return named == id != negated ? line.From(line.FirstWord.Length) : null;
    }

    private void Expand(KeepalivedLine conditional, int depth)
    {
        if (depth > 0 && !budget.Step(conditional.Source))
            return;
        if (Selected(conditional) is not { Text.Length: > 0 } line)
            return;
        if (depth > Deepest || (depth > 0 && line.Text.Length > LongestLine))
            budget.Exhaust(line.Source, $"Parameters expand more than {Deepest} times or to more than {LongestLine} characters here.");
        else if (KeepalivedDefinitions.Defined(line.Text) is { } name)
            Define(name, line);
        else if (line.Text[0] == '~')
            Loop(line, depth);
        else if (_definitions.FirstUse(line) is var (start, end, value))
            Substitute(line, start..end, value, depth);
        else if (line.FirstWord is "include" or "includer" or "includem" or "includew" or "includeb" or "includea")
            Include(line);
        else
            Lines.Add(line);
    }

    private void Define(string name, KeepalivedLine line)
    {
        line.Source.Applied($"Defines a parameter.");
        _definitions.Set(name, line.From(name.Length + 2));
    }

    private void Substitute(KeepalivedLine line, Range use, IReadOnlyList<KeepalivedLine> value, int depth)
    {
        line.Source.Applied($"Uses a parameter.");
        KeepalivedSecrets.HideValue(line.Text[..use.Start], value[0]);
        Expand((line with { Text = line.Text[..use.Start] + value[0].Text + line.Text[use.End..] }).From(0), depth + 1);
        foreach (var next in value.Skip(1).TakeWhile(_ => !budget.IsExhausted))
            Expand(next, depth + 1);
    }

    private void Loop(KeepalivedLine line, int depth)
    {
        var (open, close) = (line.Text.IndexOf('(', StringComparison.Ordinal), line.Text.IndexOf(')', StringComparison.Ordinal));
        var valid = open > 0 && close > open;
        // The loop's own variables are not defined yet, so only its arguments are substituted now.
        if (valid && _definitions.FirstUse(line with { Text = line.Text[..(close + 1)] }) is var (start, end, value))
        {
            Substitute(line, start..end, value, depth);
            return;
        }

        if (!valid || KeepalivedLoop.Parse(line.Text[..open].TrimEnd(), line.Text[(open + 1)..close]) is not { } loop)
        {
            line.Source.Error(line.Column, $"Write a loop as ~SEQ(name, first, step, last) or ~LST(name, value, value).");
            return;
        }

        line.Source.Applied($"A loop.");
        foreach (var round in loop.Rounds.TakeWhile(_ => budget.Step(line.Source, loop.Variables.Length)))
        {
            foreach (var (i, variable) in loop.Variables.Index())
                _definitions.Set(variable, new KeepalivedLine(line.Source, round.ElementAtOrDefault(i) ?? "", 0));
            Expand(line.From(close + 1), depth + 1);
        }
    }

    private void Include(KeepalivedLine line)
    {
        var pattern = line.From(line.FirstWord.Length);
        var words = KeepalivedWords.Split(pattern);
        // Where keepalived itself refuses to start without the file, the upload is incomplete.
        var required = line.FirstWord is "includew" or "includea";
        foreach (var file in context.Include(_chain, line.Source, pattern.Column, words.FirstOrDefault().Text ?? "", required))
            Read(file);
    }
}
