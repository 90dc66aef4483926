using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Views;

/// <summary>The plan of a change or an action, as a command line has it.</summary>
internal sealed record ShownPlan(JsonNode Json, TopologyPlan Plan)
{
    /// <value>The lines of a reason to ask other than impacts, such as changes by others that would be undone.</value>
    public IReadOnlyList<string> Objections { get; init; } = [];

    /// <value>The <see cref="Objections"/> list later changes that the file would erase, which needs the same consent as a stop.</value>
    public bool ErasesChanges { get; init; }

    /// <value>What the command itself asks to stop, if anything.</value>
    public NamedStop? NamedStop { get; init; }

    /// <value>On a node, an impact begins with its group, and a difference with a word.</value>
    public bool IsOnNode { get; private init; }

    public static ShownPlan Of(JsonNode json) => new(json, json.Deserialize(ContractJson.Default.TopologyPlan)!);

    public static ShownPlan OnNode(TopologyPlan plan) =>
        new(JsonSerializer.SerializeToNode(plan, ContractJson.Default.TopologyPlan)!, plan) { IsOnNode = true };

    /// <summary>Turns the reasons why an action would have no effect into objections.</summary>
    public ShownPlan WithObstacles()
    {
        var obstacles = Plan.Problems.ToLookup(problem => problem.Code == OperationRequest.Obstructed);
        return this with
        {
            Plan = Plan with { Problems = [.. obstacles[false]] },
            Objections = [.. obstacles[true].Select(problem => problem.Message)],
        };
    }
}
