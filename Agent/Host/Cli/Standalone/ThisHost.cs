using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>Finds this host's name and addresses, so that an administrator need not type them.</summary>
internal static class ThisHost
{
    /// <summary>The address from which this host reaches another. No packet is sent.</summary>
    public static IPAddress AddressTowards(IPAddress peer)
    {
        try
        {
            using var socket = new Socket(peer.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(peer, 694);
            return ((IPEndPoint)socket.LocalEndPoint!).Address;
        }
        catch (SocketException e)
        {
            throw new AgentException($"This host has no route to {peer}. Check that address.", e);
        }
    }

    /// <summary>The interface in whose network an address lies; null: none.</summary>
    public static string? InterfaceFor(IPAddress address) => Addresses().Where(own => own.Network.Contains(address))
        .OrderByDescending(own => own.Network.PrefixLength).Select(own => own.Interface).FirstOrDefault();

    /// <summary>This host's own address in the network of a VIP. Peers that join later reach it there.</summary>
    public static IPAddress AddressBeside(IPAddress vip) => Addresses()
        .Where(own => own.Network.Contains(vip) && !own.Address.Equals(vip))
        .OrderByDescending(own => own.Network.PrefixLength).Select(own => own.Address).FirstOrDefault()
        ?? throw new AgentException($"{vip} is this host's only address in its network. Give --vip an address that no host has.");

    public static bool Has(IPAddress address) => Addresses().Any(own => own.Address.Equals(address));

    /// <summary>This host's node: by an address of its own, or by name if the topology gives the node no address. Null: none.</summary>
    /// <param name="named">What --node says, if anything.</param>
    public static string? NodeIn(ClusterTopology topology, string? named) => topology.Nodes
        .Where(node => node.Name == (named ?? node.Name))
        .FirstOrDefault(node => node.Addresses.Count > 0 ? node.Addresses.Any(own => Has(IPAddress.Parse(own.Address)))
            : named is not null || node.Name.Split('.')[0] == Environment.MachineName)?.Name;

    public static AgentException NotIn(ClusterTopology topology, string advice) => new($"This host is no node of cluster {topology.Name}, "
        + $"which has {string.Join(", ", topology.Nodes.Select(Describe))}. {advice}");

    private static string Describe(Node node) => string.Join(' ', node.Addresses.Select(own => own.Address).Prepend(node.Name));

    private static IEnumerable<(string Interface, IPAddress Address, IPNetwork Network)> Addresses() =>
        from link in NetworkInterface.GetAllNetworkInterfaces()
        from own in link.GetIPProperties().UnicastAddresses
        select (link.Name, own.Address, new IPNetwork(own.Address, own.PrefixLength));
}
