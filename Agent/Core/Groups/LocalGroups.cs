using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// What this node runs, and its obedience: it starts only on an order of the coordinator of its accepted view with a number above the
/// last it obeyed, and stops by itself the moment its lease is over.
/// </summary>
internal sealed partial class LocalGroups(NodeContext node)
{
    private readonly Dictionary<string, LocalGroup> _groups = new(StringComparer.Ordinal);

    /// <summary>By name.</summary>
    public IReadOnlyList<LocalGroup> All => _all;

    private LocalGroup[] _all = [];
    private ImmutableArray<GroupEntry> _words = [];

    /// <summary>Made when it is needed, and dropped when a group may have let go of something.</summary>
    private HeldIdentities? _held;

    /// <summary>Nothing is left but what maintenance leaves alone.</summary>
    public bool AllStopped => Array.TrueForAll(_all, group => group.Idle || LeftAlone(group));

    public IEnumerable<string> NotStopped => _all.Where(group => !group.Idle && !LeftAlone(group)).Select(group => group.Name);

    /// <summary>A start, stop or migration is being carried out.</summary>
    public bool AnyInTransition =>
        Array.Exists(_all, group => group is { State: GroupState.Stopping } or { State: GroupState.Starting, LeftRunning: false }
            or { Migration.State: MigrationState.Sending });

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

    /// <summary>Something runs, or may run, that the kernel does not end with the lease.</summary>
    public bool AnyOutlivesLease => Array.Exists(_all, group => !group.Idle && group.OutlivesLease);

    /// <summary>A group is stuck here that only fencing this node ends.</summary>
    public bool FenceMe => Array.Exists(_all, group => group.FenceMe);

    /// <summary>Someone else says it runs what runs here.</summary>
    public bool AnyRuns(ImmutableArray<GroupEntry> words) =>
        words.Any(word => word.State is not (GroupState.Stopped or GroupState.Failed) && _groups.TryGetValue(word.Group, out var mine) && !mine.Idle);

    public LocalGroup Get(string name)
    {
        if (_groups.TryGetValue(name, out var group))
            return group;
        _groups.Add(name, group = new LocalGroup(name));
        Sort();
        return group;
    }

    private void Remove(string name)
    {
        _groups.Remove(name);
        Sort();
    }

    private void Sort() => _all = [.. _groups.Values.OrderBy(group => group.Name, StringComparer.Ordinal)];

    /// <summary>Forgets idle groups that are declared no more, stops the others, and restarts what is made of other resources now.</summary>
    public void Follow()
    {
        _held = null;
        foreach (var group in node.Topology.Groups)
        {
            var local = Get(group.Name);
            ForgetFailuresOfChanged(local, group);
            FollowProbes(local, group);
            (local.Threshold, local.Eligibility) = (Backoff.Threshold(group), _conditions.GetValueOrDefault(group.Name));
        }

        foreach (var local in _all)
        {
            var declared = Declared(local.Name);
            if (declared is null && local.Idle)
                Remove(local.Name);
            else if (!local.Idle && (declared is null || !(KeepsRunning(local, declared) || Trim(local, declared))))
                Stop(local, "revision");
        }
    }

    private Group? Declared(string name) => node.Group(name);

    /// <summary>The right to run is over: everything stops, whatever can be reached. False: there was nothing to stop.</summary>
    public bool StopAll(string reason)
    {
        var any = false;
        foreach (var group in _all)
        {
            if (group.State is not (GroupState.Starting or GroupState.Started) && !group.StillRuns || LeftAlone(group))
                continue;
            Stop(group, reason);
            any = true;
        }

        return any;
    }

    /// <summary>One more try, for an agent that will not be there for a cleanup. A group that waits for fencing goes on waiting.</summary>
    public void StopBlocked(string reason)
    {
        foreach (var group in _all.Where(group => group is { State: GroupState.Blocked, FenceMe: false } && !LeftAlone(group)))
            Stop(group, reason);
    }

