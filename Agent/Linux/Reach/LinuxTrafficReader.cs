using System.Net;
using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Ipvs;
using ClusterPortal.Agent.Linux.Netlink;
using ClusterPortal.Agent.Linux.Route;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Linux.Reach;

/// <summary>Every reading has a fixed limit, so its cost does not grow with the traffic.</summary>
public sealed class LinuxTrafficReader : ITrafficReader
{
    private const int MostConnections = 512;
    private const int MostNotices = 128;
    private const int MostRoutes = 1_024;
    private const uint EndedSockets = (1 << 0) | (1 << 2); // SKNLGRP_INET_TCP_DESTROY and SKNLGRP_INET6_TCP_DESTROY
    private const ushort Info = 2; // INET_DIAG_INFO, which is a struct tcp_info
    private const uint Closing = (1 << 9) | (1 << 11); // LAST_ACK and CLOSING: the client has given up, and data is still unsent
    private const uint RecentMs = 1_000;
    private const uint PromptMs = 200;
    private const byte SynReceived = 3, CloseWait = 8;

    /// <summary>Under heavy traffic the kernel sends its notices only for this part of each reading.</summary>
    private static readonly TimeSpan Glance = TimeSpan.FromMilliseconds(20);

    private readonly NetlinkSampler _netlink = new();
    private readonly ConnectionSample _ipv4 = new(), _ipv6 = new(), _balanced = new();
    private NetlinkWire? _notices;

    public IReadOnlyList<ClientConnection> Connections(IReadOnlySet<IPAddress> vips, bool balanced)
    {
        if (vips.Count > 0)
        {
            return [.. Ended(vips), .. Open(SocketMessage.IPv4, _ipv4, vips), .. Open(SocketMessage.IPv6, _ipv6, vips),
                .. balanced ? Balanced(vips) : []];
        }

        Array.ForEach([_ipv4, _ipv6, _balanced], sample => sample.Clear());
        EndNotices();
        return [];
    }

    public IReadOnlyList<HostRoute>? Routes() =>
        _netlink.List(NetlinkConstants.Route, RouteMessage.WriteDump, RouteMessage.ReadAny, MostRoutes) is (var routes, IsWhole: true)
        ? [.. routes.Where(route => route is { Type: null } or { Table: RouteConstants.TableMain, Type: not RouteType.Throw })
            .Select(route => new HostRoute(route.Destination, route.Gateway, route.Source, Blocks: route.Type is not null))]
        : null;

    public void Dispose() => EndNotices();

    private void EndNotices()
    {
        _notices?.Dispose();
        _notices = null;
    }

    /// <summary>Most requests are over within milliseconds, so no list of open sockets would show them.</summary>
    private List<ClientConnection> Ended(IReadOnlySet<IPAddress> vips)
    {
        var (ended, count, heavy) = (new List<ClientConnection>(), 0, _notices is null ? 3 : MostNotices);
        if (_notices is null)
        {
            _notices = _netlink.Open(SocketMessage.Protocol, EndedSockets);
            Thread.Sleep(Glance);
        }

        for (; count < MostNotices && _notices.HasData; count++)
        {
            _ = _notices.Receive(out var datagram); // empty after an overflow
            foreach (var message in new NetlinkMessages(datagram))
            {
                if (Read(message, out var info) is { } one && vips.Contains(one.Vip.Address))
                    ended.Add(one with { IsNew = IsNew(one, info) });
            }
        }

        if (count < heavy)
            return ended;
        EndNotices();
        return ended.ConvertAll(one => one with { Weight = (int)(TimeSpan.FromSeconds(1) / Glance) });
    }

    /// <summary>If the last reading was cut short, a connection that has just had its only request counts as new.</summary>
    private bool IsNew(ClientConnection ended, TcpInfo info) => !_ipv4.Had(ended) && !_ipv6.Had(ended)
        && ((_ipv4.WasWhole && _ipv6.WasWhole) || info is { DataSegmentsIn: > 0 and <= 5, LastDataMs: < 2_000 });

