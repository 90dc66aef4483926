using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Benchmarks.Checks;

/// <summary>Stands for all real servers: accepts on every loopback address, and answers every request with a short page.</summary>
internal static class AnsweringServer
{
    /// <summary>The kernel queues 4,096 connections for each.</summary>
    public const int Ports = 10;


    private static readonly byte[] Page = "HTTP/1.1 200 OK\r\nContent-Length: 9\r\nConnection: close\r\n\r\ntest Page"u8.ToArray();

    public static Task RunAsync(int firstPort) => Task.WhenAll(Enumerable.Range(firstPort, Ports).Select(ListenAsync));

    private static async Task ListenAsync(int port)
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Any, port));
        listener.Listen(4096);
        while (true)
            _ = AnswerAsync(await listener.AcceptAsync());
    }

    private static async Task AnswerAsync(Socket peer)
    {
        using (peer)
        {
            try
            {
                if (await peer.ReceiveAsync(new byte[1024]) > 0)
                    await peer.SendAsync(Page);
            }
            catch (SocketException)
            {
                // The check has gone.
            }
        }
    }
}