    /// <summary>
    /// Under maintenance services go on without the right to run: nobody starts them elsewhere before someone says that this node is off. What
    /// ends with the lease ends, and so does all of it where others count on a watchdog.
    /// </summary>
    private bool LeftAlone(LocalGroup group) =>
        IsUnmanaged(group) && !node.HasWatchdog && !group.Resources.Any(resource => resource.EndsWithLease);

    private bool IsUnmanaged(LocalGroup group) => node.Maintenance || Declared(group.Name)?.Unmanaged == true;

    /// <summary>False when some order could not be followed yet.</summary>
    public bool Obey(ImmutableArray<Order> orders, View view, Instant leaseEnd, Instant leaseEndInView)
    {
        var all = true;
        foreach (var order in orders)
        {
            if (!_groups.TryGetValue(order.Group, out var group) || !Above(group.Obeyed, view.Id.Term, order.Number))
                continue;
            if (ObeyMigration(group, order, leaseEnd)
                ?? (order.Target == node.Self ? Start(group, order.Hash, leaseEnd, leaseEndInView) : StopOrdered(group)))
            {
                group.Obeyed = (view.Id.Term, order.Number);
                node.Changed = true;
            }
            else
            {
                all = false;
            }
        }

        return all;
    }

    private static bool Above((ulong Term, uint Number) obeyed, ulong term, uint number) =>
        term > obeyed.Term || (term == obeyed.Term && number > obeyed.Number);

    /// <summary>False: not yet, asked again with the next step.</summary>
    private bool Start(LocalGroup group, uint holds, Instant leaseEnd, Instant leaseEndInView)
    {
        switch (group.State)
        {
            case GroupState.Started when holds != 0 && IsIncomplete(group) && Declared(group.Name) is { } longer
                && holds == GroupHash.Of(longer.Resources):
                return leaseEndInView > node.Now && leaseEnd > node.Now && Begin(group, longer, leaseEnd);
            case GroupState.Started:
                node.Effects.Add(new AnnounceGroup(group.Name));
                return true;
            case GroupState.Starting when !group.LeftRunning:
                return true;
            case GroupState.Stopped or GroupState.Failed or GroupState.Starting when leaseEndInView > node.Now && leaseEnd > node.Now && Declared(group.Name) is { } declared:
                // By another revision the coordinator may mean something else by the same name.
                return GroupHash.Of(declared.Resources) == holds && Begin(group, declared, leaseEnd);
            default:
                return false;
        }
    }

    /// <summary>False while another group here still holds what this one is to hold.</summary>
    public bool Begin(LocalGroup group, Group declared, Instant leaseEnd)
    {
        if (Holds(declared) || (group.Idle && Running >= HeartbeatCodec.MaxGroups))
            return false;
        var keeps = group.State == GroupState.Started ? group.Resources.Count : 0;
        _held?.Add(group.Name, declared.Resources);
        Retry(group);
        AdoptCopies(group);
        group.State = GroupState.Starting;
        group.LeftRunning = false;
        group.Foreign = false;
        group.Resources = declared.Resources;
        group.Attempt++;
        group.Since = node.Now;
        group.Error = null;
        node.Changed = true;
        node.Emit(EventKind.GroupStarting, EventSeverity.Info, ("group", group.Name));
        node.Effects.Add(new StartGroup(group.Name, group.Attempt, leaseEnd, declared.Resources) { Keeps = keeps });
        return true;
    }

    private bool StopOrdered(LocalGroup group)
    {
        if (!group.Idle)
            Stop(group, "ordered");
        return true;
    }

