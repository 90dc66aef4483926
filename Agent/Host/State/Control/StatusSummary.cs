using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.State.Control;

/// <summary>The cluster's verdict and problems, which every local user may read.</summary>
internal sealed record StatusSummary(bool Healthy, string Text, string Json, bool Provisional = false)
{
    /// <param name="view">Null: the node has no topology yet.</param>
    public static StatusSummary Of(string node, ClusterView? view) => new(
        StatusCheck.Passes(view?.Verdict),
        TextOf(new StatusText(view).Summary()),
        WithVerdict(new JsonObject { ["node"] = node }, view).ToJsonString() + "\n",
        view?.IsProvisional == true);

    public static string TextOf(IEnumerable<string> lines) => string.Concat(lines.Select(line => line + "\n"));

    public static ControlResponse Response(string text, ClusterView? view) =>
        new(Ok: true, text) { Healthy = StatusCheck.Passes(view?.Verdict), Provisional = view?.IsProvisional };

    public static JsonNode WithVerdict(JsonNode document, ClusterView? view)
    {
        if (view is not null)
        {
            document["verdict"] = JsonSerializer.SerializeToNode(view.Verdict, ContractJson.Default.Verdict);
            document["problems"] = JsonSerializer.SerializeToNode(
                [.. view.Problems.Take(ClusterView.MostProblems)], ContractJson.Default.IReadOnlyListClusterProblem);
        }

        return document;
    }
}
