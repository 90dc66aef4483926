using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Benchmarks.Reliability;

/// <summary>Sends datagrams from the client to the VIP, and sees which director receives them.</summary>
internal sealed class VipProbe(TestNetwork network) : IDisposable
{
    public const int Port = 7000;

    private readonly Socket _client = Open(network.Host(network.Client));
    private readonly Socket[] _directors = [Open(network.Host(1)), Open(network.Host(2))];
    private readonly SocketAddress _vip = new IPEndPoint(AgentCluster.Vip, Port).Serialize();
    private readonly byte[] _datagram = new byte[1];

    /// <summary>The host receives a new datagram within that time.</summary>
    public bool Reaches(int host, TimeSpan within)
    {
        var director = _directors[host - 1];
        while (director.Available > 0)
            director.Receive(_datagram);
        _client.SendTo(_datagram, SocketFlags.None, _vip);
        return director.Poll(within, SelectMode.SelectRead);
    }

    /// <summary>In ms, from now until the second director receives.</summary>
    public double TimeToTakeover()
    {
        var clock = Stopwatch.StartNew();
        while (!Reaches(2, TimeSpan.FromMilliseconds(1)))
        {
            if (clock.Elapsed > Wait.Patience)
                throw new TimeoutException("The second director does not take over.");
        }

        return clock.Elapsed.TotalMilliseconds;
    }

    public void Dispose()
    {
        _client.Dispose();
        Array.ForEach(_directors, socket => socket.Dispose());
    }

    private static Socket Open(string space)
    {
        using var there = new NamespaceThread(space);
        var socket = there.Run(() => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp));
        socket.Bind(new IPEndPoint(IPAddress.Any, Port));
        return socket;
    }
}
