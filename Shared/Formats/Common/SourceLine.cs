using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Common;

/// <summary>
/// A line of an imported file, and what the readers say of it. Whatever they say, it ends as exactly one <see cref="ImportLine"/>.
/// </summary>
public sealed class SourceLine
{
    /// <summary>A line in a loop is read many times.</summary>
    private const int MostMessages = 20;

    // Arrays, because an import keeps up to a million lines, and most of them have one message and nothing else.
    private (ImportOutcome Outcome, Sentence Message)[] _said = [];
    private (int Column, Sentence What)[] _dirt = [];
    private List<(int Start, int Length)>? _secrets;
    private Dictionary<Sentence, WarningKind>? _kinds;
    private ImportOutcome? _outcome;
    private int _column;

    public SourceLine(string file, int number, string text)
    {
        File = file;
        Number = number;
        Text = text;
        Clean = Typography.Undress(text, (column, what) =>
        {
            if (_dirt.Length < 100)
                _dirt = [.. _dirt, (column, what)];
        });
    }

    public string File { get; }

    public int Number { get; }

    public string Text { get; }

    /// <value>The text with typographic characters replaced by the ASCII they stand for; of the same length.</value>
    public string Clean { get; }

    public bool HasError => _outcome is ImportOutcome.Error;

    /// <value>A reader has made something of it, or tried to.</value>
    public bool Counts => _outcome is not null && Array.Exists(_said, s => s.Outcome is not ImportOutcome.Ignored);

    public bool Said => _outcome is not null;

    /// <value>Nothing but a comment, in a format that has other signs for it than #.</value>
    public bool IsComment { get; set; }

    /// <value>The column at which its comment begins, if the reader knows.</value>
    public int? CommentAt { get; set; }

    /// <value>For XML, whose comments can end within a line: the text with blanks in their place.</value>
    public string? WithoutXmlComments { get; set; }

    /// <value>The warnings of its readers.</value>
    public IEnumerable<Sentence> Warnings => _said.Where(s => s.Outcome is ImportOutcome.Warning).Select(s => Blotted(s.Message));

    /// <summary>"ha.cf line 3", for messages on other lines.</summary>
    public override string ToString() => $"{File} line {Number}";

    public void Applied(Sentence message) => Say(ImportOutcome.Applied, message);

    public void Translated(Sentence message) => Say(ImportOutcome.Translated, message);

    public void Ignored(Sentence message) => Say(ImportOutcome.Ignored, message);

    public void Warning(int column, Sentence message) => Say(ImportOutcome.Warning, message, column);

    public void Warning(int column, WarningKind kind, Sentence message)
    {
        _kinds ??= [];
        _kinds[message] = kind;
        Warning(column, message);
    }

    public IEnumerable<Sentence> WarningsOf(WarningKind kind) => _outcome is not (ImportOutcome.Warning or ImportOutcome.Error)
        ? []
        : _said.Where(said => said.Outcome is ImportOutcome.Warning && KindOf(said.Message) == kind).Select(said => Blotted(said.Message));

    public void Error(int column, Sentence message) => Say(ImportOutcome.Error, message, column);

    /// <summary>Part of the line is a secret and must not be shown again.</summary>
    public void Secret(int column, int length)
    {
        var start = Math.Clamp(column - 1, 0, Text.Length);
        var secret = (start, Math.Clamp(length, 0, Text.Length - start));
        if (secret.Item2 > 0 && _secrets?.Contains(secret) != true)
            (_secrets ??= []).Add(secret);
    }

    /// <summary>Several things may be said of one line; the gravest outcome is the line's, and its column.</summary>
    public void Say(ImportOutcome outcome, Sentence message, int column = 1)
    {
        var graver = _outcome is null || outcome > _outcome;
        if (graver)
            (_outcome, _column) = (outcome, column);
        var room = _said.Length < MostMessages || graver || (outcome is ImportOutcome.Warning && _said.Length < 2 * MostMessages);
        if (room && !_said.Contains((outcome, message)))
            _said = [.. _said, (outcome, message)];
    }

    /// <summary>Takes back what was said with this outcome or a milder one, when it turns out not to hold.</summary>
    public void Retract(ImportOutcome upTo)
    {
        _said = Array.FindAll(_said, said => said.Outcome > upTo);
        if (_said.Length == 0)
            _outcome = null;
    }

