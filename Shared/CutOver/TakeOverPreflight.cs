using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.CutOver;

/// <summary>
/// Asks every node what it runs, what its files say and what it could run. An obstacle always refuses the take-over. An objection
/// does so only on strict terms, because the administrator may mean it.
/// </summary>
internal sealed class TakeOverPreflight(ClusterTopology topology, long revision, CutOverNodes nodes, TakeOverTerms terms)
{
    private readonly List<string> _all = [.. topology.Nodes.Select(n => n.Name)];
    private long _revision = revision;
    private Rehearsal? _beside;
    private bool _warned;

    /// <value>With what has been carried over.</value>
    public ClusterTopology Topology { get; private set; } = topology;

    public async Task<Dictionary<string, CutOverAnswer>> RunAsync(bool isDryRun)
    {
        _warned = false;
        var found = await nodes.RunAsync(CutOverStep.Inspect, _all);
        nodes.Found?.Invoke(Findings(found));
        CutOverException.ThrowIfAny(Obstacles(found));
        var review = await ReviewAsync(found);
        if (!isDryRun && review.Merged is { } merged && await TryCommitAsync(merged))
        {
            await nodes.WaitAsync(_all, nodes.LongestAbsence, Lagging);
            // An answer may name a revision that arrived after the node had looked at its host.
            found = await nodes.RunAsync(CutOverStep.Inspect, _all);
            CutOverException.ThrowIfAny(Obstacles(found));
        }

        _beside = await Rehearsal.RunAsync(Topology, nodes, _all.Where(node => !isDryRun || !review.Changes(node)));
        nodes.Found?.Invoke(_beside.Notes());
        CutOverException.ThrowIfAny(_beside.Obstacles(found));
        Object([.. _beside.Objections(found)]);
        if (_warned && !isDryRun)
            await terms.Warned();
        return found;
    }

    /// <summary>Once the predecessor is gone. An agent that joins would notice a failure only after the condition's fall.</summary>
    public async Task RehearseAgainAsync(Dictionary<string, CutOverAnswer> before)
    {
        if (!Topology.Groups.Any(group => group.Conditions is [_, ..]))
            return;
        var alone = await Rehearsal.RunAsync(Topology, nodes, _all);
        CutOverException.ThrowIfAny(alone.LostSince(_beside));
        CutOverException.ThrowIfAny(alone.Obstacles(before));
    }

    public IEnumerable<Sentence> Obstacles(Dictionary<string, CutOverAnswer> found)
    {
        if (found.Values.All(a => !a.Report!.Observing))
            yield return $"No node is observing, so there is nothing to take over.";
        var own = found.SelectMany(a => a.Value.Report!.Obstacles.Select(obstacle => (Sentence)$"{a.Key}: {obstacle}"));
        foreach (var problem in Lagging(found).Concat(own).Concat(GroupOwners.Problems(Topology, found, found)))
            yield return problem;
    }

    private IEnumerable<Sentence> Lagging(Dictionary<string, CutOverAnswer> found) => found.Where(a => a.Value.Revision != _revision)
        .Select(a => a.Value.Revision > _revision
            ? (Sentence)$"The topology was changed meanwhile: {a.Key} has revision {a.Value.Revision}. Run the take-over again."
            : $"{a.Key} has not applied revision {_revision} yet. Try again when it does.");

    private async Task<FileReview> ReviewAsync(Dictionary<string, CutOverAnswer> found)
    {
        var answers = await Task.WhenAll(found.Where(a => a.Value.Report!.Predecessors.Count > 0)
            .Select(a => nodes.TryAsync(CutOverStep.Collect, a.Key)));
        var files = answers.Where(one => one.Answer?.Files is [_, ..]).Select(one => new NodeFiles(Topology, one.Node, one.Answer!.Files))
            .ToList();
        // A new revision interrupts nothing only while no agent runs a group.
        var mayCarry = terms.Commit is not null && GroupOwners.Nodes(found).TrueForAll(node => found[node].Report!.Observing);
        var review = new FileReview(Topology, terms.Earlier, files, mayCarry);
        CutOverException.ThrowIfAny(review.Obstacles);
        nodes.Found?.Invoke(review.Notes);
        var ranked = Topology.Groups.SelectMany(group => group.Preferences).Where(own => own.Score > 0 && files.Count > 0);
        var unread = answers.Select(one => one.Node).Union(ranked.Select(own => own.Node), StringComparer.Ordinal)
            .Where(node => !files.Exists(own => own.Node == node)).Select(node => FileReview.Unread(node,
                Array.Find(answers, one => one.Node == node).Failure ?? $"No previous software with a configuration runs there."));
        Object([.. unread, .. review.Objections]);
        return review;
    }

    private async Task<bool> TryCommitAsync(ClusterTopology merged)
    {
        try
        {
            (_revision, Topology) = (await terms.Commit!(merged), merged);
            nodes.Found?.Invoke([$"Revision {_revision} has each node's own settings."]);
            return true;
        }
        catch (CutOverException e)
        {
            Object([$"The nodes' own settings could not be stored. {e.Reason}"]);
            return false;
        }
    }

    private void Object(List<Sentence> objections)
    {
        if (objections is [])
            return;
        if (terms.IsStrict)
            throw new CutOverException($"{Sentence.Join(objections)} Correct this, or accept it with --allow stop.");
        _warned = true;
        nodes.Found?.Invoke(objections.Select(objection => (Sentence)$"Take-over risk: {objection}"));
    }

    private IEnumerable<Sentence> Findings(Dictionary<string, CutOverAnswer> found)
    {
        foreach (var group in Topology.Groups.Where(g => !g.OnEveryMember && !g.Disabled))
        {
            yield return GroupOwners.Of(group.Name, found) is [var owner, ..]
                ? (Sentence)$"The group {group.Name} runs on {owner}."
                : $"The group {group.Name} was not found running, so the cluster will start it.";
        }

        foreach (var (node, answer) in found)
        {
            foreach (var difference in answer.Report!.Differences)
                yield return $"{node}: {difference}";
        }
    }
}