    private List<ClientConnection> Open(byte family, ConnectionSample sample, IReadOnlySet<IPAddress> vips)
    {
        var (open, isWhole) = _netlink.List(SocketMessage.Protocol, (request, sequence) =>
        {
            var writer = request.Writer();
            using (writer.Message(SocketMessage.ByFamily, NetlinkConstants.Request | NetlinkConstants.Dump, sequence))
            {
                writer.Header(new SocketMessage.Request
                {
                    Family = family,
                    Protocol = SocketMessage.Tcp,
                    Extensions = 1 << (Info - 1),
                    States = SocketMessage.OpenStates | Closing,
                });
            }
        }, message => Read(message, out _), MostConnections);
        return sample.Next(open, isWhole).FindAll(one => vips.Contains(one.Vip.Address));
    }

    private List<ClientConnection> Balanced(IReadOnlySet<IPAddress> vips)
    {
        if (!File.Exists(LinuxIpvs.ConnectionsFile))
            return [];
        var lines = File.ReadLines(LinuxIpvs.ConnectionsFile).Take(MostConnections).ToList();
        var open = lines.Select(IpvsConnection.Parse).OfType<IpvsConnection>()
            .Where(one => one is { Protocol: "TCP", Client.Port: > 0 } && vips.Contains(one.Virtual.Address))
            .Select(one => new ClientConnection(one.Virtual, one.Client, ProgressOf(one)) { RealServer = one.Destination });
        return _balanced.Next([.. open], isWhole: lines.Count < MostConnections);
    }

    private static ConnectionProgress ProgressOf(IpvsConnection entry) => entry.State switch
    {
        "SYN_RECV" => ConnectionProgress.Unconfirmed,
        "ESTABLISHED" or "FIN_WAIT" or "TIME_WAIT" or "CLOSE_WAIT" or "LAST_ACK" => ConnectionProgress.Completed,
        _ => ConnectionProgress.Idle,
    };

    private static unsafe ClientConnection Read(NetlinkMessage message, out TcpInfo info)
    {
        var socket = message.Header<SocketMessage.Answer>();
        info = default;
        foreach (var attribute in message.Attributes(sizeof(SocketMessage.Answer)))
        {
            if (attribute.Type == Info && attribute.Value.Length >= sizeof(TcpInfo))
                info = MemoryMarshal.Read<TcpInfo>(attribute.Value);
        }

        var isAbandoned = socket.State == CloseWait && info is { Acknowledged: <= 2, DataSegmentsIn: > 0, LastDataMs: > 1_000 };
        var progress = info switch
        {
            _ when socket.State == SynReceived => ConnectionProgress.Opening,

            // The host's own firewall causes a back-off without retransmissions. So does a slow reader, but only with a full window.
            { Retransmits: >= 2 } or { BackOff: >= 2, Acknowledged: < 8_192 } => ConnectionProgress.Stalled,
            { Acknowledged: > 2 } => ConnectionProgress.Completed, // SYN and FIN count as a byte each
            _ when isAbandoned => ConnectionProgress.Stalled,
            _ when socket.WriteQueue > 1 => ConnectionProgress.Unconfirmed,
            _ => ConnectionProgress.Idle,
        };
        return new(socket.Local, socket.Remote, progress)
        {
            Delivered = info.Acknowledged,
            Response = ResponseOf(socket, info),
            IsAbandoned = isAbandoned,
        };
    }

    /// <summary>A socket has an inode from its accept until its close. The kernel acknowledges for a program that hangs.</summary>
    private static ServiceResponse ResponseOf(SocketMessage.Answer socket, TcpInfo info)
    {
        if (socket.Inode == 0)
            return ServiceResponse.None;
        var hasSent = info.DataSegmentsOut > 0;
        if (hasSent && info is { LastSentMs: < RecentMs, Retransmits: 0 })
            return ServiceResponse.Answering;
        var isAsked = info.DataSegmentsIn > 0 && (!hasSent || info.LastDataMs < info.LastSentMs);
        var isOverdue = socket.State == CloseWait || (isAsked && info.LastDataMs > PromptMs);
        return isOverdue ? ServiceResponse.Overdue : ServiceResponse.Idle;
    }

    /// <summary>Some fields of struct tcp_info (linux/tcp.h).</summary>
    [StructLayout(LayoutKind.Explicit)]
    private struct TcpInfo
    {
        [FieldOffset(2)] public byte Retransmits;
        [FieldOffset(4)] public byte BackOff;
        [FieldOffset(44)] public uint LastSentMs;
        [FieldOffset(52)] public uint LastDataMs;
        [FieldOffset(120)] public ulong Acknowledged;
        [FieldOffset(152)] public uint DataSegmentsIn;
        [FieldOffset(156)] public uint DataSegmentsOut;
    }
}
