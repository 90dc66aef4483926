using System.Collections.Concurrent;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Resources;

/// <summary>
/// Services, mounts and machines that an earlier life of this agent left running (kill -9 takes no leave). A group whose services all run goes on.
/// What is left of others is stopped before this node takes part: the others count what it does not name as stopped. If that fails or
/// takes long, the node takes part anyway and reports those groups as not stopped.
/// Of a group that this node may not run, only what the agent itself started is touched.
/// </summary>
/// <param name="keep">False where a watchdog counts: it is not fed for services without the right to run.</param>
public sealed partial class LeftOverPrograms(ProgramRunner programs, string node, bool keep, ILogger<LeftOverPrograms> log) : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    /// <summary>How long the stops of left-over resources may keep the node from voting.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>The same for coordinated copies. Their OCF agents repair a crashed one in a notification, which needs quorum.</summary>
    private static readonly TimeSpan PatienceWithCopies = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, string> _left = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, (string Group, Resource Resource)> _unproven = new(StringComparer.Ordinal);
    private readonly Worker _worker = new("left-overs");
    private volatile IReadOnlyList<string> _running = [];
    private volatile IReadOnlyList<UnstoppedGroup> _unstopped = [];
    private volatile IReadOnlyList<Group>? _unedited;

    /// <summary>Null until the declared groups are being cleared: whether an agent may have started the group.</summary>
    private volatile Func<string, bool>? _wasStarted;
    private volatile bool _looking;
    private volatile bool _impatient;
    private volatile bool _droppedGone;
    private volatile bool _gone;
    private volatile bool _lastTry;
    private volatile bool _gaveUp;

    /// <value>
    /// The previous agent was of a version that did not record what it started. Its mounts and virtual machines are then looked for in
    /// every group, as that version did.
    /// </value>
    public bool Unrecorded { get; init; }

    /// <value>Called once nothing is left that the records do not name.</value>
    public Action? RecordsComplete { get; init; }

    /// <value>What may still run, and why that is not certain; by resource. Readable from any thread.</value>
    public IReadOnlyDictionary<string, string> Left => _left;

    /// <value>Groups whose services all run; complete once <see cref="Settled"/> is true.</value>
    public IReadOnlyList<string> Running => _running;

    /// <inheritdoc cref="NodeStart.Unedited"/>
    public IReadOnlyList<Group> Unedited => _unedited ?? [];

    /// <value>Groups whose stop the core takes over; complete once <see cref="Settled"/> is true.</value>
    public IReadOnlyList<UnstoppedGroup> Unstopped => _unstopped;

    /// <value>Resources are being probed or stopped, or a stop will be tried again.</value>
    public bool Busy => _looking && !_gaveUp;

    /// <summary>
    /// True once everything that was left either goes on or is stopped. Until then it is worked on, and <paramref name="again"/> is called
    /// when it is time to ask again. Never true of a topology that does not name this node. One call at a time.
    /// </summary>
    public bool Settled(ClusterTopology topology, Action again)
    {
        ArgumentNullException.ThrowIfNull(topology);
        if (_gone || _looking)
            return _gone || JoinAnyway(topology);
        TakeCorrectedCommands([.. topology.Groups.Where(g => Planner.IsCandidate(topology, g, node))]);
        // Decided once: what the first pass has spared must reach the core, even if a revision ends the maintenance meanwhile.
        _unedited ??= keep ? FoundGroups.Unedited(topology, node, programs.Started?.ReadRuns() ?? []) : [];
        topology = FoundGroups.AsLeft(topology, _unedited);
        var mine = topology.Groups.Where(g => Planner.IsCandidate(topology, g, node)).ToList();
        if (!_droppedGone && Dropped(mine).Concat(UnrecordedStorage(topology.Groups.Except(mine))).ToList() is [_, ..] dropped)
        {
            _looking = true;
            Clear(dropped, () => _droppedGone = true, again);
            return false;
        }

        RecordsComplete?.Invoke();
        if (topology.Nodes.All(n => n.Name != node))
            return false;
        var adoptable = FoundGroups.ToAdopt(topology, mine.Where(g => g.OnEveryMember || g.Resources.Any(MayBeLeft)));
        var groups = mine.FindAll(g => adoptable.Contains(g.Name, StringComparer.Ordinal));
        if (groups.Count == 0)
            return _gone = true;
        _looking = true;
        Find(topology, groups, again);
        return false;
    }

    /// <summary>The agent is about to end: a stop that fails from now on is not repeated.</summary>
    public void StopRetrying() => _lastTry = true;

    public void Dispose() => _worker.Dispose();

    private static bool MayBeLeft(Resource resource) => resource is { Exclusive: true, OnEveryMember: false, EndsWithLease: false };

    private static bool CanBeFound(Resource resource) => !resource.EndsWithLease && !GroupConditions.IsStoredScript(resource);

    /// <summary>
    /// The resources, as they were started, of each group that has lost a service on this node, or was edited other than at its end.
    /// </summary>
    private IEnumerable<(string Group, Resource Resource)> Dropped(List<Group> mine)
    {
        var runs = programs.Started?.ReadRuns() ?? [];
        return (programs.Started?.Read() ?? [])
            .Where(started => mine.Find(g => g.Name == started.Name) is not { } declared
                || !started.Resources.All(r => declared.Resources.Any(d => Planner.SameRun(r, d)))
                || runs.Any(run => run.Name == started.Name && run.Resources.Zip(declared.Resources, Planner.SameRun).Contains(false)))
            .SelectMany(g => g.Resources.Reverse().Select(r => (g.Name, r)));
    }

    private IEnumerable<(string Group, Resource Resource)> UnrecordedStorage(IEnumerable<Group> others) => !Unrecorded ? [] : others
        .SelectMany(g => g.Resources.Reverse().Where(r => r is FilesystemResource or VmResource && MayBeLeft(r)).Select(r => (g.Name, r)));

    /// <summary>
    /// A stop or monitor command that was wrong and has been corrected would otherwise keep the node out until it reboots.
    /// </summary>
    private void TakeCorrectedCommands(List<Group> mine)
    {
        foreach (var group in programs.Started?.Read() ?? [])
        {
            var declared = mine.Find(g => g.Name == group.Name)?.Resources.OfType<CommandResource>() ?? [];
            foreach (var started in group.Resources.OfType<CommandResource>())
            {
                if (declared.FirstOrDefault(d => d.Name == started.Name && d.Start.SequenceEqual(started.Start, StringComparer.Ordinal))
                    is { } corrected && !Planner.SameRun(started, corrected))
                    programs.Started!.Replace(group.Name, started, corrected);
            }
        }
    }

    /// <summary>A group counts as running if all of it runs; an unmanaged one, which is never cleared, if any of it does.</summary>
    private void Find(ClusterTopology topology, List<Group> groups, Action again)
    {
        var found = new ConcurrentDictionary<string, byte>(StringComparer.Ordinal);
        var probes = groups.SelectMany(group => group.Resources.Where(CanBeFound)
            .Chunk(group.Unmanaged == true ? 1 : group.Resources.Count).Select(resources => (group.Name, resources))).ToList();
        var open = probes.Count + 1;
        foreach (var (group, resources) in probes)
        {
            programs.Find(group, resources, runs =>
            {
                if (runs && keep)
                    found[group] = 0;
                Probed();
            });
        }

        Probed();

        void Probed()
        {
            if (Interlocked.Decrement(ref open) != 0)
                return;
            _running = FoundGroups.ToAdopt(topology, groups.Where(g => found.ContainsKey(g.Name)));
            foreach (var group in _running)
                LogGoesOn(group);
            ClearTorn(topology, groups.Where(g => !found.ContainsKey(g.Name) && !(keep && g.Unmanaged == true)), again);
        }
    }

    private void ClearTorn(ClusterTopology topology, IEnumerable<Group> groups, Action again)
    {
        var recorded = Unrecorded ? null : programs.Started?.Read();
        List<(string Group, Resource Resource)> torn =
            [.. groups.SelectMany(g => g.Resources.Reverse().Where(MayBeLeft).Select(r => (g.Name, r)))];
        torn.ForEach(r => _unproven[r.Resource.Name] = r);
        _wasStarted = group => recorded?.Any(started => started.Name == group) ?? true;
        _worker.PostAt(LeaseClock.Now + Patience, () => LosePatience(again));
        _worker.PostAt(LeaseClock.Now + PatienceWithCopies, () =>
        {
            if (_unproven.Values.All(left => left.Resource is PrimaryResource role && role.IsCoordinatedIn(topology.Groups)))
                LosePatience(again);
        });
        Clear(torn, () => _gone = true, again);
    }

    private void LosePatience(Action again)
    {
        if (_gone || _wasStarted is null)
            return;
        _impatient = true;
        again();
    }

    /// <summary>
    /// The core stops groups as this topology has them, so it must still have every unproven resource in the same group. And not with a
    /// watchdog and a group that an earlier agent started: the other nodes count on the reset, which feeding the watchdog would prevent.
    /// </summary>
    private bool JoinAnyway(ClusterTopology topology)
    {
        if (!_impatient || _lastTry || _wasStarted is not { } wasStarted)
            return false;
        var unproven = _unproven.Values;
        List<UnstoppedGroup> unstopped = [.. unproven.Select(r => new UnstoppedGroup(r.Group, !wasStarted(r.Group))).Distinct()];
        if ((!keep && !unstopped.TrueForAll(group => group.Foreign))
            || !unproven.All(r => topology.Groups.Any(g => g.Name == r.Group && g.Resources.Any(d => Planner.SameRun(r.Resource, d)))))
            return false;
        _unstopped = unstopped;
        _gone = true;
        _looking = false;
        _worker.Post(_left.Clear);
        return true;
    }

    private void Clear(List<(string Group, Resource Resource)> resources, Action cleared, Action again)
    {
        var open = resources.Count;
        if (open == 0)
            _worker.Post(() => Finish(resources, cleared, again));
        foreach (var (group, resource) in resources)
        {
            programs.Clear(group, resource, refusal => _worker.Post(() =>
            {
                if (_gone)
                    return;
                Note(resource.Name, Sentence.TextOrNull(refusal));
                if (--open == 0)
                    Finish(resources, cleared, again);
            }));
        }
    }

    private void Note(string resource, string? refusal)
    {
        if (refusal is null)
        {
            _left.TryRemove(resource, out _);
            _unproven.TryRemove(resource, out _);
        }
        else if (!_left.TryGetValue(resource, out var before) || before != refusal)
        {
            LogStays(resource, _left[resource] = refusal);
        }
    }

    private void Finish(List<(string Group, Resource Resource)> resources, Action cleared, Action again)
    {
        if (_left.IsEmpty)
        {
            cleared();
            _looking = false;
            again();
        }
        else if (_lastTry)
        {
            _gaveUp = true;
        }
        else
        {
            LosePatience(again);
            _worker.PostAt(LeaseClock.Now + Pause, () =>
            {
                if (_lastTry)
                    _gaveUp = true;
                else if (!_gone)
                    Clear([.. resources.Where(r => _left.ContainsKey(r.Resource.Name))], cleared, again);
            });
        }
    }

    [LoggerMessage(LogLevel.Information, "the services of {Group} were running before this agent restarted, and keep running")]
    private partial void LogGoesOn(string group);

    [LoggerMessage(LogLevel.Error, "{Resource} may be running and could not be stopped: {Reason}")]
    private partial void LogStays(string resource, string reason);
}
