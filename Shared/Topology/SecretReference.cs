using System.Text.Json;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Topology;

/// <summary>
/// <c>{ fromEnv: NAME }</c> or <c>{ fromFile: PATH }</c> where a topology expects text. Only the CLI resolves it: the portal refuses it,
/// so that no document can read the portal's environment or files.
/// </summary>
/// <param name="Place">The JSON pointer of the field.</param>
/// <param name="Source"><see cref="FromEnv"/> or <see cref="FromFile"/>.</param>
public sealed record SecretReference(string Place, string Source, string Name)
{
    public const string FromEnv = "fromEnv";
    public const string FromFile = "fromFile";

    /// <summary>False: this YAML or JSON has none, and need not be parsed to find that out. A key can be spelled with escapes.</summary>
    public static bool MayBeIn(string text) => text.Contains(FromEnv, StringComparison.Ordinal)
        || text.Contains(FromFile, StringComparison.Ordinal) || text.Contains('\\', StringComparison.Ordinal);

    /// <summary>The references in a document, and what else is wrong with its shape.</summary>
    public static (IReadOnlyList<SecretReference> Found, IReadOnlyList<ValidationProblem> Problems) In(JsonElement document)
    {
        var found = new List<SecretReference>();
        return (found, DocumentShape.Check(document, CanonicalJson.Model, found));
    }

    internal static SecretReference? Of(JsonElement value, string place) =>
        value.GetPropertyCount() == 1
        && value.EnumerateObject().First() is { Name: FromEnv or FromFile, Value.ValueKind: JsonValueKind.String } only
        && only.Value.GetString() is [_, ..] name
            ? new(place, only.Name, name)
            : null;
}
