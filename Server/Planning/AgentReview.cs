using System.Text.Json;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Planning;

/// <summary>Checks the OCF resources and fence devices that a change adds or alters against the agents that the nodes have.</summary>
public sealed class AgentReview(AgentCatalog catalog)
{
    private const int MostAgents = 32;
    private const int MostProblems = 100;

    /// <summary>Warnings, and a note if some agents could not be checked.</summary>
    public async Task<(IReadOnlyList<ValidationProblem> Problems, IReadOnlyList<string> Notes)> ReviewAsync(
        LiveCluster cluster, ClusterTopology topology, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(topology);
        // The editor's document has its secrets hidden, so both sides are compared without them.
        var known = Uses(Secrets.Hide(cluster.Head.Topology)).Select(u => u.Text).ToHashSet(StringComparer.Ordinal);
        var agents = Uses(Secrets.Hide(topology)).Where(u => !known.Contains(u.Text))
            .GroupBy(u => u.Agent, StringComparer.Ordinal).ToList();
        var answers = await Task.WhenAll(agents.Take(MostAgents).Select(uses =>
            catalog.AskAsync(cluster, uses.Key, node => uses.Any(u => u.RunsOn(node)), cancellationToken)));
        var problems = agents.Zip(answers).SelectMany(pair => pair.First.SelectMany(use => Problems(use, pair.Second)));
        var skipped = string.Join(", ", agents.Where((_, i) => i >= answers.Length || answers[i].All(a => a.Description.Metadata is null))
            .Select(uses => uses.Key).Take(MostAgents));
        return ([.. problems.Take(MostProblems)], skipped.Length == 0
            ? []
            : [Sentence.Text($"Parameters were not checked, because no connected node supplied the metadata of {skipped}.")]);
    }

    private static IEnumerable<ValidationProblem> Problems(Use use, IReadOnlyList<(string Node, AgentDescription Description)> answers)
    {
        var lacking = string.Join(", ", answers.Where(a => !a.Description.Installed && use.RunsOn(a.Node)).Select(a => a.Node));
        if (lacking.Length > 0)
            yield return ValidationProblem.Of(use.Pointer, "agent-missing", $"{use.Agent} is not installed on {lacking}.", "warning");
        foreach (var problem in answers.Select(a => a.Description.Metadata).OfType<AgentMetadata>().Take(1).SelectMany(use.Check))
            yield return problem;
    }

    private static IEnumerable<Use> Uses(ClusterTopology topology)
    {
        foreach (var (i, group) in topology.Groups.Index())
        {
            foreach (var (j, resource) in group.Resources.Index())
            {
                var at = $"/groups/{i}/resources/{j}";
                if (resource is OcfResource ocf)
                    yield return new(MetadataRules.AgentName(ocf.Provider, ocf.Type), at + "/type",
                        JsonSerializer.Serialize(resource, ContractJson.Default.Resource),
                        node => topology.Nodes.Any(n => n.Name == node) && Planner.IsCandidate(topology, group, node),
                        metadata => MetadataRules.Check(ocf, metadata, at));
            }
        }

        foreach (var (i, device) in topology.FenceDevices.Index())
        {
            yield return new(device.Agent, $"/fenceDevices/{i}/agent", JsonSerializer.Serialize(device, ContractJson.Default.FenceDevice),
                node => device.Unfence == true || device.Nodes.Any(n => n != node),
                metadata => MetadataRules.Check(device, metadata, $"/fenceDevices/{i}"));
        }
    }

    private sealed record Use(
        string Agent, string Pointer, string Text, Func<string, bool> RunsOn, Func<AgentMetadata, IEnumerable<ValidationProblem>> Check);
}
