using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>The plan in words for people.</summary>
internal sealed partial class Coordinator
{
    /// <summary>Since when a group needs a person, and for what, by group; told once that has lasted.</summary>
    private readonly Dictionary<string, (string For, Instant Since, bool Told)> _stuck = new(StringComparer.Ordinal);

    private void Report(PlacementInput picture, GroupPlan placement, Wait wait, MoveCause? cause)
    {
        var (group, target) = (placement.Group.Declared, placement.Target);
        if (_reports.TryGetValue(group.Name, out var last) && ReferenceEquals(last.Placement, placement) && last.Wait == wait
            && last.Report.Cause == cause?.Code())
        {
            Tell(group.Name, wait, last.Report.Remedies);
            return;
        }

        var remedies = Remedy(picture, placement, wait);
        Tell(group.Name, wait, remedies);
        _reports[group.Name] = (placement, wait, new PlacementReport
        {
            Group = group.Name,
            Target = target >= 0 ? picture.Nodes[target].Name : null,
            WaitingFor = wait.For,
            WaitingOn = wait.On,
            Cause = cause?.Code(),
            Remedies = remedies,
            Risk = Risk(placement),
            Candidates = [.. placement.Candidates.Select((c, i) => new CandidateReport(picture.Nodes[i].Name, c.Verdict, c.Score, c.Reason)
            {
                Condition = c.Reason is "condition" or "host" ? placement.Group.At(i).Eligibility.CauseIn(group) : null,
                Weight = placement.Group.At(i).Eligibility.Weight is not 0 and var weight ? weight : null,
            })],
        });
    }

    private static IReadOnlyList<RemedyReport> Remedy(PlacementInput picture, GroupPlan placement, Wait wait) => wait switch
    {
        { For: "no-candidate" } => Remedies.For(picture, placement),
        { For: "cleanup" } => [new RemedyReport("cleanup", wait.On, placement.Group.Declared.Name)],
        { For: "copy" } => [new RemedyReport("stop-copy", wait.On, placement.Group.Declared.Name)],
        { NeedsFencing: true } when picture.Nodes.All(n => n.Name != wait.On) => [new RemedyReport("confirm-fenced", wait.On)],
        { NeedsFencing: true } => [new RemedyReport("power-on", wait.On), new RemedyReport("confirm-fenced", wait.On)],
        _ => [],
    };

    /// <summary>Once, when a group has depended for deadtime on what a person does: while nodes come and go a plan may have holes.</summary>
    private void Tell(string group, Wait wait, IReadOnlyList<RemedyReport> remedies)
    {
        if (wait.For is null || remedies.Count == 0)
        {
            _stuck.Remove(group);
            return;
        }

        if (!_stuck.TryGetValue(group, out var stuck) || stuck.For != wait.For)
            stuck = (wait.For, node.Now, Told: false);
        if (!stuck.Told && stuck.Since + node.Deadtime <= node.Now)
        {
            stuck.Told = true;
            node.Emit(EventKind.GroupWaiting, EventSeverity.Error,
                ("group", group), ("reason", wait.For), ("remedies", string.Join(", ", remedies.Select(Words))));
        }

        _stuck[group] = stuck;
        if (!stuck.Told)
            NextDeadline = Instant.Min(NextDeadline, stuck.Since + node.Deadtime);
    }

    /// <summary>As an operator would type it.</summary>
    private static string Words(RemedyReport remedy) =>
        string.Join(' ', new[] { remedy.Action, remedy.Group, remedy.Node }.Where(word => word is not null));

    /// <summary>Without quorum nobody coordinates; the best node of the partition says what is missing.</summary>
    public IReadOnlyList<PlacementReport> Report(NodeSet partition)
    {
        if (node.Quorum.Quorate(partition) || node.First(partition) != node.Self)
            return Placements;
        var rule = node.Quorum.Deciding(partition);
        var missing = new List<RemedyReport> { new("votes", Count: rule.Needed - rule.Votes(partition)) };
        foreach (var other in node.Nodes - partition)
            missing.Add(new RemedyReport("power-on", node.Name(other)));
        return [.. node.Topology.Groups.Where(group => !group.Disabled).Select(group => new PlacementReport { Group = group.Name, WaitingFor = "quorum", Remedies = missing })];
    }
}
