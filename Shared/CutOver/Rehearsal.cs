using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Keepalived;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.CutOver;

/// <summary>Which nodes could run each group, by one run of its conditions on every node.</summary>
/// <param name="results">By node. A node that could not be asked is missing.</param>
internal sealed class Rehearsal(ClusterTopology topology, Dictionary<string, CutOverAnswer> results)
{
    private bool IsComplete => results.Count == topology.Nodes.Count;

    private IEnumerable<Group> Groups => topology.Groups.Where(g => g is { OnEveryMember: false, Disabled: false, Unmanaged: not true });

    public static async Task<Rehearsal> RunAsync(ClusterTopology topology, CutOverNodes nodes, IEnumerable<string> asked)
    {
        var answers = await Task.WhenAll(asked.Select(node => nodes.TryAsync(CutOverStep.Rehearse, node)));
        return new(topology, answers.Where(one => one.Answer?.Conditions is not null)
            .ToDictionary(one => one.Node, one => one.Answer!, StringComparer.Ordinal));
    }

    public IEnumerable<Sentence> Notes() => topology.Nodes.Where(node => !results.ContainsKey(node.Name)).Select(node => (Sentence)
        $"The conditions were not tried on {node.Name}. That needs its agent's answer, and this node's settings in the topology.");

    /// <summary>What would certainly stop a group that runs now.</summary>
    public IEnumerable<Sentence> Obstacles(Dictionary<string, CutOverAnswer> found)
    {
        foreach (var group in Groups.Where(group => GroupOwners.Of(group.Name, found).Count > 0))
        {
            foreach (var condition in (group.Conditions ?? []).Where(c => c is { Weight: 0, Reverse: false, Nodes: [] }))
            {
                if (KeepalivedDependence.IsCertain(condition))
                    yield return NeedsKeepalived(group, condition);
            }

            var candidates = Candidates(group);
            // A check that keepalived is absent fails only until it is.
            var lasting = (group.Conditions ?? []).Where(c => !KeepalivedDependence.IsLikely(c)).Select(c => c.Name).ToList();
            if (IsComplete && candidates.Count > 0
                && candidates.TrueForAll(node => Bars(node, group).Any(bar => IsDeclared(bar) && lasting.Contains(bar.Name))))
                yield return $"No node could run the group {group.Name}. {Reasons(candidates, group)}";
        }
    }

    public IEnumerable<Sentence> Objections(Dictionary<string, CutOverAnswer> found)
    {
        foreach (var risk in results.SelectMany(one => one.Value.Files.SelectMany(script => Risks(one.Key, script))))
            yield return risk;
        foreach (var group in Groups)
        {
            foreach (var script in (group.Conditions ?? []).OfType<ScriptCondition>())
            {
                if (KeepalivedLostFailover.StopsKeepalived(string.Join(' ', script.Command)))
                    yield return StopsKeepalived(group.Name, script.Name);
            }

            foreach (var condition in (group.Conditions ?? []).Where(KeepalivedDependence.IsLikely))
                yield return NeedsKeepalived(group, condition);
            var owners = GroupOwners.Of(group.Name, found);
            if (owners is [] && VrrpRoles.AreNeededFor(group))
            {
                yield return $"The owner of the group {group.Name} is unknown: it has no VIP, and no keepalived reports a master of "
                    + $"that name. It would start on the node with the highest score, so give that to the present master.";
            }

            if (owners.Exists(owner => Bars(owner, group).Any()))
                yield return $"The group {group.Name} would leave its owner. {Reasons(owners, group)}";
            var standbys = Candidates(group).FindAll(node => !owners.Contains(node));
            if (IsComplete && results.Count > 1 && standbys.TrueForAll(node => Bars(node, group).Any(bar => !IsForLeader(group, bar))))
                yield return $"No standby could run the group {group.Name}. {Reasons(standbys, group)}";
        }
    }

    /// <summary>The conditions that passed beside the predecessor, and rule a node out now.</summary>
    public IEnumerable<Sentence> LostSince(Rehearsal? before) =>
        from g in Groups
        from node in Candidates(g)
        from bar in Bars(node, g).Where(IsDeclared)
        where before?.Of(node, g).Any(was => was.Name == bar.Name && was.State == ConditionState.Passing) == true
        select (Sentence)$"The condition {bar.Name} of {g.Name} fails on {node} without the previous software: {Detail(bar)}.";

    private static IEnumerable<Sentence> Risks(string node, ImportFile script)
    {
        var lines = InputText.Lines(InputText.Read(script.Content));
        if (lines.Any(KeepalivedLostFailover.StopsKeepalived))
            yield return StopsKeepalived(node, script.Name);
        else if (lines.Any(KeepalivedDependence.LooksForIt))
            yield return $"{node}: The script {script.Name} looks for keepalived, which the take-over ends. Remove that test.";
    }

    private static Sentence StopsKeepalived(string place, string script) =>
        $"{place}: The script {script} stops or restarts keepalived, which will no longer move the VIPs. "
        + $"Let it exit with 1 instead, and give its condition no weight.";

    private static Sentence NeedsKeepalived(Group group, NodeCondition condition) =>
        $"The condition {condition.Name} of {group.Name} looks for keepalived, which the take-over ends. Remove it from the topology.";

    private static Sentence Detail(ConditionReport report) => Sentence.Reported(report.Detail);

    private static bool IsDeclared(ConditionReport report) => report.Kind != ConditionReport.HostKind;

    private static bool IsForLeader(Group group, ConditionReport report) =>
        group.Conditions?.Any(condition => condition.Name == report.Name && condition.Leader == true) == true;

    private List<string> Candidates(Group group) => [.. results.Keys.Where(node => results[node].Conditions!.ContainsKey(group.Name))];

    private IReadOnlyList<ConditionReport> Of(string node, Group group) =>
        results.GetValueOrDefault(node)?.Conditions!.GetValueOrDefault(group.Name) ?? [];

    private IEnumerable<ConditionReport> Bars(string node, Group group) => Of(node, group).Where(report => report.RulesOut);

    private Sentence Reasons(List<string> nodes, Group group) => nodes is [] ? $"The topology allows it on no other node."
        : Sentence.Join(nodes.SelectMany(node =>
            Bars(node, group).Select(bar => (Sentence)$"On {node}, {bar.Name} fails: {Detail(bar)}.")));
}
