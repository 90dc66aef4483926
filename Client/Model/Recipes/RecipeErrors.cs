using System.IO.Enumeration;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>Traces the errors of a recipe's topology back to the answers that caused them.</summary>
public sealed class RecipeErrors(Recipe recipe, RecipeAnswers answers, FormProblems errors)
{
    public IReadOnlyList<ValidationProblem> Of(RecipeField question) =>
        [.. errors.Under("").Where(e => FileSystemName.MatchesSimpleExpression(question.Fills, ChangePlace.Named(e.Pointer, errors.Root)))];

    public IReadOnlyList<ValidationProblem> OfName(RecipeMachine machine) => errors.Under(Node(machine) + "/name");

    public IReadOnlyList<ValidationProblem> OfAddress(RecipeMachine machine)
    {
        var server = $"/virtualServices/0/realServers/{recipe.Servers(answers).ToList().IndexOf(machine)}";
        return [.. errors.Under(Node(machine) + "/addresses/0"), .. errors.At(server), .. errors.At(server + "/address")];
    }

    public IReadOnlyList<ValidationProblem> OfSecondAddress(RecipeMachine machine) =>
        [.. errors.At(Node(machine) + "/addresses"), .. errors.Under(Node(machine) + "/addresses/1")];

    private string Node(RecipeMachine machine) => $"/nodes/{recipe.Machines(answers).ToList().IndexOf(machine)}";
}
