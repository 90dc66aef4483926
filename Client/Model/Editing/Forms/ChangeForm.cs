using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>
/// What a dialog asks, and how its answers change a topology. The answers are kept in a copy of the edited entry. Only their
/// differences are applied, to the newest revision, so that other fields and other users' changes stay.
/// </summary>
/// <param name="entry">As the dialog finds it, or the defaults of a new one.</param>
public abstract class ChangeForm(IStringLocalizer words, JsonObject entry)
{
    private readonly HashSet<string> _touched = new(StringComparer.Ordinal);

    public abstract string Title { get; }

    /// <summary>The text of the button that applies the change.</summary>
    public virtual string Verb => L.Say("Task_Save");

    /// <summary>The reason for the revision, unless the user gives one. Each reader gets it in their own language.</summary>
    public virtual Sentence Why => $"Edit the topology";

    public virtual string Introduction => "";

    public virtual string FoldTitle => L.Say("Form_More");

    /// <summary>False: all nodes get the change at once.</summary>
    public virtual bool IsStaged => true;

    /// <summary>No field shows what changes, so the plan does.</summary>
    public virtual bool ListsChanges => false;

    internal IStringLocalizer L => words;

    internal JsonObject Opened { get; } = entry.DeepClone().AsObject();

    internal JsonObject Entry { get; private set; } = entry.DeepClone().AsObject();

    /// <summary>The fields that fit the answers so far, the common ones first.</summary>
    public abstract IEnumerable<Question> Questions();

    /// <summary>Changes the document, and returns the entry in it.</summary>
    /// <exception cref="KeyNotFoundException">The document no longer has a part that the change needs.</exception>
    public abstract JsonObject ApplyTo(JsonObject document);

    public string AnswerTo(Question question) => question.Answer ?? AnswerText.Of(DocumentEditor.At(Entry, question.Place), question.Kind);

    public bool WasTouched(string name) => _touched.Contains(name);

    public void Take(Question question, string answer)
    {
        _touched.Add(question.Name);
        if (question.Write is { } write)
            write(answer);
        else
            DocumentEditor.Set(Entry, question.Place, AnswerText.ToValue(answer, question.Kind));
    }

    public bool IsMissing(Question question) => question.IsRequired && AnswerTo(question).Length == 0;

    /// <summary>Empty if the answer can be read.</summary>
    public string MistakeIn(Question question)
    {
        var isText = DocumentEditor.At(Entry, question.Place) is { } value && AnswerText.Number(value) is null;
        return question.Kind switch
        {
            AnswerKind.Number when isText => L.Say("Task_NotNumber"),
            AnswerKind.Seconds when isText => L.Say("Task_NotSeconds"),
            _ => question.Mistake,
        };
    }

    internal string Text(string path) => DocumentEditor.At(Entry, "/" + path)?.ToString() ?? "";

    internal bool HasChanged(string field) => !JsonNode.DeepEquals(Opened[field], Entry[field]);

    internal Question Ask(string name, string labelKey, AnswerKind kind = AnswerKind.Text) => new(name, L.Say(labelKey), kind)
    {
        Choices = kind == AnswerKind.YesNo ? Choices("Choice", "true", "false") : [],
    };

    /// <summary>Each value with its text <c>family_value</c>.</summary>
    internal Choice[] Choices(string family, params IEnumerable<string> values) =>
        [.. values.Select(value => new Choice(value, L.Word(family, value)))];

    protected JsonObject MergeInto(JsonObject newest)
    {
        DocumentMerge.Into(newest, Opened, Entry);
        return newest;
    }

    /// <summary>Starts again with other fields, none of which has been touched.</summary>
    protected void ReplaceEntry(JsonObject other)
    {
        Entry = other.DeepClone().AsObject();
        _touched.Clear();
    }

    /// <summary>The part exists only while its main field has a value.</summary>
    protected void WriteOptional(string part, string field, JsonNode? value)
    {
        Entry.Remove(part);
        if (value is null)
            return;
        Entry[part] = Opened[part]?.DeepClone() ?? new JsonObject();
        Entry[part]![field] = value;
    }
}
