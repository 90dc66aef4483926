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
        .. _report.Problems.Where(p => !SafetyCheck.Covers(p) && p.Code is not ("answer-unused" or "answer-needed"))
            .Select(p => p.Pointer.StartsWith("/answers/", StringComparison.Ordinal) ? p with { Pointer = "" } : p),
    ];

    /// <summary>They are listed beside the Create button, and are no errors of their fields.</summary>
    public IReadOnlyList<ImportQuestion> Unanswered => [.. _report.Questions.Where(question => IsNeeded(question) && !question.Answered)];

    public bool IsReady => Unanswered.Count == 0 && !TopologyRules.Forbid(_report.Problems);

    /// <summary>The key of the text beside the Create button: why it is disabled, or what it does.</summary>
    public string NextStep => Unanswered.Count > 0 ? "Import_Unanswered" : RecipeReview.StepAfter(_report.Problems);

    /// <summary>A choice has a safe default for scripts, but a user makes it knowingly.</summary>
    public static bool IsNeeded(ImportQuestion question) => question is { Required: true } or { Kind: ImportQuestionKind.Choice };

    public IReadOnlyList<ValidationProblem> ErrorsOf(string key) =>
    [
        .. _report.Problems.Where(p => p.Severity == "error" && p.Code != "answer-needed" && p.Pointer == "/answers/" + key),
        .. _report.Questions.Any(q => q.Key == key && q.Answered) ? InTopology(key) : [],
    ];

    private static bool IsSafeguard(string key) => key is ImportedSafeguards.WitnessName or ImportedSafeguards.WitnessAddress
            or ImportedSafeguards.IpmiUser or ImportedSafeguards.IpmiPassword
        || key.Split('.')[0] + "." is ImportedSafeguards.SecondAddress or ImportedSafeguards.IpmiAddress;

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
