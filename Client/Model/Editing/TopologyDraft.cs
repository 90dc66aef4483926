using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>
/// A topology being edited. Nothing that was typed is lost: a save that came too late keeps both texts, and throwing one's
/// own away can be taken back.
/// </summary>
public sealed class TopologyDraft(TopologyDocument start)
{
    private string? _discarded;
    private YamlDocument? _typed;
    private (string? Text, FormProblems Problems) _checked = (null, FormProblems.None);

    /// <summary>The document as JSON, unless it has a syntax error.</summary>
    public string Text { get; set; } = start.Json;

    /// <summary>The same as YAML. What the user has typed stays as it is, with its comments, until the text changes otherwise.</summary>
    public YamlDocument Yaml
    {
        get => _typed?.Json == Text ? _typed : _typed = YamlDocument.OfDraft(Text);
        set => (_typed, Text) = (value, value.Json);
    }

    public FormProblems Problems => (ReferenceEquals(_checked.Text, Text) ? _checked : _checked = (Text, FormProblems.Of(Text))).Problems;

    public bool HasSyntaxError => _typed is { HasSyntaxError: true } && _typed.Json == Text;

    /// <summary>What the text was made from, and what a save replaces.</summary>
    public TopologyDocument Base { get; private set; } = start;

    /// <summary>What someone else has saved meanwhile; null without a conflict.</summary>
    public TopologyDocument? Theirs { get; private set; }

    /// <summary>Why the change is made; kept with the text.</summary>
    public string Why { get; set; } = "";

    /// <summary>The places of secrets that were typed before a reload and have to be entered again.</summary>
    public IReadOnlyList<string> MissingSecrets { get; set; } = [];

    public bool Dirty => Text != Base.Json;

    /// <summary>Something was thrown away that can be had back.</summary>
    public bool CanRestore => _discarded is not null;

    /// <summary>A save was refused because of a newer revision.</summary>
    public void Conflict(TopologyDocument theirs) => Theirs = theirs;

    /// <summary>A newer revision is there; without own changes it is simply shown.</summary>
    public void Newer(TopologyDocument newest)
    {
        if (newest.ETag == Base.ETag)
            return;
        if (Dirty && Text != newest.Json)
            Theirs = newest;
        else
            Saved(newest);
    }

    /// <summary>Puts both changes into the text. Where they contradict each other mine stands; what is answered names these places.</summary>
    public IReadOnlyList<string> Merge()
    {
        if (Theirs is not { } theirs || DocumentMerge.Join(Base.Json, Text, theirs.Json) is not { } joined)
            return [];
        (_discarded, Text, Base, Theirs) = (Text, joined.Json, theirs, null);
        return joined.Contradictions;
    }

    /// <summary>The own text stands, and a save replaces theirs.</summary>
    public void KeepMine()
    {
        if (Theirs is { } theirs)
            (Base, Theirs) = (theirs, null);
    }

    public void TakeTheirs()
    {
        if (Theirs is { } theirs)
            (_discarded, Text, Base, Theirs) = (Text, theirs.Json, theirs, null);
    }

    public void Discard()
    {
        if (Dirty)
            (_discarded, Text, MissingSecrets) = (Text, Base.Json, []);
    }

    public void Restore()
    {
        if (_discarded is { } text)
            (_discarded, Text) = (null, text);
    }

    public void Saved(TopologyDocument now) =>
        (Base, Text, Theirs, _discarded, Why, MissingSecrets) = (now, now.Json, null, null, "", []);
}
