using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using ClusterPortal.Benchmarks.Probes;

namespace ClusterPortal.Benchmarks.Routed;

/// <summary>
/// Sends UDP flows to the routed VIP, and counts what any node's socket receives. One flow would see only one ECMP path.
/// </summary>
internal static class FlowProbe
{
    private const int Flows = 32;
    private const int Port = 7000;
    private const int IntervalMs = 5;

    /// <summary>The time that the worst flow lost, in ms; infinite if it has not recovered when the watch ends.</summary>
    public static double Loss(RoutedCluster cluster, Action fault, TimeSpan watch)
    {
        var senders = Enumerable.Range(0, Flows).Select(_ => cluster.ClientSocket(SocketType.Dgram)).ToList();
        var servers = cluster.Nodes.Select(host => Listen(cluster.Network.Host(host))).ToList();
        try
        {
            var probe = Task.Factory.StartNew(
                () => Watch(senders, servers, watch), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            Thread.Sleep(RandomNumberGenerator.GetInt32(100, 750)); // at any phase of the heartbeats
            fault();
            return probe.GetAwaiter().GetResult();
        }
        finally
        {
            senders.Concat(servers).ToList().ForEach(socket => socket.Dispose());
        }
    }

    private static double Watch(List<Socket> senders, List<Socket> servers, TimeSpan watch)
    {
        OwnMachine.Pretend();
        var target = new IPEndPoint(IPAddress.Parse(RoutedCluster.Vip4).MapToIPv6(), Port).Serialize();
        // A round of lost datagrams is shorter than one that is delivered, so each counts with its own length.
        var (lengths, received, datagram, clock) = (new List<double>(), new HashSet<int>(), new byte[sizeof(int)], Stopwatch.StartNew());
        while (clock.Elapsed is var began && began < watch)
        {
            for (var flow = 0; flow < Flows; flow++)
                senders[flow].SendTo(BitConverter.GetBytes((lengths.Count * Flows) + flow), SocketFlags.None, target);
            Thread.Sleep(IntervalMs);
            foreach (var server in servers)
            {
                while (server.Available > 0 && server.Receive(datagram) == datagram.Length)
                    received.Add(BitConverter.ToInt32(datagram));
            }

            lengths.Add((clock.Elapsed - began).TotalMilliseconds);
        }

        return Enumerable.Range(0, Flows).Max(flow =>
        {
            var lost = lengths.Select((length, round) => received.Contains((round * Flows) + flow) ? 0 : length).ToList();
            return lost.TakeLast(10).All(length => length > 0) ? double.PositiveInfinity : lost.Sum();
        });
    }

    private static Socket Listen(string space)
    {
        using var there = new NamespaceThread(space);
        var socket = there.Run(() => new Socket(SocketType.Dgram, ProtocolType.Udp));
        socket.Bind(new IPEndPoint(IPAddress.IPv6Any, Port));
        return socket;
    }
}
