using ClusterPortal.Client.Layout;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.Recipes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Pages;

/// <summary>Creates a cluster from a recipe, and explains the settings that the recipe chooses.</summary>
public sealed partial class New
{
    /// <summary>More are better added afterwards, in the topology.</summary>
    private const int MaxServers = 20;

    private static readonly double WorstSeconds = Math.Round(FailoverBudget.Of(new Timing()).WorstMs / 100) / 10;

    private readonly RecipeAnswers _answers = new();
    private Recipe _recipe = Recipe.All[0];
    private PortalError? _error;
    private bool _busy;
    private (string Document, IReadOnlyList<ValidationProblem> Duplicates) _planned = ("", []);

    [Inject]
    private IPortal Portal { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    private string Document => CanonicalJson.WriteIndented(_recipe.Build(_answers));

    private bool IsDuplicate => _planned.Duplicates.Count > 0 && _planned.Document == Document;

    private static bool AboutBmc(RecipeField question) => question == RecipeField.BmcUser || question == RecipeField.BmcPassword;

    private void Choose(Recipe recipe)
    {
        (_recipe, _error) = (recipe, null);
        while (!recipe.OffersWitness && _answers.Hosts.Count < 3)
            _answers.Hosts.Add(new());
    }

    private async Task CreateAsync()
    {
        _busy = true;
        var document = Document;
        if (!IsDuplicate)
        {
            var problems = (await Portal.PlanCreation(document)).Value?.Problems ?? [];
            _planned = (document, [.. problems.Where(problem => problem.Code == TopologyPlan.DuplicateCluster)]);
            if (_planned.Duplicates.Count > 0)
            {
                _busy = false;
                return;
            }
        }

        var answer = await Portal.Create(document, Sentence.Text($"a new cluster"));
        (_busy, _error) = (false, answer.Error);
        if (answer.Value is { } made)
            Navigation.NavigateTo(Place.To(made.Name, "map"));
    }
}
