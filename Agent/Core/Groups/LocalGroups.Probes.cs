using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// Looks for copies that nobody ordered. A candidate probes the groups that it does not run, at intervals and whenever a node raises the
/// group's probe round, and reports what it finds.
/// </summary>
internal sealed partial class LocalGroups
{
    /// <summary>While a copy is there, or may turn up after a failed start.</summary>
    private static readonly TimeSpan CloseInterval = TimeSpan.FromSeconds(2);

    /// <summary>How long a failed start explains a copy, and how long an adoption is reported.</summary>
    private static readonly TimeSpan Recently = TimeSpan.FromMinutes(5);

    /// <summary>Makes every candidate probe the group. Returns the round that their reports will carry.</summary>
    public uint AskForProbes(LocalGroup group)
    {
        Probe(group, HighestRound(group) + 1);
        return group.Probe.Round;
    }

    public void Probe()
    {
        foreach (var group in _all)
        {
            if (group.Probe.Resources.All.Count > 0)
                Probe(group, HighestRound(group));
            if (group.HeldRestart is not null)
                ReleaseRestart(group);
        }
    }

    public void Probed(ProbeResult result)
    {
        if (!_groups.TryGetValue(result.Probe.Group, out var group) || !ReferenceEquals(group.Probe.UnderWay, result.Probe) || !group.Idle)
            return;
        var (probe, before) = (group.Probe, group.Probe.Word);
        (probe.UnderWay, probe.Pending, probe.Found) = (null, false, result.Found);
        node.Changed |= probe.Word != before;
        if ((probe.Word.Copies & ~before.Copies) != 0)
            node.Emit(EventKind.CopyFound, EventSeverity.Error, ("group", group.Name), ("resource", probe.FoundNames));
        if (result.Probe.Stops is { } stopped && !result.Found.Contains(stopped))
            node.Emit(EventKind.CopyStopped, EventSeverity.Warning, ("group", group.Name), ("resource", stopped.Name));
    }

    public IReadOnlyList<string> CopyWarnings(Instant now)
    {
        List<string>? warnings = null;
        foreach (var group in _all)
        {
            if (group.Probe.Found.Count > 0)
                (warnings ??= []).Add(UnorderedCopy(group.Probe.FoundNames, group.Name));
            else if (group.Probe.Adopted is var (resources, until) && now < until)
                (warnings ??= []).Add(AdoptedCopy(resources, group.Name));
        }

        return warnings ?? (IReadOnlyList<string>)[];
    }

    private static string UnorderedCopy(string resources, string group) => NodeWarning.Of(NodeWarning.UnorderedCopy,
        $"{resources} of {group} runs here, but the cluster did not start it. Check which copy is in use, and stop the other.");

    private static string AdoptedCopy(string resources, string group) => NodeWarning.Of(NodeWarning.CopyAdopted,
        $"{resources} of {group} was found running here and has been adopted. Use move to relocate a group.");

    private void FollowProbes(LocalGroup group, Group declared)
    {
        var (probe, resources) = (group.Probe, new ProbedResources(declared));
        probe.IsCandidate = resources.All.Count > 0 && Obstacles.IsCandidate(node.Topology, declared, node.Name(node.Self));
        var same = probe.IsCandidate && RevisionHistory.SameRun(probe.Resources.All, resources.All);
        probe.Resources = resources;
        probe.DueAt = Instant.Never;
        if (!same)
            (probe.UnderWay, probe.Pending, probe.Found) = (null, false, []);
    }

    private uint HighestRound(LocalGroup group)
    {
        var round = group.Probe.Round;
        foreach (var other in node.Up)
            round = Math.Max(round, node.Peer(other).WordOf(group.Name)?.Probe.Round ?? 0);
        return round;
    }

