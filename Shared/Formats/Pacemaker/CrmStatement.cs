using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>One command with its continuation lines, and how far it has been parsed.</summary>
internal sealed class CrmStatement
{
    private int _at;

    public List<CrmWord> Words { get; } = [];

    public List<SourceLine> Lines { get; private init; } = [];

    /// <value>It is a line of a shell script or session, rather than one that crm itself reads.</value>
    public bool ForShell { get; set; }

    /// <value>A variable or command substitution whose value the script does not give.</value>
    public Place? Unresolved { get; set; }

    /// <value>A word whose quote is never closed.</value>
    public Place? Unclosed { get; set; }

    public bool Failed { get; private set; }

    public bool AtEnd => Failed || _at >= Words.Count;

    /// <value>An empty word at the end.</value>
    public CrmWord Current => AtEnd ? new CrmWord("", Words[^1].Place) : Words[_at];

    public List<CrmWord> Ahead => AtEnd ? [] : Words[_at..];

    /// <summary>An empty statement on the same lines, for one of several commands there.</summary>
    public CrmStatement Part() => new()
    {
        Lines = Lines,
        ForShell = ForShell,
        Unresolved = Unresolved,
        Unclosed = Unclosed,
    };

    public CrmWord Next()
    {
        var word = Current;
        _at++;
        return word;
    }

    public bool Skip(params ReadOnlySpan<string> keywords)
    {
        var found = Current.Is(keywords);
        _at += found ? 1 : 0;
        return found;
    }

    /// <summary>The next word without its colon, if it is like <c>inf:</c>.</summary>
    public string? Label() => Current is { Key: "", Text: [_, .., ':'] } ? Next().Text[..^1] : null;

    /// <summary>The next word, which must be a name.</summary>
    public CrmWord Name()
    {
        if (Current.Text.Length == 0 || Current.Key.Length > 0)
            Fail($"A name is missing here.");
        return Next();
    }

    public List<CrmWord> Rest()
    {
        var rest = Ahead;
        _at = Words.Count;
        return rest;
    }

    /// <summary>Ends the parsing of this statement.</summary>
    public void Fail(Sentence message, Place? at = null)
    {
        if (!Failed)
            (at ?? Current.Place).Error(message);
        Failed = true;
    }
}
