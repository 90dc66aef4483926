using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Startup;

/// <summary>
/// Decides when a node may vote after its agent has crashed. A group whose services all run keeps running. The rest of any other is
/// stopped first, because the peers count as stopped whatever a node does not report. If that fails or takes long, the node joins anyway
/// and reports those groups as not stopped. Of a group that it may not run, it touches only what an agent started. Not thread-safe.
/// </summary>
/// <param name="keep">False with a watchdog, which is not fed for services without a lease.</param>
public sealed class LeftOverCleanup(ILeftOverHost host, string node, bool keep)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    /// <summary>How long the stops of left-over resources may keep the node from voting.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>The same for coordinated copies. Their OCF agents repair a crashed one in a notification, which needs quorum.</summary>
    private static readonly TimeSpan PatienceWithCopies = TimeSpan.FromSeconds(1);

    private readonly List<(string Group, Resource Resource)> _unproven = [];
    private Phase _phase;
    private IReadOnlyList<Group>? _unedited;

    /// <summary>The records from before the declared groups were cleared; null: an agent may have started any group.</summary>
    private IReadOnlyList<Group>? _recorded;
    private bool _isLastTry;

    private enum Phase
    {
        Unexamined,

        /// <summary>Stops what the topology no longer has. The core could not, so the node stays out until this succeeds.</summary>
        ClearingDropped,
        DroppedCleared,
        Probing,

        /// <summary>Stops the rest of the declared groups that do not run completely.</summary>
        ClearingPartial,

        /// <summary>The same, but the core may now take those stops over.</summary>
        Overdue,
        Settled,

        /// <summary>A stop has failed while the agent is shutting down.</summary>
        Abandoned,
    }

    /// <value>What may still run, and why that is not certain; by resource.</value>
    public ImmutableDictionary<string, string> Left { get; private set; } = ImmutableDictionary<string, string>.Empty;

    /// <inheritdoc cref="NodeStart.LeftRunning"/>
    public IReadOnlyList<string> Running { get; private set; } = [];

    /// <inheritdoc cref="NodeStart.Unedited"/>
    public IReadOnlyList<Group> Unedited => _unedited ?? [];

    /// <inheritdoc cref="NodeStart.Unstopped"/>
    public IReadOnlyList<UnstoppedGroup> Unstopped { get; private set; } = [];

    /// <value>Resources are being probed or stopped, or a stop will be tried again.</value>
    public bool Busy => _phase is Phase.ClearingDropped or Phase.Probing or Phase.ClearingPartial or Phase.Overdue;

    /// <summary>True once the node may join; the results are then complete. Never true of a topology that does not name it.</summary>
    public bool Settle(ClusterTopology topology)
    {
        if (_phase is Phase.Unexamined or Phase.DroppedCleared)
            Examine(topology);
        else if (_phase == Phase.Overdue && !_isLastTry)
            JoinAnyway(topology);
        return _phase == Phase.Settled;
    }

    /// <summary>The agent is about to end: a stop that fails from now on is not repeated.</summary>
    public void StopRetrying() => _isLastTry = true;

    private void Examine(ClusterTopology topology)
    {
        TakeCorrectedCommands([.. topology.Groups.Where(g => Planner.IsCandidate(topology, g, node))]);
        // Decided once: what the first pass has spared must reach the core, even if a revision ends the maintenance meanwhile.
        _unedited ??= keep ? FoundGroups.Unedited(topology, node, host.Runs) : [];
        topology = FoundGroups.AsLeft(topology, _unedited);
        var mine = topology.Groups.Where(g => Planner.IsCandidate(topology, g, node)).ToList();
        if (_phase == Phase.Unexamined
            && Dropped(mine).Concat(UnrecordedStorage(topology.Groups.Except(mine))).ToList() is [_, ..] dropped)
        {
            _phase = Phase.ClearingDropped;
            Clear(dropped);
            return;
        }

        host.CompleteRecords();
        if (topology.Nodes.All(n => n.Name != node))
            return;
        var started = host.Started ?? [];
        var adoptable = FoundGroups.ToAdopt(topology, mine.Where(g => g.OnEveryMember || ToStop(g, started).Any()));
        var groups = mine.FindAll(g => adoptable.Contains(g.Name, StringComparer.Ordinal));
        _phase = groups.Count == 0 ? Phase.Settled : Phase.Probing;
        if (_phase == Phase.Probing)
            Probe(topology, groups, started);
    }

    private static bool MayBeLeft(Resource resource) => resource is { Exclusive: true, OnEveryMember: false, EndsWithLease: false };

    /// <summary>
    /// What may run only on the group's owner, in the order of a stop. A service that tolerates two copies counts only if an agent has
    /// started it, because an administrator may run it on every node.
    /// </summary>
    private static IEnumerable<Resource> ToStop(Group group, IReadOnlyList<Group> started)
    {
        var recorded = started.Where(one => one.Name == group.Name).SelectMany(one => one.Resources);
        return group.Resources.Reverse().Where(resource => MayBeLeft(resource) || WasStarted(resource));

        bool WasStarted(Resource resource) =>
            resource is { OnEveryMember: false, EndsWithLease: false } && recorded.Any(one => Planner.SameRun(one, resource));
    }

    /// <summary>The peers count on a watchdog only for exclusive services.</summary>
    private bool MayKeep(Group group) => keep || (!group.OnEveryMember && !group.Resources.Any(MayBeLeft));

    private static bool CanBeFound(Resource resource) => !resource.EndsWithLease && !GroupConditions.IsStoredScript(resource);

    /// <summary>
    /// The resources, as they were started, of each group that has lost a service on this node, or was edited other than at its end.
    /// </summary>
    private IEnumerable<(string Group, Resource Resource)> Dropped(List<Group> mine)
    {
        var runs = host.Runs;
        return (host.Started ?? [])
            .Where(started => mine.Find(g => g.Name == started.Name) is not { } declared
                || !started.Resources.All(r => declared.Resources.Any(d => Planner.SameRun(r, d)))
                || runs.Any(run => run.Name == started.Name && run.Resources.Zip(declared.Resources, Planner.SameRun).Contains(false)))
            .SelectMany(g => g.Resources.Reverse().Select(r => (g.Name, r)));
    }

    private IEnumerable<(string Group, Resource Resource)> UnrecordedStorage(IEnumerable<Group> others) => others
        .Where(_ => host.Unrecorded)
        .SelectMany(g => g.Resources.Reverse().Where(r => r is FilesystemResource or VmResource && MayBeLeft(r)).Select(r => (g.Name, r)));

    /// <summary>
    /// A stop or monitor command that was wrong and has been corrected would otherwise keep the node out until it reboots.
    /// </summary>
    private void TakeCorrectedCommands(List<Group> mine)
    {
        foreach (var group in host.Started ?? [])
        {
            var declared = mine.Find(g => g.Name == group.Name)?.Resources.OfType<CommandResource>() ?? [];
            foreach (var started in group.Resources.OfType<CommandResource>())
            {
                if (declared.FirstOrDefault(d => d.Name == started.Name && d.Start.SequenceEqual(started.Start, StringComparer.Ordinal))
                    is { } corrected && !Planner.SameRun(started, corrected))
                    host.Replace(group.Name, started, corrected);
            }
        }
    }

    /// <summary>A group counts as running if all of it runs; an unmanaged one, which is never cleared, if any of it does.</summary>
    private void Probe(ClusterTopology topology, List<Group> groups, IReadOnlyList<Group> started)
    {
        var found = new HashSet<string>(StringComparer.Ordinal);
        var probes = groups.SelectMany(group => group.Resources.Where(CanBeFound)
            .Chunk(group.Unmanaged == true ? 1 : group.Resources.Count).Select(resources => (group, resources))).ToList();
        var open = probes.Count + 1;
        foreach (var (group, resources) in probes)
        {
            host.Find(group.Name, resources, runs =>
            {
                if (runs && MayKeep(group))
                    found.Add(group.Name);
                Probed();
            });
        }

        host.After(TimeSpan.Zero, Probed);

        void Probed()
        {
            if (--open > 0)
                return;
            Running = FoundGroups.ToAdopt(topology, groups.Where(g => found.Contains(g.Name)));
            ClearPartial(topology, groups.Where(g => !found.Contains(g.Name) && !(MayKeep(g) && g.Unmanaged == true)), started);
        }
    }

    private void ClearPartial(ClusterTopology topology, IEnumerable<Group> groups, IReadOnlyList<Group> started)
    {
        (_phase, _recorded) = (Phase.ClearingPartial, host.Unrecorded ? null : host.Started);
        _unproven.AddRange(groups.SelectMany(g => ToStop(g, started).Select(r => (g.Name, r))));
        host.After(Patience, LosePatience);
        host.After(PatienceWithCopies, () =>
        {
            if (_unproven.TrueForAll(left => left.Resource is PrimaryResource role && role.IsCoordinatedIn(topology.Groups)))
                LosePatience();
        });
        Clear([.. _unproven]);
    }

    private void LosePatience()
    {
        if (_phase is not (Phase.ClearingPartial or Phase.Overdue))
            return;
        _phase = Phase.Overdue;
        host.AskAgain();
    }

    /// <summary>
    /// The core stops groups as this topology has them, so it must still have every unproven resource in the same group. And not with a
    /// watchdog and a group that an earlier agent started: the other nodes count on the reset, which feeding the watchdog would prevent.
    /// </summary>
    private void JoinAnyway(ClusterTopology topology)
    {
        var unstopped = _unproven.Select(r => new UnstoppedGroup(r.Group, Foreign: _recorded?.All(g => g.Name != r.Group) ?? false));
        var exclusive = _unproven.Where(r => r.Resource.Exclusive).Select(r => r.Group);
        if ((keep || unstopped.All(group => group.Foreign || !exclusive.Contains(group.Group, StringComparer.Ordinal)))
            && _unproven.All(r => topology.Groups.Any(g => g.Name == r.Group && g.Resources.Any(d => Planner.SameRun(r.Resource, d)))))
            (Unstopped, Left, _phase) = ([.. unstopped.Distinct()], Left.Clear(), Phase.Settled);
    }

    private void Clear(List<(string Group, Resource Resource)> resources)
    {
        var open = resources.Count;
        if (open == 0)
            Finish(resources);
        foreach (var (group, resource) in resources)
        {
            host.Clear(group, resource, refusal =>
            {
                if (_phase == Phase.Settled)
                    return;
                Left = refusal is null ? Left.Remove(resource.Name) : Left.SetItem(resource.Name, refusal);
                if (refusal is null)
                    _unproven.Remove((group, resource));
                if (--open == 0)
                    Finish(resources);
            });
        }
    }

    private void Finish(List<(string Group, Resource Resource)> resources)
    {
        if (Left.IsEmpty)
        {
            _phase = _phase == Phase.ClearingDropped ? Phase.DroppedCleared : Phase.Settled;
            host.AskAgain();
        }
        else if (_isLastTry)
        {
            _phase = Phase.Abandoned;
        }
        else
        {
            LosePatience();
            host.After(Pause, () => Retry(resources));
        }
    }

    private void Retry(List<(string Group, Resource Resource)> resources)
    {
        if (_phase == Phase.Settled)
            return;
        if (_isLastTry)
            _phase = Phase.Abandoned;
        else
            Clear(resources.FindAll(r => Left.ContainsKey(r.Resource.Name)));
    }
}
