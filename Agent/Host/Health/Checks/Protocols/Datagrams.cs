using System.Net;
using System.Net.Sockets;

namespace ClusterPortal.Agent.Host.Health.Checks.Protocols;

/// <summary>Question and answer over UDP.</summary>
internal static class Datagrams
{
    private const int Longest = 8 * 1024;

    /// <summary>One lost packet is no failure: the question is repeated this often.</summary>
    private static readonly TimeSpan Repeat = TimeSpan.FromSeconds(1);

    /// <param name="attempt">Whose server is asked.</param>
    /// <param name="question">Made when the own address is known.</param>
    /// <param name="read">Null: this is no answer to the question, and the next one is waited for.</param>
    public static async Task<T> AskAsync<T>(Attempt attempt, Func<IPEndPoint, byte[]> question, Func<ReadOnlyMemory<byte>, T?> read)
        where T : class
    {
        // Connected, so that only the server itself is heard, and a closed port is an error at once.
        using var socket = new Socket(attempt.Target.Server.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        await socket.ConnectAsync(attempt.Target.Server, attempt.Deadline);
        var asked = question((IPEndPoint)socket.LocalEndPoint!);
        var buffer = new byte[Longest];
        await socket.SendAsync(asked, attempt.Deadline);
        var receiving = socket.ReceiveAsync(buffer, attempt.Deadline).AsTask();
        while (true)
        {
            try
            {
                if (read(buffer.AsMemory(0, await receiving.WaitAsync(Repeat, attempt.Time, attempt.Deadline))) is { } answer)
                    return answer;
                receiving = socket.ReceiveAsync(buffer, attempt.Deadline).AsTask();
            }
            catch (TimeoutException)
            {
                await socket.SendAsync(asked, attempt.Deadline);
            }
        }
    }
}
