using ClusterPortal.Client.Layout;
using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.Recipes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;

namespace ClusterPortal.Client.Pages;

/// <summary>Creates a cluster from a recipe, and explains the settings that the recipe chooses.</summary>
public sealed partial class New
{
    private static readonly double WorstSeconds = Math.Round(FailoverBudget.Of(new Timing()).WorstMs / 100) / 10;

    private readonly RecipeAnswers _answers = new();
    private Recipe _recipe = Recipe.All[0];
    private PortalError? _error;
    private bool _isChosen;
    private bool _busy;
    private (string Document, IReadOnlyList<ValidationProblem> Duplicates) _planned = ("", []);

    [Inject]
    private IPortal Portal { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Inject]
    private IJSRuntime Script { get; set; } = null!;

    private string Document => CanonicalJson.WriteIndented(_recipe.Build(_answers));

    private bool IsDuplicate => _planned.Duplicates.Count > 0 && _planned.Document == Document;

    /// <summary>The chosen card stays, so that it keeps the keyboard's focus and leads back to the others.</summary>
    private IReadOnlyList<Recipe> ShownRecipes => _isChosen ? [_recipe] : Recipe.All;

    private string CreateLabel => _answers.Name switch
    {
        "" => L.Say("New_Create"),
        var name => L.Say(IsDuplicate ? "New_Anyway" : "Import_Create", ("name", name)),
    };

    private IEnumerable<RecipeField> Questions(RecipeSection section) =>
        _recipe.Fields(_answers).Where(question => question.Section == section);

    private async Task ToggleAsync(Recipe recipe)
    {
        _isChosen = !_isChosen;
        _recipe = recipe;
        _error = null;
        if (!recipe.ForwardingMethods.Contains(_answers.Forwarding))
            _answers.Forwarding = recipe.ForwardingMethods[0];
        while (recipe.Rows(_answers).Take(3).Count() < 3)
            _answers.Machines.Add(new(MachineRole.Host));
        await Script.InvokeVoidAsync("clusterPortal.reveal", "recipes"); // on a phone, the card may have been far down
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
        _busy = false;
        _error = answer.Error;
        if (answer.Value is { } made)
            Navigation.NavigateTo(Place.To(made.Name, "map"));
    }
}
