namespace ClusterPortal.Agent.Host.Resources.Attributes;

/// <summary>The command line of a Pacemaker tool.</summary>
internal sealed class ToolArguments
{
    private readonly Dictionary<string, string> _given = new(StringComparer.Ordinal);
    private readonly string[][] _options;

    /// <param name="options">
    /// The spellings of each option, separated by spaces; the first is its name here. A final = means a value, and ? an optional one.
    /// </param>
    public ToolArguments(IEnumerable<string> arguments, params string[] options)
    {
        _options = Array.ConvertAll(options, option => option.Split(' '));
        for (var rest = new Stack<string>(arguments.Reverse()); Unknown is null && rest.TryPop(out var word);)
            Take(word, rest);
    }

    /// <value>The first option that is not supported or lacks its value. Values are left out, because they may be secret.</value>
    public string? Unknown { get; private set; }

    /// <value>Null: it was not given.</value>
    public string? this[string name] => _given.GetValueOrDefault(name);

    public bool Has(string name) => _given.ContainsKey(name);

    private void Take(string word, Stack<string> rest)
    {
        var (spelling, attached) = word switch
        {
            ['-', '-', ..] => word.Split('=', 2) is [var name, var value] ? (name, value) : (word, null),
            ['-', _, ..] => (word[..2], word.Length > 2 ? word[2..] : null),
            _ => ("ARGUMENT", (string?)null),
        };
        switch (Array.Find(_options, option => option.Contains(spelling, StringComparer.Ordinal)))
        {
            case [var name, .., "?"]:
                _given[name] = attached ?? (rest.TryPeek(out var next) && !next.StartsWith('-') ? rest.Pop() : "");
                break;
            case [var name, .., "="] when attached is not null || rest.Count > 0:
                _given[name] = attached ?? rest.Pop();
                break;
            case [var name, ..] flag when flag[^1] != "=" && (attached is null || spelling.Length == 2):
                _given[name] = "";
                if (attached is not null)
                    rest.Push("-" + attached);
                break;
            default:
                Unknown = spelling;
                break;
        }
    }
}
