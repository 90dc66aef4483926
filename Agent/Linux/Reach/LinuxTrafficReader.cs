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
    private const int RetransmitsAt = 2, AcknowledgedAt = 120; // tcpi_retransmits and tcpi_bytes_acked
    private const byte SynReceived = 3;

    /// <summary>Under heavy traffic the kernel sends its notices only for this part of each reading.</summary>
    private static readonly TimeSpan Glance = TimeSpan.FromMilliseconds(20);

    private readonly NetlinkSampler _netlink = new();
    private readonly ConnectionSample _ipv4 = new(), _ipv6 = new(), _balanced = new();
    private NetlinkWire? _notices;

    public IReadOnlyList<ClientConnection> Connections(IReadOnlySet<IPAddress> vips, bool balanced)
    {
        ArgumentNullException.ThrowIfNull(vips);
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
                if (Read(message, vips) is { } one)
                    ended.Add(one with { IsNew = _ipv4.Lacked(one) && _ipv6.Lacked(one) });
            }
        }

        if (count >= heavy)
            EndNotices();
        return ended;
    }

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
                    States = SocketMessage.OpenStates,
                });
            }
        }, message => Read(message, vips), MostConnections);
        return sample.Next(open, isWhole);
    }

    private List<ClientConnection> Balanced(IReadOnlySet<IPAddress> vips)
    {
        if (!File.Exists(LinuxIpvs.ConnectionsFile))
            return [];
        var lines = File.ReadLines(LinuxIpvs.ConnectionsFile).Take(MostConnections).ToList();
        var open = lines.Select(IpvsConnection.Parse).OfType<IpvsConnection>()
            .Where(one => one is { Protocol: "TCP", Client.Port: > 0 } && vips.Contains(one.Virtual.Address))
            .Select(one => new ClientConnection(one.Virtual, one.Client, one.State switch
            {
                "SYN_RECV" => ConnectionProgress.HalfOpen,
                "ESTABLISHED" or "FIN_WAIT" or "TIME_WAIT" or "CLOSE_WAIT" or "LAST_ACK" => ConnectionProgress.Completed,
                _ => ConnectionProgress.Idle,
            }));
        return _balanced.Next([.. open], isWhole: lines.Count < MostConnections);
    }

    private static unsafe ClientConnection? Read(NetlinkMessage message, IReadOnlySet<IPAddress> vips)
    {
        var socket = message.Header<SocketMessage.Answer>();
        if (socket.Local is not { } vip || !vips.Contains(vip.Address))
            return null;
        var (retransmits, acknowledged) = (0, 0UL);
        foreach (var attribute in message.Attributes(sizeof(SocketMessage.Answer)))
        {
            if (attribute.Type == Info && attribute.Value.Length >= AcknowledgedAt + sizeof(ulong))
                (retransmits, acknowledged) =
                    (attribute.Value[RetransmitsAt], MemoryMarshal.Read<ulong>(attribute.Value[AcknowledgedAt..]));
        }

        var progress = socket.State == SynReceived ? ConnectionProgress.HalfOpen
            : retransmits >= 2 ? ConnectionProgress.Stalled
            : acknowledged > 2 ? ConnectionProgress.Completed // SYN and FIN count as a byte each
            : ConnectionProgress.Idle;
        return new(vip, socket.Remote, progress) { Delivered = acknowledged };
    }
}
