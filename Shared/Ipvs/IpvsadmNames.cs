using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Shared.Ipvs;

/// <summary>How addresses and ports are written in a listing: as numbers (-n), or by the names this machine knows for them.</summary>
/// <param name="Host">Null: it has no name.</param>
/// <param name="Port">The name of a port of a protocol, as in <c>/etc/services</c>; null: it has none.</param>
public sealed record IpvsadmNames(Func<IPAddress, string?> Host, Func<ushort, IpvsProtocol, string?> Port)
{
    public static readonly IpvsadmNames Numeric = new(_ => null, (_, _) => null);

    /// <summary>address:port, [address]:port. Ports of a firewall mark belong to no protocol and stay numbers.</summary>
    public string Endpoint(IPAddress address, ushort port, IpvsProtocol? protocol)
    {
        var host = Host(address) ?? address.ToString();
        var name = (protocol is { } known ? Port(port, known) : null) ?? port.ToString(CultureInfo.InvariantCulture);
        return address.AddressFamily is AddressFamily.InterNetworkV6 ? $"[{host}]:{name}" : $"{host}:{name}";
    }

    public string Local(IpvsServiceKey key) => key.Fwmark != 0 ? IpvsadmText.Local(key) : Endpoint(key.Address!, key.Port, key.Protocol);

    public string Remote(IpvsServiceKey service, IpvsDestinationKey key) => Endpoint(key.Address, key.Port, service.Fwmark != 0 ? null : service.Protocol);
}
