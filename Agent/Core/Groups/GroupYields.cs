using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>Yields the groups with <c>moveWhenNotServed</c> that clients get no answer from, and keeps that across restarts.</summary>
internal sealed class GroupYields(StepContext step, ClusterConfig cluster, LocalGroups groups)
{
    /// <summary>Observers need a deadtime and this long to judge a new owner.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    private uint _boot;

    public IReadOnlyList<ServedYield> Stored { get; private set; } = [];

    public IEnumerable<ConditionReport> Marks =>
        Stored.Where(one => MayRun(one.Group)).Select(one => one.Mark).OfType<ConditionReport>();

    /// <summary>A reboot keeps the marks and ends the back-offs, because their clock is gone.</summary>
    public void Restore(NodeStart start)
    {
        _boot = start.Boot;
        Stored = start.Persisted?.Yields ?? [];
        foreach (var kept in start.Handover?.Yields ?? Stored)
        {
            var current = kept.Boot == _boot ? kept : kept with { Boot = _boot, BackOffEnds = Instant.Past, Doublings = 0 };
            groups.Find(kept.Group)?.Failures.Yield = current;
        }
    }

    public void Take(ServedFacts facts)
    {
        if (groups.Find(facts.Group) is not { } group)
            return;
        var isOwner = group.State == GroupState.Started;
        if (isOwner && step.Now < group.StartedSince + cluster.Deadtime + Grace)
            return;
        // The observers of an overloaded service wait in its queue too. See OverloadRule.
        if (isOwner && facts.Failure is not null && group.Conditions.State == EligibilityState.Pending)
            return;
        var before = group.Failures.Yield ?? new(group.Name, _boot, Instant.Past);
        var after = isOwner ? before.AsOwner(facts, step.Now) : before.AsStandby(facts, step.Now);
        if (after == before)
            return;
        group.Failures.Yield = after;
        step.Changed = true;
        if (before.Mark is null && after.Mark is { } mark)
        {
            step.Emit(EventKind.ConditionFailed, EventSeverity.Warning,
                ("group", group.Name), ("condition", mark.Name), ("detail", mark.Detail));
        }
    }

    /// <summary>True if <see cref="Stored"/> has changed.</summary>
    public bool Update()
    {
        List<ServedYield>? yields = null;
        foreach (var group in groups.All)
        {
            group.StartedSince = group.State == GroupState.Started ? Instant.Min(group.StartedSince, step.Now) : Instant.Never;
            if (group.Declared is not { MoveWhenNotServed: true, OnEveryMember: false })
                group.Failures.Yield = null;
            if (group.Failures.Yield is { } kept)
                (yields ??= []).Add(kept);
        }

        if (yields?.SequenceEqual(Stored) ?? Stored.Count == 0)
            return false;
        Stored = yields ?? [];
        return true;
    }

    private bool MayRun(string name) =>
        cluster.Group(name) is { Disabled: false } group && Candidacy.IsCandidate(cluster.Topology, group, cluster.Name(cluster.Self));
}
