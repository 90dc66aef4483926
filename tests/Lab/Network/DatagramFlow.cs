using System.Net;
using System.Net.Sockets;
using System.Text;

namespace ClusterPortal.Lab.Tests.Network;

/// <summary>A client of a <see cref="NamedDatagramServer"/> that keeps its source port, as syslog, SIP and VPN clients do.</summary>
internal sealed class DatagramFlow(LabHost client, string address, int port) : IDisposable
{
    private readonly UdpClient _socket = client.Do(() => new UdpClient(0, AddressFamily.InterNetwork));

    /// <summary>Who answers one datagram; <c>nobody</c> after half a second.</summary>
    public string Ask()
    {
        IPEndPoint? from = null;
        while (_socket.Available > 0)
            _socket.Receive(ref from);
        _socket.Send("who?"u8, new IPEndPoint(IPAddress.Parse(address), port));
        return _socket.Client.Poll(TimeSpan.FromMilliseconds(500), SelectMode.SelectRead)
            ? Encoding.ASCII.GetString(_socket.Receive(ref from))
            : "nobody";
    }

    /// <summary>Asks until somebody answers.</summary>
    public string Server()
    {
        var server = "";
        Wait.Until(() => (server = Ask()) != "nobody", "the flow is answered");
        return server;
    }

    public void Dispose() => _socket.Dispose();
}
