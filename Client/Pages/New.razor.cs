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

    [Inject]
    private IPortal Portal { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    private static bool AboutBmc(RecipeField question) => question == RecipeField.BmcUser || question == RecipeField.BmcPassword;

    private async Task CreateAsync()
    {
        _busy = true;
        var answer = await Portal.Create(CanonicalJson.WriteIndented(_recipe.Build(_answers)), Sentence.Text($"a new cluster"));
        (_busy, _error) = (false, answer.Error);
        if (answer.Value is { } made)
            Navigation.NavigateTo(Place.To(made.Name, "map"));
    }
}
