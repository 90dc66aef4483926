namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>One field of a dialog.</summary>
/// <param name="Name">Unique in its form. It is also the value's path in the form's entry, unless <see cref="Place"/> is set.</param>
public sealed record Question(string Name, string Label, AnswerKind Kind = AnswerKind.Text)
{
    public const int Third = 2;
    public const int Half = 3;
    public const int Row = 6;

    /// <summary>The JSON pointer of the value and its errors, from the entry.</summary>
    public string Place { get; init; } = "/" + Name;

    public bool IsRequired { get; init; }

    public bool IsFolded { get; init; }

    /// <summary>In sixths of a row.</summary>
    public int Width { get; init; } = Half;

    public string Hint { get; init; } = "";

    public string Placeholder { get; init; } = "";

    public IReadOnlyList<Choice> Choices { get; init; } = [];

    /// <summary>Set where the answer is not simply the value at <see cref="Place"/>.</summary>
    public string? Answer { get; init; }

    /// <summary>Set where an answer does more than replace the value at <see cref="Place"/>.</summary>
    public Action<string>? Write { get; init; }

    /// <summary>Why the form could not read the answer.</summary>
    public string Mistake { get; init; } = "";
}
