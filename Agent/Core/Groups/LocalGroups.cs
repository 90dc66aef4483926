using System.Collections.Immutable;
using System.Runtime.InteropServices;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>The table of this node's groups, and what follows from their states. <see cref="GroupControl"/> starts and stops.</summary>
internal sealed class LocalGroups(ClusterConfig cluster, LocalNode self)
{
    private static readonly Comparer<LocalGroup> ByName = Comparer<LocalGroup>.Create((a, b) => string.CompareOrdinal(a.Name, b.Name));

    private readonly Dictionary<string, LocalGroup> _byName = new(StringComparer.Ordinal);
    private LocalGroup[] _all = [];
    private ImmutableArray<GroupEntry> _reports = [];

    /// <summary>Built on demand, and dropped when a group may have released something.</summary>
    private HeldIdentities? _held;

    /// <summary>Sorted by name. A loop over it may add and remove groups.</summary>
    public ImmutableArray<LocalGroup> All => ImmutableCollectionsMarshal.AsImmutableArray(_all);

    /// <summary>The number of groups that are not proven stopped.</summary>
    public int Running
    {
        get
        {
            var running = 0;
            foreach (var group in _all)
                running += group.Idle ? 0 : 1;
            return running;
        }
    }

    /// <summary>A held group does not once its VIPs are gone, unless a watchdog may still be fed on the strength of the lease.</summary>
    public bool AnyNeedsLease => self.HasWatchdog
        ? Array.Exists(_all, group => group is { Idle: false, NeedsLease: true })
        : Array.Exists(_all, group => group is { Idle: false, NeedsLease: true, Hold: not { IsOffNetwork: true } });

    public bool AnyIsHeld => Array.Exists(_all, group => group.Hold is not null);

    /// <summary>Nothing is left but what maintenance leaves alone.</summary>
    public bool AllStopped => Array.TrueForAll(_all, group => group.Idle || IsLeftAlone(group));

    public IEnumerable<string> NotStopped => _all.Where(group => !group.Idle && !IsLeftAlone(group)).Select(group => group.Name);

    /// <summary>A start, stop or migration is being carried out.</summary>
    public bool AnyInTransition =>
        Array.Exists(_all, group => group.Phase is GroupPhase.Changing or GroupPhase.Stopping or GroupPhase.AwaitingMigration
            || group.Migration.State == MigrationState.Sending);

    /// <summary>Something runs, or may run, that the kernel does not end with the lease.</summary>
    public bool AnyOutlivesLease => Array.Exists(_all, group => !group.Idle && group.OutlivesLease);

    /// <summary>Something may run that outlives the lease, and no agent has started any of it.</summary>
    public bool OnlyForeignRuns => AnyOutlivesLease && Array.TrueForAll(_all, group =>
        group.Idle || group.Phase is GroupPhase.Stopping { Foreign: true } or GroupPhase.Blocked { Foreign: true });

    /// <summary>A group is stuck here, and only fencing this node ends it.</summary>
    public bool FenceMe => Array.Exists(_all, group => group.Failures.FenceMe);

    public LocalGroup? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>Adds the group if it is new.</summary>
    public LocalGroup Get(string name)
    {
        if (_byName.TryGetValue(name, out var group))
            return group;
        _byName.Add(name, group = new LocalGroup(name));
        var position = ~Array.BinarySearch(_all, group, ByName);
        _all = [.. _all.AsSpan(0, position), group, .. _all.AsSpan(position)];
        return group;
    }

    public void RemoveIfUndeclared(LocalGroup group)
    {
        if (cluster.Group(group.Name) is not null)
            return;
        _byName.Remove(group.Name);
        _all = Array.FindAll(_all, other => other.Name != group.Name);
    }

    /// <summary>A peer has started a group that also runs here. A clone does not count, because it is meant to.</summary>
    public bool AnyRunsIn(ImmutableArray<GroupEntry> reports) =>
        reports.Any(report => !report.Idle && !report.IsLeftRunning && Find(report.Group) is { Idle: false, NeedsLease: true } own
            && own.Declared is not { OnEveryMember: true });

    public bool IsUnmanaged(LocalGroup group) => cluster.Maintenance || cluster.Group(group.Name)?.Unmanaged == true;

    /// <summary>
    /// Unmanaged services keep running without a lease, because nobody starts them elsewhere until this node is confirmed off. That does
    /// not hold for a group with an address, nor where peers rely on this node's watchdog.
    /// </summary>
    public bool IsLeftAlone(LocalGroup group) =>
        IsUnmanaged(group) && !self.HasWatchdog && !group.Resources.Any(resource => resource.EndsWithLease);

    /// <summary>It runs, and its declaration has more resources.</summary>
    public bool IsIncomplete(LocalGroup group) =>
        group is { State: GroupState.Started, DeferredEdit: null } && cluster.Group(group.Name)?.Resources.Count > group.Resources.Count;

    /// <summary>A running group here cannot continue without this one.</summary>
    public bool IsNeeded(LocalGroup group) => Array.Exists(_all, other => !other.Idle && Needs(other, group));

    /// <summary>Never true for a needed group of addresses alone: the VIP filter closes those at once.</summary>
    public bool Needs(LocalGroup group, LocalGroup needed) => needed.OutlivesLease
        && (cluster.Group(group.Name) is { } declared && declared.Constraints.Any(c => c.Group == needed.Name)
            ? cluster.Order.Requires(declared, needed.Name)
            : group != needed && HoldsRoleOf(group, needed));

    /// <summary>Another group here has an exclusive resource of this one, or still stops a copy of this clone.</summary>
    public bool Conflicts(Group wanted)
    {
        if (_held is null)
        {
            _held = new HeldIdentities(cluster);
            foreach (var group in _all.Where(group => !group.Idle))
                _held.Add(group.Name, group.Resources);
        }

        return _held.Conflict(wanted) || (wanted.OnEveryMember && Array.Exists(_all, other => other.State == GroupState.Stopping
            && other.Resources.Any(leaving => wanted.Resources.Any(resource => resource.Identity == leaving.Identity))));
    }

    public void Acquired(LocalGroup group) => _held?.Add(group.Name, group.Resources);

    public void InvalidateConflicts() => _held = null;

    /// <summary>For heartbeats. Returns the same array for as long as nothing changes.</summary>
    public ImmutableArray<GroupEntry> Reports()
    {
        // Groups that a revision removed may still be stopping beside 255 new ones. A group that is left out counts as stopped.
        var listed = _all.Length <= HeartbeatCodec.MaxGroups ? _all : [.. _all.OrderBy(Dispensability).Take(HeartbeatCodec.MaxGroups)];
        var same = _reports.Length == listed.Length;
        for (var i = 0; same && i < listed.Length; i++)
            same = _reports[i] == listed[i].Report;
        return same ? _reports : _reports = [.. listed.Select(group => group.Report)];
    }

    /// <summary>A copy is demoted before it stops, also when a revision has renamed or removed its group.</summary>
    private static bool HoldsRoleOf(LocalGroup group, LocalGroup clone) =>
        group.Resources.OfType<PrimaryResource>().Any(primary => clone.Resources.Any(resource => resource.Name == primary.Of));

    private static int Dispensability(LocalGroup group) => !group.Idle ? 0 : group.Report.FailCount > 0 ? 1 : 2;
}
