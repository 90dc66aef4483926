using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>What administrators, network managers and cables do to a host while its agent runs.</summary>
public sealed partial class Machine
{
    /// <value>Counts from the next start of the machine.</value>
    public bool HasEbpf { get; set; } = true;

    /// <value>Of the interface that has the VIPs and routes. Heartbeats end only with <see cref="PullCables"/>.</value>
    public LinkState Link { get; private set; }

    /// <summary>A client gets an answer from this machine, or would but for a carrier that the VIP does not track.</summary>
    public bool Serves(IpResource vip)
    {
        if (PortFault != PortFault.None)
            return false;
        if (vip.OnEveryMember)
            return Link == LinkState.Up && Healthy && Agent!.Anycast.Contains(vip.Address, StringComparer.Ordinal);
        return (Link == LinkState.Up || (Link == LinkState.NoCarrier && vip.TrackCarrier == false))
            && Kernel.Answers(IPAddress.Parse(vip.Address), Now);
    }

    /// <summary><c>nft flush ruleset</c>.</summary>
    public void ReloadFirewall()
    {
        cluster.Trace.Write(name, $"FIREWALL RELOAD");
        Kernel.Flushed = Kernel.FlushUnseen = true;
        Agent?.FilterFlushed();
    }

    /// <summary><c>tc qdisc del</c>, or a new interface. An agent that runs attaches its programs at once.</summary>
    public void BareInterface()
    {
        cluster.Trace.Write(name, $"AN INTERFACE WITHOUT TC FILTERS");
        Kernel.BareInterface = Kernel.Ebpf is not null;
        Agent?.Guarded(() => Kernel.BareInterface = false);
    }

    public void RemoveAddresses()
    {
        cluster.Trace.Write(name, $"ADDRESSES REMOVED");
        Kernel.Addresses.Clear();
        Agent?.AddressesRemoved();
    }

    public void RemoveRoutes()
    {
        cluster.Trace.Write(name, $"ROUTES REMOVED");
        if (Kernel.Services.RemoveWhere(service => service.StartsWith("route ", StringComparison.Ordinal)) > 0)
            Agent?.RoutesRemoved();
    }

    /// <summary>It ends without the agent, for example because an administrator kills it.</summary>
    public void End(string resource)
    {
        cluster.Trace.Write(name, $"{resource} ENDS");
        cluster.Troubles.End(name, resource);
        foreach (var ended in Topology.Groups.SelectMany(group => group.Resources).Where(r => r.Name == resource))
        {
            Kernel.Services.Remove(ended.Identity);
            Agent?.ResourceEnded(ended);
        }
    }

    /// <summary>The result of an agent's stop command: null, or why the resource may still run.</summary>
    internal string? Stop(string group, Resource resource)
    {
        var stays = Kernel.Services.Contains(resource.Identity) || !cluster.Troubles.HasEnded(name, resource.Name);
        var error = resource is OcfResource && Kernel.Services.Contains("primary " + resource.Name) ? "it is primary"
            : stays ? cluster.Troubles.Stop(name, resource.Name) : null;
        if (error is not null)
            return error;
        if (resource is OcfResource { Promotable: true })
            cluster.Drbd?.Stop(this);
        Kernel.Services.Remove(resource.Identity);
        Kernel.Records.Remove(group, resource);
        return null;
    }

    public void StartByHand(string resource)
    {
        cluster.Trace.Write(name, $"{resource} IS STARTED BY HAND");
        var identity = Topology.Groups.SelectMany(group => group.Resources).First(r => r.Name == resource).Identity;
        Kernel.Services.Add(identity);
        Kernel.ByHand.Add(identity);
    }

    public void SetLink(LinkState state)
    {
        if (!Unplugged)
            ChangeLink(state);
    }

    private void ChangeLink(LinkState state)
    {
        if (state == Link)
            return;
        cluster.Trace.Write(name, $"LINK {state}");
        Link = state;
        Agent?.LinkChanged();
        if (state != LinkState.Missing)
            return;
        RemoveAddresses();
        RemoveRoutes();
    }
}
