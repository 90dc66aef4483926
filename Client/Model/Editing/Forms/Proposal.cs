using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>A form's answers applied to one revision, and what is wrong with the result.</summary>
/// <param name="Json">The changed topology.</param>
/// <param name="EntryPlace">The JSON pointer of the form's entry in it.</param>
public sealed record Proposal(ClusterTopology Before, string ETag, string Json, string EntryPlace, FormProblems Document)
{
    public bool ChangesNothing { get; private init; }

    public IReadOnlyList<ValidationProblem> Errors { get; init; } = [];

    /// <exception cref="KeyNotFoundException">The revision lacks a part that the form needs.</exception>
    public static Proposal Of(ChangeForm form, TopologyDocument revision)
    {
        var before = CanonicalJson.Read(revision.Json);
        var document = DocumentEditor.Of(before);
        var entry = form.ApplyTo(document);
        var json = DocumentEditor.Text(document);
        var problems = FormProblems.Of(json);
        return new Proposal(before, revision.ETag, json, PlaceOf(entry), problems)
        {
            ChangesNothing = json == CanonicalJson.WriteIndented(before),
            Errors = NewAmong(problems.Under(""), before),
        };
    }

    public IEnumerable<ValidationProblem> ErrorsOf(Question question) =>
        Errors.Where(error => (error.Pointer + "/").StartsWith(EntryPlace + question.Place + "/", StringComparison.Ordinal));

    /// <summary>Errors that the revision has already are not the form's. The portal's plan judges them.</summary>
    private static List<ValidationProblem> NewAmong(IReadOnlyList<ValidationProblem> errors, ClusterTopology before)
    {
        if (errors.Count == 0)
            return [];
        var known = TopologyRules.Check(before).Select(problem => problem.Message).ToHashSet(StringComparer.Ordinal);
        return [.. errors.Where(error => !known.Contains(error.Message))];
    }

    private static string PlaceOf(JsonNode node) => node.Parent switch
    {
        null => "",
        JsonArray list => JsonPointer.Append(PlaceOf(list), node.GetElementIndex()),
        var owner => JsonPointer.Append(PlaceOf(owner), node.GetPropertyName()),
    };
}
