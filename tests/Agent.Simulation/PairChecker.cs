using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>
/// A pair has one owner whenever its nodes can hear each other. While the network is whole, <see cref="GateChecker"/> allows no second
/// owner at all. This adds what holds also in the runs that split it.
/// </summary>
internal sealed class PairChecker(Cluster cluster)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    /// <summary>For the agent to read the kernel's notification.</summary>
    private static readonly TimeSpan Notice = TimeSpan.FromMilliseconds(10);

    private long _excusedAt;
    private bool _isCounted;

    /// <summary>A node whose own cables are out, or do not forward yet, starts nothing that its peer runs.</summary>
    public static void Starts(AgentProcess process, GroupChange.Acquire start)
    {
        var (machine, now) = (process.Machine, process.Cluster.Scheduler.Now);
        if (!machine.Unplugged || now - Math.Max(machine.UnpluggedAt, process.ResumedAt) < Notice.Ticks
            || start is GroupChange.Append)
            return;
        foreach (var resource in start.Resources.Where(resource => resource is { Exclusive: true, OnEveryMember: false }))
        {
            if (process.Cluster.Machines.FirstOrDefault(other => other != machine && Runs(other, resource)) is { } owner)
                throw new InvariantException($"{machine.Name} starts {resource.Name} before it can hear {owner.Name} (invariant 1)");
        }
    }

    /// <summary>Once heartbeats have passed for two deadtimes and every stop has returned, no VIP answers on both nodes.</summary>
    public void Watch()
    {
        cluster.Scheduler.After(Interval, Watch);
        var (a, b) = (cluster.Machines[0], cluster.Machines[1]);
        if (!Hears(a, b) || !Hears(b, a)
            || a.Kernel.Open.FirstOrDefault(vip => a.Kernel.Answers(vip, a.Now) && b.Kernel.Answers(vip, b.Now)) is not { } twice)
        {
            (_excusedAt, _isCounted) = (cluster.Scheduler.Now, false);
            return;
        }

        if (cluster.Network.Weather is not { Loss.Of: 0, DelayMax.TotalMilliseconds: <= 1 } || IsHeldUp(a, twice) || IsHeldUp(b, twice))
        {
            (_excusedAt, _isCounted) = (cluster.Scheduler.Now, _isCounted || cluster.Exemptions.Excuse(Exemption.SlowMerge));
            return;
        }

        var allowed = TimeSpan.FromMilliseconds(2 * Math.Max(a.Topology.Timing.DeadtimeMs, b.Topology.Timing.DeadtimeMs));
        if (cluster.Scheduler.Now - _excusedAt > (allowed + (cluster.Speed.DiskMax * 2)).Ticks)
            throw new InvariantException($"{twice} answers on {a.Name} and on {b.Name}, which hear each other (invariant 1)");
    }

    private static bool Runs(Machine machine, Resource resource) => resource is IpResource vip
        ? machine.Kernel.Answers(IPAddress.Parse(vip.Address), machine.Now)
        : machine.Kernel.Services.Contains(resource.Identity);

    private bool Hears(Machine listener, Machine speaker) => listener.Healthy && cluster.Network.Open(speaker.Index, listener.Index)
        && listener.Keys.Holds(speaker.Keys.Held[speaker.Keys.SendWith].Id);

    /// <summary>A stop is under way or has failed, or the node lacks the revision that says which group has the VIP.</summary>
    private bool IsHeldUp(Machine machine, IPAddress vip)
    {
        var groups = GroupsOf.Vip(cluster, vip).SelectMany(group => GroupsOf.Dependents(cluster, group).Append(group)).ToList();
        return !Declared(machine.Topology).SequenceEqual(Declared(cluster.Topology), StringComparer.Ordinal)
            || machine.Agent!.Core.Report(machine.Now).Groups
                .Any(g => groups.Contains(g.Group) && g.State is GroupState.Starting or GroupState.Stopping or GroupState.Blocked);

        IEnumerable<string> Declared(ClusterTopology topology) => topology.Groups.Where(group => groups.Contains(group.Name))
            .SelectMany(group => group.Resources.Select(resource => resource.Identity).Prepend(group.Name))
            .Concat(topology.Nodes.Select(node => node.Name));
    }
}
