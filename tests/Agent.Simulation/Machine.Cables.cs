using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Simulation.Hosts;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>Its cables: one for the VIPs and one for heartbeats, unless the cluster has both on one interface.</summary>
public sealed partial class Machine
{
    private int _pulls;

    /// <value>From <see cref="PullCables"/> until the switch forwards again.</value>
    public bool Unplugged { get; private set; }

    /// <value>True time.</value>
    public long UnpluggedAt { get; private set; }

    /// <value>
    /// It runs no service, and only VIPs that it gives up with the carrier. Anything else would be the split that a pair accepts, as would
    /// a node whose VIPs' link was already down while it heard its peer.
    /// </value>
    public bool LetsGoWithoutCables => Link == LinkState.Up && !Unplugged && (!Powered || (Healthy && Declared
        && !Topology.Nodes.Any(node => node.Maintenance) && Topology.Groups.All(group => group.Unmanaged != true)
        && (Agent!.Core.Report(Now).Groups.All(group => group.State.IsIdle() && Kernel.Open.Count == 0)
            || cluster.Revisions.SelectMany(revision => revision.Groups).SelectMany(group => group.Resources)
                .All(resource => resource is DirectorResource or RouteResource or IpResource { TrackCarrier: not false }))));

    private bool HeartbeatCarrier { get; set; } = true;

    internal LinksChanged Links => new(cluster.OneInterface
        ? [new HostLink(SimulatedAddresses.Interface, Link == LinkState.Up, Heartbeats: true, Clients: true)]
        : [
            new HostLink(SimulatedAddresses.Interface, Link == LinkState.Up, Heartbeats: false, Clients: true),
            new HostLink("eth1", HeartbeatCarrier, Heartbeats: true, Clients: false),
        ]);

    /// <value>What the switch port of the VIPs' interface drops, although it has a carrier. The first heartbeat path uses it too.</value>
    public PortFault PortFault { get; private set; }

    public void SetPortFault(PortFault fault)
    {
        cluster.Trace.Write(name, $"SWITCH PORT {fault}");
        PortFault = fault;
        foreach (var other in cluster.Machines.Where(machine => machine != this))
        {
            cluster.Network.Set(index, other.Index, path: 0, open: Passes(this, other));
            cluster.Network.Set(other.Index, index, path: 0, open: Passes(other, this));
        }

        Agent?.WatchPort();

        static bool Passes(Machine from, Machine to) => !from.PortFault.HasFlag(PortFault.Mute) && !to.PortFault.HasFlag(PortFault.Deaf);
    }

    public void PullCables()
    {
        cluster.Trace.Write(name, $"CABLES PULLED");
        (Unplugged, UnpluggedAt, _pulls) = (true, cluster.Scheduler.Now, _pulls + 1);
        cluster.Network.Detach(index, detached: true);
        SetHeartbeatCarrier(false);
        ChangeLink(LinkState.NoCarrier);
    }

    /// <summary>The VIPs' carrier returns now, that of the heartbeats halfway to the moment from which the switch forwards.</summary>
    public void PlugCables(TimeSpan forwardsAfter)
    {
        if (!Unplugged)
            return;
        var pull = ++_pulls;
        ChangeLink(LinkState.Up);
        After(forwardsAfter / 2, () => SetHeartbeatCarrier(true));
        After(forwardsAfter, () =>
        {
            cluster.Trace.Write(name, $"its switch ports forward");
            SetHeartbeatCarrier(true);
            Unplugged = false;
            cluster.Network.Detach(index, detached: false);
        });

        void After(TimeSpan time, Action action) => cluster.Scheduler.After(time, () =>
        {
            if (pull == _pulls)
                action();
        });
    }

    /// <summary>By itself, it changes as that of a cross-over cable does when the peer is switched off or boots.</summary>
    public void SetHeartbeatCarrier(bool carrier)
    {
        HeartbeatCarrier = carrier;
        Agent?.Enqueue(Links);
    }
}

[Flags]
public enum PortFault
{
    None = 0,
    Deaf = 1,
    Mute = 2,
    Silent = Deaf | Mute,
}
