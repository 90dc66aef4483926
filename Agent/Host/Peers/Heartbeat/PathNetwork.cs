using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Peers.Heartbeat;

/// <summary>Finds the interface of a path that names its network instead, as corosync's bindnetaddr does.</summary>
internal static class PathNetwork
{
    /// <summary>
    /// The interface with the most specific network that holds the address. A VIP without a network of its own does not count.
    /// </summary>
    /// <exception cref="SocketException">There is none yet.</exception>
    public static string InterfaceOf(string network)
    {
        var wanted = IPAddress.Parse(network);
        var candidates =
            from link in NetworkInterface.GetAllNetworkInterfaces()
            where link.NetworkInterfaceType != NetworkInterfaceType.Loopback
            from own in link.GetIPProperties().UnicastAddresses
            where own.Address.AddressFamily == AddressFamily.InterNetwork && own.PrefixLength is > 0 and < 32
                && new IPNetwork(own.Address, own.PrefixLength).Contains(wanted)
            orderby own.PrefixLength descending
            select link.Name.Split(':')[0]; // an address with a label appears as eth0:1
        return candidates.FirstOrDefault() ?? throw new SocketException(
            (int)SocketError.AddressNotAvailable, Sentence.Text($"no interface is on the network of {network}"));
    }
}
