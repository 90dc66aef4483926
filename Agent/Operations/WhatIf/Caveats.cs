using System.Text.Json;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>The ways in which a change may interrupt service that its prediction cannot show.</summary>
internal sealed class Caveats(ClusterView view, TopologyDelta delta, DraftReview review)
{
    public IReadOnlyList<string> All(ChangeOutcome outcome, IReadOnlyList<Impact> impacts)
    {
        var running = from before in delta.Before.Groups
                      where delta.Groups.Contains(before.Name)
                      from after in delta.After.Groups.Where(g => g.Name == before.Name)
                      let owner = view.OwnerOf(before.Name)
                      where owner is not null && !after.Disabled
                      select (before, after, owner);
        IEnumerable<Sentence?> caveats =
        [
            outcome.IsWhole ? null : (Sentence)$"The prediction ended early, so later interruptions are not listed.",
            review.Problems.Any(problem => problem.Code == DraftFinding.RouteShadowed)
                ? (Sentence)$"A new network replaces part of a route. Clients behind that route would get no replies from any VIP." : null,
            review.AllHavePinged ? null : OfPingQuorum(),
            .. running.SelectMany(g => new[] { OfConditions(g.before, g.after), OfOlderAgent(g.before, g.after, g.owner) }),
            .. outcome.Answer.Groups.Select(group => OfUnfinishedMove(group, outcome)),
            .. OfNewDependents(outcome),
            .. OfUnmanagedDependents(),
            .. delta.CloneChanges().Where(name => view.OwnerOf(name) is not null && impacts.All(impact => impact.Group != name))
                .Select(name => (Sentence)$"{name} may restart, because nodes disagree for a moment on whether it is a clone."),
            .. OfFormerDependents([with(StringComparer.Ordinal), .. impacts.Select(impact => impact.Group).OfType<string>()]),
            .. delta.After.Groups.Select(group => OfCloud(group, impacts)),
        ];
        return [.. caveats.OfType<Sentence>().Take(ProblemLimits.Most).Select(Sentence.Text)];
    }

    /// <summary>A prediction assumes that a new target answers.</summary>
    private Sentence? OfPingQuorum()
    {
        if (delta.After.Quorum is not { Policy: QuorumPolicy.Ping, PingGroup: { } name } || view.Groups.All(g => g.Owners.Count == 0))
            return null;
        return Targets(delta.Before).SequenceEqual(Targets(delta.After), StringComparer.Ordinal) ? null
            : (Sentence)($"Not every node has pinged the new targets of {name} yet. "
                + $"If they do not answer, quorum is lost and every group stops.");

        IEnumerable<string> Targets(ClusterTopology topology) => topology.PingGroups.Where(g => g.Name == name).SelectMany(g => g.Addresses);
    }

    /// <summary>Nothing starts an unmanaged group, or a group on a node in maintenance.</summary>
    private Sentence? OfUnfinishedMove(PredictedGroup group, ChangeOutcome outcome)
    {
        return IsUnderWay(group.Group, outcome) && group.After is not null && IsLeftAlone(delta.After) && !IsLeftAlone(delta.Before)
            ? (Sentence)$"{group.Group} is still moving or restarting, and may stay stopped if this change comes first. Wait until it runs."
            : null;

        bool IsLeftAlone(ClusterTopology topology) => topology.Groups.Any(g => g.Name == group.Group && g.Unmanaged == true)
            || topology.Nodes.Any(node => node.Name == group.After && node.Maintenance);
    }

    private bool IsUnderWay(string group, ChangeOutcome outcome) => outcome.UnderWay.Contains(group, StringComparer.Ordinal)
        || view.Group(group)?.Reports.Any(r => r.Report.State == GroupState.Stopping) == true;

    /// <summary>The prediction lets earlier requests finish first, but a new constraint applies at once.</summary>
    private IEnumerable<Sentence> OfNewDependents(ChangeOutcome outcome)
    {
        var moving = delta.After.Groups.Select(g => g.Name).Where(name => IsUnderWay(name, outcome)).ToList();
        return from dependent in delta.After.Groups.Where(g => g.Constraints.Count > 0).Select(g => g.Name)
               where view.OwnerOf(dependent) is not null
               let needed = moving.Find(name =>
                   Planner.Follows(delta.After, dependent, name) && !Planner.Follows(delta.Before, dependent, name))
               where needed is not null
               select (Sentence)$"{dependent} may restart, because it is tied to {needed} while that still moves. Wait until it runs.";
    }

