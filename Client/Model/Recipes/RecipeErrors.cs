using System.IO.Enumeration;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>Traces the errors of a recipe's topology back to the answers that caused them.</summary>
public sealed class RecipeErrors(Recipe recipe, RecipeAnswers answers, FormProblems errors)
{
    public IReadOnlyList<ValidationProblem> Of(RecipeField question) =>
        [.. errors.Under("").Where(error => QuestionOf(ChangePlace.Named(error.Pointer, errors.Root)) == question)];

    public IReadOnlyList<ValidationProblem> OfName(RecipeMachine machine) =>
        errors.Under((recipe.RunsAgent(machine, answers) ? Node(machine) : Server(machine)) + "/name");

    public IReadOnlyList<ValidationProblem> OfAddress(RecipeMachine machine)
    {
        var server = Server(machine);
        return [.. errors.Under(Node(machine) + "/addresses/0"), .. errors.At(server), .. errors.At(server + "/address")];
    }

    public IReadOnlyList<ValidationProblem> OfSecondAddress(RecipeMachine machine) =>
        [.. errors.At(Node(machine) + "/addresses"), .. errors.Under(Node(machine) + "/addresses/1")];

    private string Server(RecipeMachine machine) => $"/virtualServices/0/realServers/{recipe.Servers(answers).ToList().IndexOf(machine)}";

    private string Node(RecipeMachine machine) => $"/nodes/{recipe.Agents(answers).IndexOf(machine)}";

    /// <summary>The VIP's question comes first and covers its whole resource, so a later question takes precedence.</summary>
    private RecipeField? QuestionOf(string place) =>
        recipe.Fields(answers).LastOrDefault(question => FileSystemName.MatchesSimpleExpression(question.Fills, place));
}
