using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Tests.Support;

/// <summary>Each server of a test has a loopback address of its own, so that no port is ever taken by somebody else.</summary>
public static class Loopback
{
    private static int _last;

    /// <summary>127.x.y.z, with x from the process id. A run has hundreds of servers, so y and z count them.</summary>
    public static IPAddress Next()
    {
        var (number, process) = (Interlocked.Increment(ref _last), 1 + Environment.ProcessId % 250);
        return new IPAddress([127, (byte)process, (byte)(number / 250), (byte)(1 + number % 250)]);
    }

    public static bool Answers(IPEndPoint server)
    {
        using var socket = new Socket(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Connect(server);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
