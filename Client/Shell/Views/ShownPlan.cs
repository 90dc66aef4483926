using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Files;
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

    /// <value>The document that the problems point into, if there is one.</value>
    public TopologyFile? File { get; init; }

    /// <value>Further lines for standard error, which only this back end can know.</value>
    public IReadOnlyList<string> Remarks { get; init; } = [];

    public bool IsUnknown { get; private init; }

    /// <value>For an action that has no plan, and after a prediction that has failed.</value>
    public static ShownPlan Unknown => Of(new TopologyPlan([], [])) with { IsUnknown = true };

    public static ShownPlan Of(JsonNode json) => new(json, json.Deserialize(ContractJson.Default.TopologyPlan)!);

    public static ShownPlan Of(TopologyPlan plan) => new(JsonSerializer.SerializeToNode(plan, ContractJson.Default.TopologyPlan)!, plan);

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
