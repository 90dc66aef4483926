using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>The errors of a document, by the field of a form that can correct them.</summary>
public sealed class FormProblems
{
    public static readonly FormProblems None = new(null, []);

    private readonly IReadOnlyList<ValidationProblem> _errors;

    private FormProblems(JsonObject? root, IReadOnlyList<ValidationProblem> errors) => (Root, _errors) = (root, errors);

    /// <summary>The document, which has the names of the entries that a pointer counts.</summary>
    public JsonObject? Root { get; }

    public static FormProblems Of(string json)
    {
        var (topology, misshapen) = CanonicalJson.Parse(json);
        var problems = topology is null ? misshapen.Select(WithoutLine) : TopologyRules.Check(topology);
        return new(DocumentEditor.Read(json), [.. problems.Where(p => p.Severity == "error")]);
    }

    /// <summary>For a dialog without fields, whose plan only needs the names of the entries.</summary>
    public static FormProblems Naming(ClusterTopology? topology) =>
        topology is null ? None : new(DocumentEditor.Read(CanonicalJson.Write(topology)), []);

    /// <summary>A form's user never sees the text whose lines the parser counts.</summary>
    public static ValidationProblem WithoutLine(ValidationProblem problem) =>
        problem.Said is { Template: "Line {0}, column {1}: {2}" } said && said.Arguments.Last() is Sentence rest
            ? ValidationProblem.Of(problem.Pointer, problem.Code, rest, problem.Severity)
            : problem;

    public IReadOnlyList<ValidationProblem> At(string pointer) => [.. _errors.Where(p => p.Pointer == pointer)];

    /// <summary>At the pointer or inside its value.</summary>
    public IReadOnlyList<ValidationProblem> Under(string pointer) =>
        [.. _errors.Where(p => (p.Pointer + "/").StartsWith(pointer + "/", StringComparison.Ordinal))];
}
