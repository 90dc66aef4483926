using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>Which fields the import wizard offers beside its checklist, and the errors of its answers.</summary>
public sealed class ImportForm
{
    private readonly ImportReport _report;
    private readonly List<Node> _nodes;

    public ImportForm(ImportReport report)
    {
        ArgumentNullException.ThrowIfNull(report);
        (_report, _nodes) = (report, [.. report.Topology?.Nodes ?? []]);
        if (report.Topology is not { } topology)
            return;
        Document = FormProblems.Of(CanonicalJson.Write(topology));
        OffersWitness = _nodes.Count(n => n.Votes > 0) == 2 || Asks(ImportedSafeguards.WitnessName);
        if (!SafetyCheck.Paths(topology).IsMet || Asks(ImportedSafeguards.SecondAddress))
            SecondPathNodes = [.. _nodes.Select(n => n.Name).Distinct(StringComparer.Ordinal)];
        if (!SafetyCheck.Fencing(topology).All(check => check.IsMet) || Asks(ImportedSafeguards.IpmiAddress))
            IpmiNodes = [.. _nodes.Where(n => n.Roles.Contains(NodeRole.Director)).Select(n => n.Name).Distinct(StringComparer.Ordinal)];
    }

    public FormProblems Document { get; } = FormProblems.None;

    public bool OffersWitness { get; }

    public IReadOnlyList<string> SecondPathNodes { get; } = [];

    public IReadOnlyList<string> IpmiNodes { get; } = [];

    /// <summary>A witness is reached by unicast, for which the other nodes need addresses too.</summary>
    public IEnumerable<ImportQuestion> NodeAddresses =>
        _report.Questions.Where(q => Asks(ImportedSafeguards.WitnessName) && q.Key.StartsWith("address.", StringComparison.Ordinal));

    /// <summary>Those that have no field beside the checklist.</summary>
    public IEnumerable<ImportQuestion> Questions =>
        _report.Questions.Where(q => !IsSafeguard(q.Key)).Except(OffersWitness ? NodeAddresses : []);

    /// <summary>The wizard keeps answers whose fields have gone, in case they return, so an unused one is no mistake.</summary>
    public IReadOnlyList<ValidationProblem> Problems =>
    [
        .. _report.Problems.Where(p => !SafetyCheck.Covers(p) && p.Code != "answer-unused")
            .Select(p => p.Pointer.StartsWith("/answers/", StringComparison.Ordinal) ? AsQuestion(p) with { Pointer = "" } : p),
    ];

    public IReadOnlyList<ValidationProblem> ErrorsOf(string key) =>
    [
        .. _report.Problems.Where(p => p.Severity == "error" && p.Pointer == "/answers/" + key).Select(AsQuestion),
        .. _report.Questions.Any(q => q.Key == key && q.Answered) ? InTopology(key) : [],
    ];

    private static bool IsSafeguard(string key) => key is ImportedSafeguards.WitnessName or ImportedSafeguards.WitnessAddress
            or ImportedSafeguards.IpmiUser or ImportedSafeguards.IpmiPassword
        || key.Split('.')[0] + "." is ImportedSafeguards.SecondAddress or ImportedSafeguards.IpmiAddress;

    /// <summary>The rest of the message is for the command line.</summary>
    private static ValidationProblem AsQuestion(ValidationProblem problem) =>
        problem.Code == "answer-needed" && problem.Said?.Arguments.First() is Sentence question
            ? ValidationProblem.Of(problem.Pointer, problem.Code, question)
            : problem;

    private IReadOnlyList<ValidationProblem> InTopology(string key)
    {
        var witness = $"/nodes/{_nodes.FindLastIndex(n => n.Name == _report.Topology!.Quorum.Witness)}";
        return key switch
        {
            ImportedSafeguards.WitnessName => [.. Document.At(witness + "/name"), .. Document.At("/quorum/witness")],
            ImportedSafeguards.WitnessAddress => Document.Under(witness + "/addresses/0"),
            _ when _nodes.FindIndex(n => key == ImportedSafeguards.SecondAddress + n.Name) is >= 0 and var i =>
                Document.Under($"/nodes/{i}/addresses/{_nodes[i].Addresses.Count - 1}"),
            _ => [],
        };
    }

    private bool Asks(string prefix) => _report.Questions.Any(q => q.Key.StartsWith(prefix, StringComparison.Ordinal));
}
