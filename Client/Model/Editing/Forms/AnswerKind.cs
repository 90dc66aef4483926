using ClusterPortal.Shared.Editing;

namespace ClusterPortal.Client.Model.Editing.Forms;

public enum AnswerKind
{
    Text,

    /// <summary>Text in which the spaces at both ends count.</summary>
    Exact,
    Secret,
    Number,

    /// <summary>Typed in seconds, stored in milliseconds.</summary>
    Seconds,
    YesNo,

    /// <summary>A list with one entry on each line.</summary>
    Lines,

    /// <summary>A program with its arguments; see <see cref="CommandText"/>.</summary>
    Command,

    /// <summary>One <c>name=value</c> on each line.</summary>
    Pairs,
    Servers,
    Yaml,
}
