using ClusterPortal.Client.Model.Recipes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Tests;

internal static class SampleAnswers
{
    public static RecipeAnswers Answered(Recipe recipe, ForwardingMethod forwarding = ForwardingMethod.Gate, bool servers = true)
    {
        var answers = new RecipeAnswers { Name = "test", Forwarding = forwarding, SecondPath = SecondPath.Network };
        foreach (var (i, machine) in answers.Machines.Where(machine => servers || !machine.IsServer).Index())
        {
            machine.Name = $"n{i}";
            machine.Address = $"192.0.2.1{i + 1}";
            machine.SecondAddress = $"10.0.0.1{i}";
            machine.Bmc = $"203.0.113.1{i}";
        }

        foreach (var question in recipe.Fields(answers).Where(f => f.Default.Length == 0))
            answers.Set(question, question.Example.Length > 0 ? question.Example : "word");
        return answers;
    }
}
