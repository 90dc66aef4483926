using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Configuration;

/// <summary>What bounds a hold.</summary>
internal enum HoldBound
{
    /// <summary><see cref="Timing.HoldMs"/>.</summary>
    Setting,

    /// <summary>The group has only VIPs, directors and routes.</summary>
    NoService,

    /// <summary>Another node may start it, or act as a primary, without proof that this one has stopped.</summary>
    NoProofAwaited,

    /// <summary>The node would survive its fencing, with stale caches.</summary>
    FabricFencing,

    /// <summary>The stop has to end before the reset.</summary>
    Watchdog,

    /// <summary>Clients that bypass the VIP could write what the next primary lacks.</summary>
    AsynchronousPrimary,
}

internal readonly record struct HoldLimit(TimeSpan Length, HoldBound Bound);

/// <summary>How long a node without a lease may keep a group's services running. See "Holding services" in docs/dev/protocol.md.</summary>
internal static class HoldLimits
{
    private static readonly TimeSpan ForAsynchronousPrimary = TimeSpan.FromSeconds(5);

    /// <summary>What a node reports for the default timeout of 10 s. A database's stop can need all of that.</summary>
    private static readonly TimeSpan ShortestWatchdog = TimeSpan.FromSeconds(11);

    public static TimeSpan Declared(ClusterTopology topology) => TimeSpan.FromMilliseconds(topology.Timing.HoldMs ?? Timing.DefaultHoldMs);

    /// <param name="watchdog">As the node reports it; zero: it has none.</param>
    /// <param name="isSynchronous">By a clone's name: its primary is known to acknowledge nothing that its successor would lack.</param>
    public static HoldLimit Of(ClusterTopology topology, Group group, string node, TimeSpan watchdog, Func<string, bool> isSynchronous)
    {
        if (!GroupServices.AnyIn(group))
            return new(TimeSpan.Zero, HoldBound.NoService);
        List<HoldLimit> limits = [new(Declared(topology), HoldBound.Setting)];
        var services = WithRequired(topology, group).FindAll(GroupServices.AnyIn);
        if (!services.TrueForAll(service => IsProofAwaited(topology, service)))
            limits.Add(new(TimeSpan.Zero, HoldBound.NoProofAwaited));
        if (topology.FenceDevices.Any(device => device.Nodes.Contains(node, StringComparer.Ordinal) && LeavesNodeRunning(device)))
            limits.Add(new(TimeSpan.Zero, HoldBound.FabricFencing));
        limits.Add(new(UnderWatchdog(watchdog), HoldBound.Watchdog));
        var roles = services.SelectMany(service => service.Resources).OfType<PrimaryResource>();
        if (roles.Any(role => !isSynchronous(role.Of) && !IsReplicatedDisk(topology, role.Of)))
            limits.Add(new(ForAsynchronousPrimary, HoldBound.AsynchronousPrimary));
        return limits.MinBy(limit => limit.Length);
    }

    public static TimeSpan UnderWatchdog(TimeSpan watchdog)
    {
        if (watchdog == TimeSpan.Zero)
            return TimeSpan.MaxValue;
        return watchdog > ShortestWatchdog ? (watchdog - ShortestWatchdog) / 2 : TimeSpan.Zero;
    }

    public static bool IsProofAwaited(ClusterTopology topology, Group group)
    {
        if (!group.OnEveryMember)
            return group.Takeover != TakeoverPolicy.Timeout && group.Resources.Any(GroupTakeover.OutlivesAgent);
        var severalPrimaries = topology.Groups.SelectMany(other => other.Resources).OfType<PrimaryResource>().Where(r => r.OnEveryMember);
        return !severalPrimaries.Any(role => group.Resources.Any(resource => resource.Name == role.Name || resource.Name == role.Of));
    }

    private static bool LeavesNodeRunning(FenceDevice device) =>
        device.Unfence == true || FenceParameters.IsFabric(device with { Agent = device.Agent.Split('/')[^1] });

    /// <summary>DRBD's handler freezes the writes of a primary without quorum.</summary>
    private static bool IsReplicatedDisk(ClusterTopology topology, string clone) =>
        ReplicatedDisk.In(topology).Any(disk => disk.Resource.Name == clone);

    /// <summary>The group, and those without which it does not run.</summary>
    private static List<Group> WithRequired(ClusterTopology topology, Group group)
    {
        List<Group> found = [group];
        for (var i = 0; i < found.Count; i++)
        {
            var required = found[i].Constraints.Where(GroupServices.IsRequirement).ToList();
            var further = topology.Groups.Where(other => required.Exists(c => c.Group == other.Name) && !found.Contains(other)).ToList();
            found.AddRange(further);
        }

        return found;
    }
}
