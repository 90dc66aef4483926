using System.Collections.Concurrent;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Fencing;

/// <summary>
/// Switches this node's own access on at the devices that want it, and keeps groups from starting here until that is done. It does so only
/// after the node has joined a cluster, and only while it holds nothing that could write: a mount from before the fencing would
/// damage what another node has written since. Safe from any thread.
/// </summary>
/// <param name="changed">The answer of <see cref="Look"/> may have changed. It must not block.</param>
/// <param name="unfenced">Told the device.</param>
public sealed class Unfencing(string node, Action changed, Action<string> unfenced) : IDisposable
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AfterTrouble = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, bool> _waitingGroups = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();
    private readonly Worker _worker = new("unfencing");
    private readonly CancellationTokenSource _end = new();
    private volatile ClusterTopology? _topology;
    private volatile List<Access> _devices = [];
    private volatile NodeReport? _latest;
    private volatile int _joins;
    private int _starts;
    private IReadOnlyList<string> _members = [];
    private bool _ticking;
    private long _term;

    /// <value>Whether something of an earlier agent process may still run.</value>
    public Func<bool> HasLeftOvers { get; init; } = () => false;

    /// <summary>Called with each of the loop's reports, on its thread, so it takes no lock.</summary>
    public void Hear(NodeReport report)
    {
        // An agent that hung never saw itself outside the cluster.
        var outside = !IsQuorate(report) || report.UptimeMs - _latest?.UptimeMs > _topology?.Timing.DeadtimeMs + Tick.TotalMilliseconds;
        var before = outside ? [] : _members;
        var now = IsMember(report) ? report.Membership.ViewMembers : before;
        // Leaving counts too, so that the node is known to be waiting before a group fails back to it.
        var changes = (outside && _members.Count > 0) || now.Any(m => !before.Contains(m, StringComparer.Ordinal));
        // After a short hang the only trace of a view without this node is a new term with the same members.
        changes |= IsMember(report) && _term != report.Membership.ViewTerm && now.SequenceEqual(before, StringComparer.Ordinal);
        if (IsMember(report))
            _term = report.Membership.ViewTerm;
        (_latest, _members) = (report, now);
        if (!changes)
            return;
        _joins++;
        if (_devices.Count > 0)
        {
            changed();
            _worker.Post(Work);
        }
    }

    /// <summary>A built-in condition for each of the groups that must wait or cannot run here.</summary>
    public IReadOnlyList<ConditionReport> Look(ClusterTopology topology, IReadOnlyList<Group> groups)
    {
        lock (_lock)
        {
            if (!ReferenceEquals(topology, _topology))
                Follow(topology);
            var shut = _devices.Find(d => d.Trouble is not null);
            if ((shut ?? _devices.Find(d => d.CheckedAt != _joins)) is not { } access)
                return [];
            var detail = shut?.Trouble ?? (Sentence)$"waiting to be unfenced at {access.Device.Name}";
            return
            [
                .. groups.Where(g => g.Resources.Any(MayWrite)).Select(g => new ConditionReport
                {
                    Group = g.Name,
                    Name = g.Resources.First(MayWrite).Name,
                    Kind = ConditionReport.HostKind,
                    State = shut is null ? ConditionState.Pending : ConditionState.Failing,
                    RulesOut = shut is not null,
                    Detail = Sentence.Text(detail),
                }),
            ];
        }
    }

    /// <summary>
    /// An order to start can overtake the condition of <see cref="Look"/>, so the group's first resource that may write waits here.
    /// </summary>
    /// <returns>Null once the node has access, or why it has none.</returns>
    public Sentence? WaitForAccess(string group, Resource resource)
    {
        var first = _topology?.Groups.FirstOrDefault(g => g.Name == group)?.Resources.FirstOrDefault(MayWrite);
        if (_devices.Count == 0 || first?.Name != resource.Name)
            return null;
        var until = LeaseClock.Now + LongestWait;
        _waitingGroups[group] = true;
        var start = Interlocked.Increment(ref _starts);
        _worker.Post(Work);
        Sentence? obstacle;
        while ((obstacle = Obstacle(start)) is not null && LeaseClock.Now < until && !_end.Token.WaitHandle.WaitOne(Tick / 10))
            _worker.Post(Work);
        _waitingGroups.TryRemove(group, out _);
        return obstacle;
    }

    public void Dispose()
    {
        _end.Cancel();
        _worker.Dispose();
    }

    private static bool MayWrite(Resource resource) =>
        resource.Has(ResourceTraits.Mounts)
        || (resource is { Exclusive: true, EndsWithLease: false } && !resource.Has(ResourceTraits.RoutingEntry));

    private static bool IsQuorate(NodeReport report) => report.Membership.Quorate || report.Membership.MayRun;

    private static bool IsMember(NodeReport report) => IsQuorate(report) && report.Membership.ViewInstalled;

    private Sentence? Obstacle(int start)
    {
        lock (_lock)
        {
            return _devices.Find(d => d.Trouble is not null || d.CheckedAt != _joins || d.CheckedFor < start) is { } access
                ? access.Trouble ?? (Sentence)$"waiting to be unfenced at {access.Device.Name}"
                : null;
        }
    }

    private void Follow(ClusterTopology topology)
    {
        _topology = topology;
        _devices =
        [
            .. topology.FenceDevices.Where(d => d.Unfence == true && d.Nodes.Contains(node, StringComparer.Ordinal))
                .Select(d => _devices.Find(known => FenceDoubts.Text(known.Device) == FenceDoubts.Text(d)) ?? new Access(d)),
        ];
        if (_devices.Count == 0)
            return;
        _worker.Post(_ticking ? Work : WorkAgainAndAgain);
        _ticking = true;
    }

    private void WorkAgainAndAgain()
    {
        Work();
        _worker.PostAt(LeaseClock.Now + Tick, WorkAgainAndAgain);
    }

    private void Work()
    {
        foreach (var access in _devices)
            Keep(access);
    }

    private void Keep(Access access)
    {
        var (joins, starts) = (_joins, Volatile.Read(ref _starts));
        if (joins == 0 || !IsMember(_latest!))
            return;
        access.MayOpen |= access.CheckedAt != joins;
        if (access.CheckedAt == joins && access.CheckedFor == starts && access.Due > LeaseClock.Now && !(access.WaitsForIdle && IsIdle()))
            return;
        var trouble = Open(access);
        var due = LeaseClock.Now + (trouble is null ? Interval : AfterTrouble);
        lock (_lock)
            (access.Trouble, access.CheckedAt, access.CheckedFor, access.Due) = (trouble, joins, starts, due);
        changed();
    }

    /// <summary>Null if the node has access, or why it has none.</summary>
    private Sentence? Open(Access access)
    {
        var (agent, name) = (new FenceAgent(access.Device, _end.Token), access.Device.Name);
        Sentence? silence = null;
        var isOn = agent.Abilities.Has("status") ? agent.IsOn(node, out silence) : null;
        var mayOpen = access.MayOpen && IsIdle();
        access.WaitsForIdle = access.MayOpen && !mayOpen && isOn == false;
        access.MayOpen &= isOn != true;
        // Once even if the status is on: fence_scsi keeps the node's key in a file that a reboot removes.
        if (mayOpen && (!access.WasOpened || (isOn != true && silence is null)))
        {
            access.MayOpen = true;
            if (agent.Switch(node, on: true) is { } refusal)
                return $"unfencing at {name} failed: {refusal}";
            (access.WasOpened, access.MayOpen) = (true, false);
            if (isOn == false)
                unfenced(name);
            return null;
        }

        return isOn switch
        {
            true => null,
            null => access.Trouble, // a device that does not answer has not cut anything off
            false when access.MayOpen => $"{name} has fenced this node. It is unfenced once its groups have stopped.",
            false => $"{name} has fenced this node. Restart its agent, or reboot it.",
        };
    }

    // A group that the topology no longer names may hold anything.
    private bool IsIdle() => !HasLeftOvers() && _latest!.Groups.All(g => g.State.IsIdle()
        || _waitingGroups.ContainsKey(g.Group)
        || _topology!.Groups.FirstOrDefault(declared => declared.Name == g.Group)?.Resources.Any(MayWrite) == false);

    /// <summary>Only the worker changes it.</summary>
    private sealed class Access(FenceDevice device)
    {
        public FenceDevice Device => device;

        /// <value>The number of joins when the device was last asked.</value>
        public int CheckedAt { get; set; } = -1;

        /// <value>The number of starts when the device was last asked: each start needs a new answer.</value>
        public int CheckedFor { get; set; }

        /// <value>The node has joined since it last had access. One that is fenced while it stays a member must not undo that.</value>
        public bool MayOpen { get; set; }

        public bool WaitsForIdle { get; set; }

        public bool WasOpened { get; set; }

        public Sentence? Trouble { get; set; }

        public Instant Due { get; set; } = Instant.Past;
    }
}