    private void Probe(LocalGroup group, uint round)
    {
        var (probe, before) = (group.Probe, group.Probe.Word);
        var asked = round != probe.Round;
        probe.Round = round;
        // What runs here under another group's name is no unordered copy.
        if (!probe.IsCandidate || !group.Idle || group.Declared is not { } declared || Holds(declared))
            EndProbes(probe);
        else if (asked || probe.DueAt <= node.Now)
            BeginProbe(group, asked);
        else if (probe.UnderWay is null && probe.DueAt == Instant.Never && IntervalOf(probe) is { } interval)
            probe.DueAt = node.Now + interval;
        node.Changed |= probe.Word != before;
    }

    private TimeSpan? IntervalOf(LocalProbe probe) =>
        probe.Found.Count > 0 || probe.FailedStart?.Until > node.Now ? CloseInterval : probe.Resources.Interval;

    private void BeginProbe(LocalGroup group, bool asked)
    {
        var probe = group.Probe;
        (probe.Pending, probe.DueAt) = (asked, Instant.Never);
        node.Effects.Add(probe.UnderWay = new ProbeGroup(group.Name, probe.Resources.All) { Stops = asked ? null : LateCopy(group) });
    }

    /// <summary>
    /// The copy that this node's own failed start has left, once the group runs elsewhere. Never a disk or a virtual machine: an operator
    /// may have moved the only good one here.
    /// </summary>
    private Resource? LateCopy(LocalGroup group) =>
        group.Probe.FailedStart is var (name, until) && node.Now < until && !IsUnmanaged(group)
        && group.Probe.Found.FirstOrDefault(resource => resource.Name == name) is { } late
        && GroupTakeover.DataOf(new Group { Name = group.Name, Resources = [late] }) is null
        && FirstUp(group, word => word.State == GroupState.Started) >= 0
            ? late
            : null;

    private void AdoptCopies(LocalGroup group)
    {
        var probe = group.Probe;
        if (probe.Found.Count > 0)
        {
            probe.Adopted = (probe.FoundNames, node.Now + Recently);
            node.Emit(EventKind.CopyAdopted, EventSeverity.Warning, ("group", group.Name), ("resource", probe.FoundNames));
        }

        EndProbes(probe);
    }

    private static void EndProbes(LocalProbe probe)
    {
        if (probe.Found.Count > 0)
            probe.Found = [];
        (probe.UnderWay, probe.Pending, probe.DueAt, probe.FailedStart) = (null, false, Instant.Never, null);
    }

    /// <summary>A restart in place is a start too: what has vanished here may run on another node by now.</summary>
    private void RestartAfterProbes(LocalGroup group, string resource)
    {
        var from = group.Resources.FirstOrDefault(r => r.Name == resource || r.Name == group.HeldRestart?.Resource)?.Name ?? resource;
        if (Restarted(group, from) == 0 || FirstUp(group, word => word.Probe.State != ProbeState.None) < 0)
            Again(group, from);
        else
            group.HeldRestart = (from, AskForProbes(group), node.Now + group.Probe.Resources.Patience(afterFailure: true));
    }

    private static int Restarted(LocalGroup group, string from) =>
        group.Probe.Resources.Bits(group.Resources.SkipWhile(resource => resource.Name != from));

    private void ReleaseRestart(LocalGroup group)
    {
        var (resource, round, until) = group.HeldRestart!.Value;
        if (group.State == GroupState.Starting
            || (group.State == GroupState.Started && node.Now < until && FirstUp(group, word => word.Probe.Owes(round)) >= 0))
            return;
        group.HeldRestart = null;
        if (group.State != GroupState.Started || group.Resources.All(r => r.Name != resource))
            return;
        if (FirstUp(group, word => (word.Probe.Copies & Restarted(group, resource)) != 0) >= 0)
            Stop(group, "copy-elsewhere");
        else
            Again(group, resource);
    }

    private static Instant ProbeDeadline(LocalGroup group) =>
        Instant.Min(group.Probe.DueAt, group is { State: GroupState.Started, HeldRestart: { } held } ? held.Until : Instant.Never);
}
