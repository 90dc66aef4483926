using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Cli.Views;

/// <summary>What a change of the topology would do.</summary>
internal static class PlanView
{
    public static IEnumerable<string> Lines(TopologyPlan plan) =>
    [
        .. plan.Changes.Select(Change),
        .. plan.Moves.Select(move => $"Group {move.Group} moves from {move.From ?? "nowhere"} to {move.To ?? "nowhere"}"
            + $" ({Wording.Reason(move.Reason)}){(move.GapMs is { } gap ? $", with {gap:0} ms of downtime" : "")}."),
        .. plan.Hurt.Select(hurt => $"{hurt.Connections} connections of {hurt.Service} on {hurt.Node} break ({hurt.Why})."),
        .. plan.Nodes.SelectMany(node => node.Steps.Select(step => $"{node.Node}: {step.Command}")),
        .. (plan.Readiness?.Risks ?? []).Select(risk => $"Risk: {risk.Message} {risk.Remedy}"),
        .. plan.Notes.Select(note => "Note: " + note),
    ];

    private static string Change(TopologyChange change) => change.Change switch
    {
        "added" => $"+ {change.Pointer}: {change.After}",
        "removed" => $"- {change.Pointer}: {change.Before}",
        _ => $"~ {change.Pointer}: {change.Before} -> {change.After}",
    };
}