    /// <summary>Gates close at once even while a start is under way; a blocked group is tried again. Groups here that need this one go first.</summary>
    public void Stop(LocalGroup group, string reason)
    {
        if (group.State == GroupState.Stopping || StopsAwaiting(group))
            return;
        group.State = GroupState.Stopping;
        group.Attempt++;
        group.Since = node.Now;
        group.StopHeldBack = reason;
        group.StillRuns = false;
        group.Kept = null;
        group.HeldRestart = null;
        group.LeftRunning = false;
        node.Changed = true;
        node.Emit(EventKind.GroupStopping, reason == "ordered" ? EventSeverity.Info : EventSeverity.Warning, ("group", group.Name), ("reason", reason));
        foreach (var other in group.OutlivesLease ? _all : [])
        {
            if (!other.Idle && Needs(other, group))
                Stop(other, reason);
        }

        ReleaseStops();
    }

    /// <summary>Another group here has what this one is to hold.</summary>
    public bool Holds(Group wanted)
    {
        if (_held is null)
        {
            _held = new HeldIdentities(node);
            foreach (var group in _all.Where(group => !group.Idle))
                _held.Add(group.Name, group.Resources);
        }

        return _held.Conflict(wanted);
    }

    /// <summary>A group here cannot go on without this one.</summary>
    public bool IsNeeded(LocalGroup group) => Array.Exists(_all, other => !other.Idle && Needs(other, group));

    /// <summary>Whether one group here cannot go on without another; addresses never wait, for their gates close first.</summary>
    private bool Needs(LocalGroup group, LocalGroup other) =>
        other.OutlivesLease && Declared(group.Name) is { } declared && node.Order.Requires(declared, other.Name);

    private void ReleaseStops()
    {
        foreach (var group in _all)
        {
            if (group.StopHeldBack is not { } reason || Array.Exists(_all, other => !other.Idle && other.State != GroupState.Blocked && Needs(other, group)))
                continue;
            group.StopHeldBack = null;
            node.Effects.Add(new StopGroup(group.Name, group.Attempt, reason));
        }
    }

    public void Ended(GroupResult result)
    {
        if (!_groups.TryGetValue(result.Group, out var group) || group.Attempt != result.Attempt
            || group.State is not (GroupState.Starting or GroupState.Stopping))
            return;
        _held = null;
        if (result.State == GroupState.Started && group.Kept is { } kept)
            group.Resources = kept;
        group.Kept = null;
        var took = NodeContext.Ms(node.Now - group.Since);
        node.Changed = true;
        switch (result.State)
        {
            case GroupState.Started when group.State == GroupState.Starting:
                group.State = GroupState.Started;
                group.Error = null;
                node.Emit(EventKind.GroupStarted, EventSeverity.Info, ("group", group.Name), ("tookMs", took));
                break;
            case GroupState.Stopped:
                group.State = group.Error is null ? GroupState.Stopped : GroupState.Failed;
                node.Emit(EventKind.GroupStopped, EventSeverity.Info, ("group", group.Name), ("tookMs", took));
                if (Declared(group.Name) is null)
                    Remove(group.Name);
                break;
            case GroupState.Failed when group.State == GroupState.Starting:
                group.State = GroupState.Failed;
                StartFailed(group, result);
                break;
            default:
                StopFailed(group, result);
                break;
        }

        ReleaseStops();
    }

    private static int Dispensability(LocalGroup group) => !group.Idle ? 0 : group.Word.FailCount > 0 ? 1 : 2;

    /// <summary>The same array for as long as nothing changes.</summary>
    public ImmutableArray<GroupEntry> Words()
    {
        // Groups that a revision removed may still be stopping beside 255 new ones. A group that is left out counts as stopped.
        var told = _all.Length <= HeartbeatCodec.MaxGroups ? _all : [.. _all.OrderBy(Dispensability).Take(HeartbeatCodec.MaxGroups)];
        var same = _words.Length == told.Length;
        for (var i = 0; same && i < told.Length; i++)
            same = _words[i] == told[i].Word;
        return same ? _words : _words = [.. told.Select(group => group.Word)];
    }
}
