using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// Looks for copies that nobody ordered. A candidate probes the groups that it does not run, at intervals and whenever a node raises the
/// group's probe round, and reports what it finds.
/// </summary>
internal sealed class GroupProbes(StepContext step, ClusterConfig cluster, PeerTable peers, LocalGroups groups)
{
    /// <summary>How long a failed start explains a copy, and how long an adoption is reported.</summary>
    public static readonly TimeSpan Recently = TimeSpan.FromMinutes(5);

    /// <summary>While a copy is there, or may turn up after a failed start.</summary>
    private static readonly TimeSpan ShortInterval = TimeSpan.FromSeconds(2);

    public Instant NextDeadline
    {
        get
        {
            var next = Instant.Never;
            foreach (var group in groups.All)
                next = Instant.Min(next, group.Probe.DueAt);
            return next;
        }
    }

    public void Configure(LocalGroup group, Group declared)
    {
        var resources = new ProbedResources(declared);
        group.Probe.Configure(
            resources, resources.HasRounds && Candidacy.IsCandidate(cluster.Topology, declared, cluster.Name(cluster.Self)));
    }

    /// <summary>Makes every candidate probe the group. Returns the round that their reports will carry.</summary>
    /// <param name="staging">The target of a move, which is to stage the VIPs, and how long the move waits for that.</param>
    public uint RequestRound(LocalGroup group, (int Target, Instant Until)? staging = null)
    {
        group.Probe.Staging = staging;
        step.Changed |= staging is not null;
        Advance(group, HighestRound(group) + 1);
        return group.Probe.Round;
    }

    /// <summary>Probes the group if that is due, or if a peer has raised the round.</summary>
    public void Advance(LocalGroup group)
    {
        // A node that learns of the round later, as after a reboot, must not take it for a move.
        if (group.Probe.Staging?.Until <= step.Now)
            (group.Probe.Staging, step.Changed) = (null, true);
        if (group.Probe.Resources.HasRounds)
            Advance(group, HighestRound(group));
    }

    public void Take(ProbeResult result)
    {
        if (groups.Find(result.Probe.Group) is not { Idle: true } group || !ReferenceEquals(group.Probe.UnderWay, result.Probe))
            return;
        var (probe, before) = (group.Probe, group.Probe.Report);
        probe.Complete(result.Found);
        step.Changed |= probe.Report != before;
        if ((probe.Report.Copies & ~before.Copies) != 0)
            step.Emit(EventKind.CopyFound, EventSeverity.Error, ("group", group.Name), ("resource", probe.FoundNames));
        if (result.Probe.Stops is { } stopped && !result.Found.Contains(stopped))
            step.Emit(EventKind.CopyStopped, EventSeverity.Warning, ("group", group.Name), ("resource", stopped.Name));
    }

    /// <summary>The group starts here, so the copies that were found become part of it.</summary>
    public void AdoptCopies(LocalGroup group)
    {
        var probe = group.Probe;
        if (probe.Found.Count > 0)
        {
            probe.Adopted = (probe.FoundNames, step.Now + Recently);
            step.Emit(EventKind.CopyAdopted, EventSeverity.Warning, ("group", group.Name), ("resource", probe.FoundNames));
        }

        probe.Suspend();
    }

    public IReadOnlyList<string> Warnings(Instant now)
    {
        List<string>? warnings = null;
        foreach (var group in groups.All)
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

    private uint HighestRound(LocalGroup group)
    {
        var round = group.Probe.Round;
        foreach (var other in peers.Up)
            round = Math.Max(round, peers[other].ReportOf(group.Name)?.Probe.Round ?? 0);
        return round;
    }

    private void Advance(LocalGroup group, uint round)
    {
        var (probe, before) = (group.Probe, group.Probe.Report);
        var requested = round != probe.Round;
        probe.Round = round;
        // What runs here under another group's name is no unordered copy.
        if (!probe.IsCandidate || !group.Idle || group.Declared is not { } declared || groups.Conflicts(declared))
            probe.Suspend();
        else if (requested || probe.DueAt <= step.Now)
            Begin(group, requested);
        else if (probe.UnderWay is null && probe.DueAt == Instant.Never && IntervalOf(probe) is { } interval)
            probe.DueAt = step.Now + interval;
        step.Changed |= probe.Report != before;
    }

    private TimeSpan? IntervalOf(LocalProbe probe) =>
        probe.Found.Count > 0 || probe.FailedStart?.Until > step.Now ? ShortInterval : probe.Resources.Interval;

    private void Begin(LocalGroup group, bool requested)
    {
        var effect = new ProbeGroup(group.Name, group.Probe.Resources.All)
        {
            Stops = requested ? null : LateCopy(group),
            Stages = requested && IsMoveTarget(group) ? group.Probe.Resources.Staged : [],
        };
        group.Probe.Begin(effect, requested);
        step.Effects.Add(effect);
    }

    /// <summary>Only the target stages: the filter leaves the loopback open, so a staged VIP answers the node's own clients.</summary>
    private bool IsMoveTarget(LocalGroup group) => group.Eligibility.State == EligibilityState.Eligible
        && (group.Probe.Staging?.Target == cluster.Self
            || peers.AnyReports(group.Name, report => report.StagesOn == cluster.Self && report.Probe.Round == group.Probe.Round));

    /// <summary>
    /// The copy that this node's own failed start has left, once the group runs elsewhere. Never a disk or a virtual machine: an operator
    /// may have moved the only good one here.
    /// </summary>
    private Resource? LateCopy(LocalGroup group) =>
        group.Probe.FailedStart is var (name, until) && step.Now < until && !groups.IsUnmanaged(group)
        && group.Probe.Found.FirstOrDefault(resource => resource.Name == name) is { } late
        && GroupTakeover.DataOf(new Group { Name = group.Name, Resources = [late] }) is null
        && peers.AnyReports(group.Name, report => report.State == GroupState.Started)
            ? late
            : null;
}
