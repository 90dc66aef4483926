using System.Net;
using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Netlink;
using static ClusterPortal.Agent.Linux.Netlink.SocketMessage;

namespace ClusterPortal.Agent.Linux.Resets;

/// <summary>The TCP connections that programs of this host have open (sock_diag(7)).</summary>
public sealed class TcpSockets : IDisposable
{
    private const int BatchLength = 64;

    private readonly NetlinkClient _client = new(Protocol);

    /// <param name="matches">Gets the local end of each connection.</param>
    public bool Any(Func<IPEndPoint, bool> matches) => List(matches).Count > 0;

    /// <summary>The kernel sends each peer a reset, and the local program gets ECONNABORTED. Answers how many there were.</summary>
    /// <exception cref="KernelException">For example, the kernel lacks CONFIG_INET_DIAG_DESTROY.</exception>
    public int Abort(Func<IPEndPoint, bool> matches, Func<bool> mayGoOn)
    {
        const string asked = "reset TCP connections";
        var aborted = 0;
        foreach (var batch in List(matches).Chunk(BatchLength).TakeWhile(_ => mayGoOn()))
        {
            var refusals = new List<NetlinkAnswer>();
            _client.Exchange(batch.Length, (request, sequence) =>
            {
                request.Writer();
                foreach (var (i, socket) in batch.Index())
                    Write(request, Destroy, i == batch.Length - 1 ? NetlinkConstants.Acknowledge : default, sequence + (uint)i, socket);
            }, (_, answer) => refusals.Add(answer), asked);
            foreach (var refusal in refusals.Where(answer => answer.Errno != Errno.NoEntry))
                refusal.OrThrow(asked);
            aborted += batch.Length - refusals.Count;
        }

        return aborted;
    }

    public void Dispose() => _client.Dispose();

    private static void Write(NetlinkRequest request, ushort type, ushort flags, uint sequence, Found socket)
    {
        var writer = request.Continue();
        using (writer.Message(type, (ushort)(NetlinkConstants.Request | flags), sequence))
            writer.Header(new Request { Family = socket.Family, Protocol = Tcp, States = OpenStates, Id = socket.Id });
    }

    private static Found? Read(NetlinkMessage message, Func<IPEndPoint, bool> matches)
    {
        var answer = message.Header<Answer>();
        return matches(answer.Local) ? new(answer.Family, answer.Id) : null;
    }

    private List<Found> List(Func<IPEndPoint, bool> matches) =>
    [
        .. new[] { IPv4, IPv6 }.SelectMany(family => _client.Collect((request, sequence) =>
        {
            request.Writer();
            Write(request, ByFamily, NetlinkConstants.Dump, sequence, new(family, default));
        }, message => Read(message, matches), "list the TCP connections")),
    ];

    private sealed record Found(byte Family, SocketId Id);
}
