using System.Text.Json;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>
/// Has the nodes check what a draft adds or alters: against their hosts, and against the metadata of their OCF and fence agents.
/// </summary>
internal sealed class AgentReview(INodeChannel channel)
{
    private const int MostAgents = 32;
    private const int MostProblems = 100;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(6);

    public async Task<DraftReview> ReviewAsync(Situation situation, ClusterTopology topology, CancellationToken cancellationToken)
    {
        var before = situation.Due;
        var needs = new DraftNeeds(before, topology, situation.HeldAddresses);
        var checking = Task.WhenAll(topology.Nodes.Select(node => (node.Name, Check: needs.Of(node.Name))).Where(n => n.Check is not null)
            .Select(node => AskAsync(node.Name, node.Check!, cancellationToken)));
        // The editor's document has its secrets hidden, so both sides are compared without them.
        var known = Uses(Secrets.Hide(before)).Select(u => u.Text).ToHashSet(StringComparer.Ordinal);
        var all = Uses(Secrets.Hide(topology)).ToList();
        var agents = all.Where(u => !known.Contains(u.Text)).GroupBy(u => u.Agent, StringComparer.Ordinal).ToList();
        var answers = await Task.WhenAll(agents.Take(MostAgents).Select(uses => AgentDescriptions.AskAsync(
            channel, uses.Key, before.Nodes.Select(n => n.Name).Where(node => uses.Any(u => u.RunsOn(node))), cancellationToken)));
        var described = agents.Zip(answers).SelectMany(pair => pair.First.Select(use => (Use: use, Answers: pair.Second))).ToList();
        var hosts = new DraftFindings(topology, await checking);
        var withoutAgent = hosts.WithoutAgent();
        // A node that has not finished its check of the draft may still have said that it lacks an OCF agent.
        List<(Use Use, string Node)> absent = [.. described
            .SelectMany(one => one.Answers.Where(a => !a.Description.Installed && one.Use.RunsOn(a.Node)).Select(a => (one.Use, a.Node)))
            .Union(all.SelectMany(use => withoutAgent[use.Pointer].Select(node => (use, node))))];
        List<ValidationProblem> problems =
        [
            .. absent.GroupBy(one => one.Use, one => one.Node).Select(nodes => ValidationProblem.Of(nodes.Key.Pointer,
                DraftFinding.AgentMissing, $"{nodes.Key.Agent} is not installed on {string.Join(", ", nodes)}.", "warning")),
            .. hosts.Warnings(),
            .. described.SelectMany(one =>
                one.Answers.Select(a => a.Description.Metadata).OfType<AgentMetadata>().Take(1).SelectMany(one.Use.Check)),
        ];
        List<string> notes = [.. hosts.Notes()];
        var skipped = string.Join(", ", agents.Where((_, i) => i >= answers.Length || answers[i].All(a => a.Description.Metadata is null))
            .Select(uses => uses.Key).Take(MostAgents));
        if (skipped.Length > 0)
            notes.Add(Sentence.Text($"Parameters were not checked, because no connected node supplied the metadata of {skipped}."));
        if (problems.Count > MostProblems)
            notes.Add(Sentence.Text($"The nodes found {problems.Count - MostProblems} more problems than are listed."));
        return hosts.Review() with
        {
            Problems = [.. problems.Take(MostProblems)],
            Notes = notes,
            Lacking = [.. hosts.Lacking()
                .Union(absent.Where(one => one.Use.Resource is not null).Select(one => (one.Node, one.Use.Resource!)))],
        };
    }

    private async Task<NodeReply> AskAsync(string node, DraftCheck check, CancellationToken cancellationToken)
    {
        var command = new AgentCommand(Guid.Empty, DraftCheck.Verb) { Draft = check };
        var result = await channel.AskAsync(node, command, Patience, cancellationToken);
        return new NodeReply(node, check, result?.Draft?.Findings ?? [], result switch
        {
            { Draft.Complete: true } => null,
            { Draft: not null } => NodeTrouble.Incomplete,
            _ when !channel.Reaches(node) => NodeTrouble.Away,
            null => NodeTrouble.TimedOut,
            _ => NodeTrouble.Refused,
        })
        { Pinged = result?.Draft?.Pinged == true, Conditions = result?.Draft?.Conditions ?? [] };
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
                        metadata => MetadataRules.Check(ocf, metadata, at), resource.Name);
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
        string Agent, string Pointer, string Text, Func<string, bool> RunsOn, Func<AgentMetadata, IEnumerable<ValidationProblem>> Check,
        string? Resource = null);
}
