using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>What a recipe makes of the answers so far. Only complete answers are validated, so an untouched field has no error.</summary>
public sealed class RecipeReview
{
    private const string Ready = "New_Next";

    private readonly IReadOnlyList<ValidationProblem> _problems = [];

    public RecipeReview(Recipe recipe, RecipeAnswers answers)
    {
        Topology = recipe.Build(answers);
        var missing = recipe.Missing(answers);
        if (missing is null)
        {
            _problems = TopologyRules.CheckChange(Topology, stored: null);
            Form = FormProblems.Of(CanonicalJson.Write(Topology));
        }

        Errors = new(recipe, answers, Form);
        NextStep = missing ?? StepAfter(_problems);
    }

    public ClusterTopology Topology { get; }

    public FormProblems Form { get; } = FormProblems.None;

    public RecipeErrors Errors { get; }

    /// <summary>Those that the checklist does not show.</summary>
    public IReadOnlyList<ValidationProblem> Problems => [.. _problems.Where(problem => !SafetyCheck.Covers(problem))];

    /// <summary>The key of the text beside the Create button: why it is disabled, or what it does.</summary>
    public string NextStep { get; }

    public bool IsReady => NextStep == Ready;

    /// <summary>The next step for a cluster with these problems, from a recipe or an import.</summary>
    internal static string StepAfter(IReadOnlyList<ValidationProblem> problems)
    {
        var errors = problems.Where(problem => problem.Severity == "error").ToList();
        if (errors.Count == 0)
            return Ready;
        return errors.TrueForAll(SafetyCheck.Covers) ? "New_MissingConsent" : "New_HasErrors";
    }
}