    public ImportLine Report()
    {
        // No line is dropped silently, not even by a mistake of a reader.
        if (_outcome is null && !IsComment && Token.Split(Clean) is { Count: > 0 } words)
            Error(words[0].Column, $"This line was not understood. Fix or remove it.");
        var (outcome, column) = (_outcome ?? ImportOutcome.Empty, _column);
        var said = Messages();
        var dirt = _dirt.Length == 0 || outcome is ImportOutcome.Empty ? []
            : Array.FindAll(_dirt, d => d.Column < (CommentAt ??= Comment()) && !IsSecret(d.Column - 1));
        if (dirt.Length > 0)
        {
            said.AddRange(dirt.Take(5).Select(d => (Sentence)$"Column {d.Column}: {d.What}."));
            if (dirt.Length > 5)
                said.Add($"There are {dirt.Length - 5} more.");
            if (outcome < ImportOutcome.Warning)
                (outcome, column) = (ImportOutcome.Warning, dirt[0].Column);
        }
        var message = Blotted(said is [var only] ? only : Sentence.Join(said)).WithArguments(InlineSecrets.Hide);
        var text = InlineSecrets.Hide(Blotted(outcome));
        return new ImportLine(File, Number, Math.Max(1, column), text, outcome, message.ToString()) { Said = message };
    }

    /// <summary>The gravest first.</summary>
    private List<Sentence> Messages()
    {
        // After a warning that the line has no effect, a reader's "Tracked." would contradict it.
        var shown = _kinds is null ? _said : Array.FindAll(_said, s => s.Outcome is not ImportOutcome.Applied);
        if (shown is [var only])
            return [only.Message];
        return
        [
            .. shown.OrderBy(s => (s.Outcome is not ImportOutcome.Error, s.Outcome is not ImportOutcome.Warning))
                .Select(s => s.Message).Distinct(),
        ];
    }

    private WarningKind KindOf(Sentence warning) => _kinds?.GetValueOrDefault(warning) ?? WarningKind.Difference;

    private int Comment()
    {
        for (var i = Clean.AsSpan().IndexOfAny("#!/"); i >= 0 && i < Clean.Length; i++)
        {
            if (Clean[i] == '#' || (Clean.AsSpan(i) is ['!', ..] or ['/', '/', ..] && (i == 0 || char.IsWhiteSpace(Clean[i - 1]))))
                return i + 1;
        }
        return int.MaxValue;
    }

    private bool IsSecret(int index) => _secrets?.Exists(s => s.Start <= index && index < s.Start + s.Length) == true;

    private Sentence Blotted(Sentence message) => _secrets is null ? message : message.WithArguments(argument =>
    {
        // A short secret inside a longer word is a coincidence.
        foreach (var secret in _secrets.Take(MostMessages).Select(s => Clean.Substring(s.Start, s.Length).Trim('"', '\'')))
        {
            if (secret.Length >= 4 || (secret.Length > 0 && argument == secret))
                argument = argument.Replace(secret, "***", StringComparison.Ordinal);
        }
        return argument;
    });

    private string Blotted(ImportOutcome outcome)
    {
        var hidden = _secrets ?? [];
        var unread = outcome is ImportOutcome.Empty or ImportOutcome.Ignored or ImportOutcome.Error or ImportOutcome.Warning;
        // Old passwords stay behind in comments, also after a line that was understood.
        var from = unread && hidden.Count == 0 ? 0 : Math.Min(Text.Length, Comment() - 1);
        if (from < Text.Length && SecretWords.Start(Clean[from..]) is { } rest && from + rest < Text.Length)
            hidden = [.. hidden, (from + rest, Text.Length - from - rest)];
        if (hidden.Count == 0)
            return Text;
        var (text, at) = (new System.Text.StringBuilder(), 0);
        foreach (var (start, length) in hidden.OrderBy(s => s.Start))
        {
            if (start >= at)
                text.Append(Text, at, start - at).Append("***");
            at = Math.Max(at, start + length);
        }
        return text.Append(Text, at, Text.Length - at).ToString();
    }
}
