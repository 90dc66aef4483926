using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Tests.Support;

/// <summary>
/// TCP ports for servers that must be told theirs. They lie below the kernel's ephemeral range, so that no client and no server on port 0
/// takes one before its server has started or while it restarts.
/// </summary>
public static class Ports
{
    private const int First = 20_000, Ranges = 100, InRange = 100;

    /// <summary>Each keeps other test processes from a port until this one ends.</summary>
    private static readonly List<Socket> Reservations = [];

    public static int Reserve()
    {
        lock (Reservations)
        {
            var start = First + (Environment.ProcessId % Ranges * InRange);
            foreach (var port in Enumerable.Range(start, InRange).Where(IsFree))
            {
                var reservation = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
                if (TryBind(reservation, port))
                {
                    Reservations.Add(reservation);
                    return port;
                }

                reservation.Dispose();
            }

            throw new InvalidOperationException($"None of the {InRange} ports from {start} is free.");
        }
    }

    private static bool IsFree(int port)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        return TryBind(socket, port);
    }

    private static bool TryBind(Socket socket, int port)
    {
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
