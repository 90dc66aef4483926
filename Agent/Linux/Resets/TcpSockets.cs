using System.Buffers.Binary;
using System.Net;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Netlink;

namespace ClusterPortal.Agent.Linux.Resets;

/// <summary>The TCP connections that programs of this host have open (sock_diag(7)).</summary>
public sealed class TcpSockets : IDisposable
{
    private const int Protocol = 4; // NETLINK_SOCK_DIAG
    private const ushort ByFamily = 20, Destroy = 21; // linux/sock_diag.h
    private const byte IPv4 = 2, IPv6 = 10, Tcp = 6;
    private const int BatchLength = 64;

    /// <summary>ESTABLISHED, SYN_RECV, FIN_WAIT1 and CLOSE_WAIT: the peer may still wait for data.</summary>
    private const uint OpenStates = (1 << 1) | (1 << 3) | (1 << 4) | (1 << 8);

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
        ReadOnlySpan<byte> id = answer.Id;
        var address = new IPAddress(id.Slice(4, answer.Family == IPv6 ? 16 : 4));
        var local = new IPEndPoint(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address, BinaryPrimitives.ReadUInt16BigEndian(id));
        return matches(local) ? new(answer.Family, answer.Id) : null;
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

    /// <summary>struct inet_diag_sockid: the local and the remote port, both addresses, the interface and a cookie.</summary>
    [InlineArray(48)]
    private struct SocketId
    {
        private byte _first;
    }

    /// <summary>struct inet_diag_req_v2.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Request
    {
        public byte Family, Protocol, Extensions, Padding;
        public uint States;
        public SocketId Id;
    }

    /// <summary>The start of struct inet_diag_msg.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Answer
    {
        public byte Family, State, Timer, Retransmissions;
        public SocketId Id;
    }
}
