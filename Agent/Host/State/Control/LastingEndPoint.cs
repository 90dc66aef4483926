using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Agent.Host.State.Control;

/// <summary>A socket bound to a <see cref="UnixDomainSocketEndPoint"/> deletes its file on closing. With this it does not.</summary>
internal sealed class LastingEndPoint(string path) : EndPoint
{
    private readonly UnixDomainSocketEndPoint _address = new(path);

    public override AddressFamily AddressFamily => AddressFamily.Unix;

    public override SocketAddress Serialize() => _address.Serialize();

    public override EndPoint Create(SocketAddress socketAddress) => _address.Create(socketAddress);
}