    /// <summary>A node stops the groups above a failed one, managed or not.</summary>
    private IEnumerable<Sentence> OfUnmanagedDependents() =>
        from dependent in delta.After.Groups
        where dependent is { Unmanaged: true, Constraints.Count: > 0 } && view.OwnerOf(dependent.Name) is not null
        let needed = delta.After.Groups.FirstOrDefault(g => g.Unmanaged != true && delta.Groups.Contains(g.Name)
            && g.Resources.Any(r => !r.EndsWithLease && delta.Resources.Contains(r))
            && Planner.Follows(delta.After, dependent.Name, g.Name))
        where needed is not null
        select (Sentence)$"{dependent.Name} would stay stopped if {needed.Name} failed after this change, because it is unmanaged.";

    /// <summary>An operator may accept a stop in the belief that a rollback ends it.</summary>
    public IEnumerable<string> OfRollback(ChangeOutcome rollback, IEnumerable<string?> stopped) =>
        rollback.Answer.Groups.Where(group => group.After is null && stopped.Contains(group.Group, StringComparer.Ordinal))
            .Select(group => Sentence.Text($"{group.Group} would stay stopped after a rollback, because it could not start now."))
            .Concat(rollback.Fenced.Where(node => !KnownOff.HasShutDown(view, node))
                .Select(node => Sentence.Text($"{node} would be fenced in a rollback, before the stopped groups start again.")));

    private static Sentence? OfCloud(Group group, IReadOnlyList<Impact> impacts) =>
        group.Resources.OfType<IpResource>().Any(group.IsInCloud) && impacts.Any(i => i.Group == group.Name && i.To is not null)
            ? (Sentence)$"The downtime of {group.Name} does not include the time that the cloud takes to redirect its traffic."
            : null;

    private Sentence? OfConditions(Group before, Group after)
    {
        var known = GroupConditions.Of(before).Select(Text).ToHashSet(StringComparer.Ordinal);
        var untried = string.Join(", ", GroupConditions.Of(after).Where(c => !known.Contains(Text(c)) && !IsTried(c)).Select(c => c.Name));
        return untried.Length == 0 ? null
            : (Sentence)$"These conditions of {after.Name} have not run yet: {untried}. If one fails, the group may move or stop.";

        // One that starts as failing takes the group away until it has risen, whatever its trial says.
        bool IsTried(NodeCondition condition) => !condition.InitFail && view.Reports.Select(report => report.Node)
            .Where(node => delta.After.Nodes.Any(n => n.Name == node) && Planner.IsCandidate(delta.After, after, node)
                && (condition.Nodes.Count == 0 || condition.Nodes.Contains(node, StringComparer.Ordinal)))
            .All(node => review.Tried.Any(one => (one.Node, one.Result.Group, one.Result.Name) == (node, after.Name, condition.Name)));
    }

    /// <summary>An owner stops an altered group at once, while the coordinator may still go by the old constraints.</summary>
    private IEnumerable<Sentence> OfFormerDependents(HashSet<string> interrupted)
    {
        var altered = interrupted.Where(delta.Groups.Contains).Order(StringComparer.Ordinal).ToList();
        return from dependent in delta.Before.Groups.Where(g => g.Constraints.Count > 0).Select(g => g.Name)
               where !interrupted.Contains(dependent) && view.OwnerOf(dependent) is not null
               let needed = altered.Find(name =>
                   Planner.Follows(delta.Before, dependent, name) && !Planner.Follows(delta.After, dependent, name))
               where needed is not null
               select (Sentence)($"{dependent} may restart, because this change both interrupts {needed} and ends the dependency on it. "
                   + $"To avoid that, remove the constraint in an earlier change.");
    }

    /// <summary>The prediction runs the code of this release.</summary>
    private Sentence? OfOlderAgent(Group before, Group after, string owner)
    {
        var version = view.ReportOf(owner)?.AgentVersion.Split('.');
        var isManaged = after.Unmanaged != true && !delta.After.Nodes.Any(node => node.Name == owner && node.Maintenance);
        if (version is ["0", "7", ..] && isManaged && Planner.EditsVipsInPlace(before, after))
            return $"{owner} runs an agent older than 0.8.0, which restarts all of {after.Name} for this change. Upgrade it first.";
        return null;
    }

    private static string Text(NodeCondition condition) => JsonSerializer.Serialize(condition, ContractJson.Default.NodeCondition);
}
