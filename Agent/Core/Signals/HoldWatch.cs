using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Signals;

/// <summary>Samples <c>holds</c> for each group after every turn of the loop, and dates the failures of resources. For the loop's thread.</summary>
internal sealed class HoldWatch(SignalLog log, GroupRunner runner, PlannedStops stops, ILease lease)
{
    /// <summary>A loop that wakes later than this after its lease's end may have been frozen with the whole machine.</summary>
    private static readonly TimeSpan Punctual = TimeSpan.FromMilliseconds(50);

    /// <summary>The kernel reports a lost carrier or address within this time.</summary>
    private static readonly TimeSpan KernelDelay = TimeSpan.FromMilliseconds(100);

    private readonly OrderedDictionary<string, WatchedGroup> _groups = new(StringComparer.Ordinal);
    private IReadOnlyList<Group> _declared = [];
    private Instant _lookedAt = Instant.Past;
    private Instant _leaseEnd = Instant.Past;
    private TimeSpan _longestSleep = TimeSpan.FromMinutes(1);

    /// <summary>The last time in which the loop stood still, and so noticed nothing.</summary>
    private (Instant From, Instant To) _stall = (Instant.Past, Instant.Past);

    public void Follow(ClusterTopology topology)
    {
        _declared = EnabledResources.Of(topology).Groups;
        _longestSleep = TimeSpan.FromMilliseconds(2 * topology.Timing.KeepaliveMs) + Punctual;
        foreach (var (name, group) in _groups.ToList())
        {
            group.Declared = null;
            if (group.Presence == Presence.Absent && !_declared.Any(one => one.Name == name))
                _groups.Remove(name);
        }

        // A clone without a VIP neither moves nor has clients that a node could tell of.
        foreach (var declared in _declared.Where(group => !group.OnEveryMember || group.Resources.Any(one => one is IpResource)))
        {
            _groups.TryAdd(declared.Name, new(log, declared.Name));
            _groups[declared.Name].Declared = declared;
        }

        log.Retire(key => WatchedGroup.Samples(key) && !_groups.ContainsKey(Subjects.Parse(key.Subject).Name), lease.Now);
    }

    public void Failed(GroupFailure failure)
    {
        var group = _declared.FirstOrDefault(one => one.Name == failure.Group);
        var resource = group?.Resources.FirstOrDefault(one => one.Name == failure.Resource);
        if (group is null || resource is null || resource.OnFail == FailureAction.Ignore || group.Unmanaged == true)
            return;
        var now = lease.Now;
        NoteStall(now);
        var wellAt = BeforeStall(WellAt(failure, resource, now));
        var mayHeal = resource is IpResource;
        var detail = Sentence.Text($"{failure.Resource} has failed on {log.Node}: {failure.Error}");
        _groups.GetValueOrDefault(group.Name)?.Fail(SignalValue.Bad, wellAt, now, detail, mayHeal);
        foreach (var follower in _declared.Where(other => Needs(other, group)))
            _groups.GetValueOrDefault(follower.Name)?.Fail(SignalValue.Doubtful, wellAt, now, detail, mayHeal);
    }

    public void Hear(EmitEvent said)
    {
        if (said.Kind is EventKind.CopyFound or EventKind.CopyAdopted)
            _groups.GetValueOrDefault(said.Data["group"])?.FindCopy(lease.Now);
    }

    /// <param name="began">When the turn began. Until then nothing has changed, except that the lease may have ended.</param>
    public void Look(Instant began)
    {
        var now = lease.Now;
        NoteStall(began);
        var servedUntil = began < _leaseEnd ? began : LastLeased(began);
        for (var i = 0; i < _groups.Count; i++)
        {
            var (name, group) = _groups.GetAt(i);
            var presence = runner.PresenceOf(name, now);
            if (presence == Presence.Serving && stops.IsLeaving(name))
                presence = Presence.Partial;
            var noticedAfter = presence == Presence.WithoutCarrier ? KernelDelay : TimeSpan.Zero;
            group.Confirm(began == _stall.To ? _stall.From : servedUntil - noticedAfter, began);
            var hasLostCarrier = presence == Presence.WithoutCarrier && group.Presence != presence;
            var fault = hasLostCarrier ? Sentence.Text(runner.LinkTroubleOf(name)) : null;
            group.Sample(presence, runner.IsStopping(name), fault, now);
        }

        _lookedAt = now;
        _leaseEnd = lease.End;
        log.Flush(now);
    }

    /// <summary>A database's copy has a monitor of its own, whose last result the resource's monitor only repeats.</summary>
    private static Instant WellAt(GroupFailure failure, Resource resource, Instant now)
    {
        var interval = TimeSpan.FromMilliseconds(resource.MonitorIntervalMs);
        if (resource is IpResource)
            return (failure.WellAt ?? now) - KernelDelay;
        if (failure.WellAt is not { } wellAt)
            return now - interval;
        return resource is PrimaryResource or OcfResource { Promotable: true } ? wellAt - interval : wellAt;
    }

    private static bool Needs(Group follower, Group group) =>
        follower.Constraints.Any(constraint => constraint.Group == group.Name && GroupServices.IsRequirement(constraint))
        || follower.Resources.OfType<PrimaryResource>().Any(role => group.Resources.Any(clone => clone.Name == role.Of));

    private void NoteStall(Instant now)
    {
        if (_lookedAt != Instant.Past && now - _lookedAt > _longestSleep)
            _stall = (_lookedAt, now);
    }

    /// <summary>What has broken during a stall may be found only by the first renewal after it.</summary>
    private Instant BeforeStall(Instant at) => at - _longestSleep <= _stall.To ? Instant.Min(at, _stall.From) : at;

    private Instant LastLeased(Instant began) => began - _leaseEnd < Punctual ? Instant.Max(_leaseEnd, _lookedAt) : _lookedAt;
}
