using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips.Bgp;

/// <param name="Aliases">What else the topology may call it, besides its name and its neighbour's address.</param>
/// <param name="GracefulRestart">The router keeps this session's routes while the daemon is gone.</param>
internal sealed record BgpSession(PeeringReport Report, IReadOnlyList<string> Aliases, bool GracefulRestart)
{
    public bool IsCalled(string name) => name == Report.Name || Aliases.Contains(name, StringComparer.Ordinal)
        || (IPAddress.TryParse(name, out var address) && address.ToString() == Report.Neighbour);
}

/// <param name="IsLearned">The daemon only passes on the route of a BGP neighbour.</param>
internal readonly record struct ExportedRoute(IPAddress Host, bool IsLearned);

/// <summary>One read-only conversation on a routing daemon's control socket.</summary>
internal abstract class RoutingDaemon : IDisposable
{
    /// <summary>For the whole conversation.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private const int LongestAnswer = 16 << 20;

    private readonly Socket _socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly Instant _deadline = LeaseClock.Now + Timeout;

    /// <summary>Null, with the reason, if the daemon is missing, late or unintelligible.</summary>
    public static T? Query<T>(BgpRouting routing, Func<RoutingDaemon, T> query, out Sentence? trouble)
        where T : class
    {
        var isBird = routing.Daemon == BgpDaemon.Bird;
        var (name, path) = (isBird ? "BIRD" : "FRR", SocketOf(routing));
        trouble = null;
        try
        {
            using RoutingDaemon daemon = isBird ? new Bird() : new Frr();
            daemon._socket.Blocking = false; // a daemon that hangs lets its backlog fill, and a connect would then wait for ever
            daemon._socket.Connect(new UnixDomainSocketEndPoint(path));
            daemon.Greet();
            return query(daemon);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.TimedOut or SocketError.WouldBlock)
        {
            trouble = $"{name} does not answer on {path} within {Timeout.TotalSeconds} s";
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.ConnectionRefused or SocketError.AddressNotAvailable)
        {
            trouble = $"{name} is not listening on {path}";
        }
        catch (Exception e) when (e is SocketException or InvalidDataException or JsonException)
        {
            trouble = $"the state of {name} cannot be read from {path}: {Platform.Programs.ProgramEnd.Excerpt(e.Message)}";
        }

        return null;
    }

    public static string SocketOf(BgpRouting routing) =>
        routing.Socket ?? (routing.Daemon == BgpDaemon.Bird ? "/run/bird/bird.ctl" : "/run/frr/bgpd.vty");

    public abstract List<BgpSession> Sessions();

    /// <summary>The host routes that an established session exports.</summary>
    public abstract IEnumerable<ExportedRoute> Exports(PeeringReport peering);

    /// <summary>The VIPs that an established session would certainly not export if this node held them.</summary>
    /// <param name="vips">Of one address family, and at least one.</param>
    public abstract IEnumerable<IPAddress> WouldReject(PeeringReport peering, IReadOnlyList<IPAddress> vips);

    public void Dispose() => _socket.Dispose();

    /// <summary>Null: the text is no host route.</summary>
    protected static IPAddress? HostOf(string prefix) =>
        IPNetwork.TryParse(prefix, out var network) && network.PrefixLength == network.BaseAddress.GetAddressBytes().Length * 8
            ? network.BaseAddress : null;

    protected static string FamilyOf(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6 ? "ipv6" : "ipv4";

    protected virtual void Greet()
    {
    }

    protected abstract bool IsComplete(ReadOnlySpan<byte> answer);

    protected string Exchange(string request)
    {
        _socket.Send(Encoding.UTF8.GetBytes(request));
        using var answer = new MemoryStream();
        Span<byte> chunk = stackalloc byte[16_384];
        do
        {
            if (_deadline - LeaseClock.Now is var left && (left <= TimeSpan.Zero || !_socket.Poll(left, SelectMode.SelectRead)))
                throw new SocketException((int)SocketError.TimedOut);
            var length = _socket.Receive(chunk);
            if (length == 0 || answer.Length > LongestAnswer)
                throw new SocketException((int)(length == 0 ? SocketError.ConnectionReset : SocketError.MessageSize));
            answer.Write(chunk[..length]);
        }
        while (!IsComplete(answer.GetBuffer().AsSpan(0, (int)answer.Length)));
        return Encoding.UTF8.GetString(answer.GetBuffer(), 0, (int)answer.Length);
    }
}
