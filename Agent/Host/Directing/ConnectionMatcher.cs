using System.Net;
using System.Net.Sockets;
using System.Text;
using ClusterPortal.Agent.Linux.Ipvs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>Selects the connection table's lines that belong to one service and pass a filter, without allocating.</summary>
internal sealed class ConnectionMatcher
{
    private const int FtpPort = 21;

    private readonly IpvsServiceKey _service;
    private readonly UInt128 _vip;
    private readonly HashSet<UInt128> _servers;
    private readonly HashSet<(IpvsProtocol Protocol, RawEndpoint Endpoint)> _otherServices;
    private readonly UInt128 _clientNetwork;
    private readonly UInt128 _clientMask;
    private readonly RawEndpoint? _server;
    private readonly string? _state;

    /// <exception cref="FormatException">The filter's client is no network, or its real server no address.</exception>
    public ConnectionMatcher(ClusterTopology topology, VirtualService service, ConnectionFilter filter)
    {
        _service = IpvsCompiler.Key(service);
        _vip = RawEndpoint.AddressOf(_service.Address ?? IPAddress.None);
        var servers = service.RealServers.Select(server => server.Address).Append(service.Fallback?.Address).OfType<string>();
        _servers = [.. servers.Select(IPAddress.Parse).Select(RawEndpoint.AddressOf)];
        var others = topology.VirtualServices.Where(other => other.Name != service.Name && other.Fwmark is null).Select(IpvsCompiler.Key);
        _otherServices = [.. others.Select(key => (key.Protocol, new RawEndpoint(RawEndpoint.AddressOf(key.Address!), key.Port)))];
        _state = filter.State;
        if (filter.Client is { } client)
        {
            var network = IPNetwork.Parse(client);
            var hostBits = (network.BaseAddress.AddressFamily is AddressFamily.InterNetwork ? 32 : 128) - network.PrefixLength;
            _clientMask = hostBits == 128 ? UInt128.Zero : UInt128.MaxValue << hostBits;
            _clientNetwork = RawEndpoint.AddressOf(network.BaseAddress);
        }

        if (filter.RealServer is { } named)
        {
            var server = IPEndPoint.Parse(named);
            _server = new RawEndpoint(RawEndpoint.AddressOf(server.Address), (ushort)server.Port);
        }
    }

    /// <value>A mark and port 0 cover every port, and FTP's data connections go to any.</value>
    private bool TakesAnyPort => _service.Port is 0 or FtpPort;

    public bool Matches(ConnectionLine line) =>
        IsOfService(line)
        && (line.Client.Address & _clientMask) == _clientNetwork
        && IsOnServer(line.Destination)
        && (_state is null || Ascii.EqualsIgnoreCase(line.State, _state));

    private bool IsOnServer(RawEndpoint destination) => _server is not { } server
        || (destination.Address == server.Address && (server.Port == 0 || destination.Port == server.Port || TakesAnyPort));

    private bool IsOfService(ConnectionLine line)
    {
        if (ProtocolOf(line.Protocol) is not { } protocol)
            return _service.Fwmark != 0 && MarkOf(line.Virtual) == _service.Fwmark;
        if (_otherServices.Contains((protocol, line.Virtual)))
            return false;
        // The table does not show a connection's mark, so its real server has to tell.
        if (_service.Fwmark != 0)
            return _servers.Contains(line.Destination.Address);
        return protocol == _service.Protocol && line.Virtual.Address == _vip && (line.Virtual.Port == _service.Port || TakesAnyPort);
    }

    /// <summary>The persistence entry of a mark has the protocol IP, and the mark in the first four bytes of its virtual address.</summary>
    private uint MarkOf(RawEndpoint place) => (uint)(_service.Ipv6 ? place.Address >> 96 : place.Address);

    private static IpvsProtocol? ProtocolOf(ReadOnlySpan<byte> name)
    {
        if (name.SequenceEqual("TCP"u8))
            return IpvsProtocol.Tcp;
        if (name.SequenceEqual("UDP"u8))
            return IpvsProtocol.Udp;
        return name.SequenceEqual("SCTP"u8) ? IpvsProtocol.Sctp : null;
    }
}
