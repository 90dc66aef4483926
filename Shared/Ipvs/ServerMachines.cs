using System.Net;
using System.Runtime.CompilerServices;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Ipvs;

/// <summary>The real servers that have one address, in all virtual services.</summary>
/// <param name="Name">Names no other machine: its node, or else the one name of its servers, or else its address.</param>
public sealed record ServerMachine(string Name, IPAddress Address, bool IsNode, IReadOnlyList<RealServer> Servers)
{
    /// <value>A machine without an agent has no other record of being out of service.</value>
    public bool IsDrained => Servers.All(server => server.Drain);

    public bool Has(RealServer server) => IPAddress.TryParse(server.Address, out var address) && address.Equals(Address);
}

/// <summary>Groups a topology's real servers by address, because a machine is patched and fails as a whole.</summary>
public sealed class ServerMachines
{
    private static readonly ConditionalWeakTable<ClusterTopology, ServerMachines> Known = [];

    private readonly OrderedDictionary<IPAddress, ServerMachine> _byAddress = [];
    private readonly ILookup<string?, IPAddress> _addressesByName;

    private ServerMachines(ClusterTopology topology)
    {
        var servers = topology.VirtualServices.SelectMany(service => service.RealServers)
            .Where(server => IPAddress.TryParse(server.Address, out _)).ToList();
        _addressesByName = servers.ToLookup(server => server.Name, AddressOf, StringComparer.Ordinal);
        var nodes = new ServerNodes(topology);
        foreach (var alike in servers.GroupBy(AddressOf))
        {
            var node = nodes.Of(alike.First());
            _byAddress[alike.Key] = new(node ?? OwnName(alike) ?? alike.Key.ToString(), alike.Key, node is not null, [.. alike]);
        }
    }

    public IEnumerable<ServerMachine> All => _byAddress.Values;

    public static ServerMachines Of(ClusterTopology topology) => Known.GetValue(topology, static one => new(one));

    /// <summary>Null: no real server has this address.</summary>
    /// <param name="address">With or without a port.</param>
    public ServerMachine? At(string address) =>
        IPEndPoint.TryParse(address, out var endpoint) ? _byAddress.GetValueOrDefault(endpoint.Address) : null;

    /// <summary>The machines that a user may mean by a real server's name or address. Servers on several can have one name.</summary>
    public IReadOnlyList<ServerMachine> Called(string given)
    {
        if (_addressesByName.Contains(given))
            return [.. _addressesByName[given].Select(address => _byAddress[address]).DistinctBy(one => one.Name, StringComparer.Ordinal)];
        // IPAddress reads a mistyped 192.0.2 as 192.0.0.2.
        var isWhole = given.Count(letter => letter == '.') == 3 || given.Count(letter => letter == ':') > 1;
        return isWhole && At(given) is { } machine ? [machine] : [];
    }

    private static IPAddress AddressOf(RealServer server) => IPAddress.Parse(server.Address);

    private string? OwnName(IGrouping<IPAddress, RealServer> servers)
    {
        if (servers.Select(server => server.Name).OfType<string>().Distinct(StringComparer.Ordinal).ToList() is not [var name])
            return null;
        return _addressesByName[name].All(servers.Key.Equals) ? name : null;
    }
}
