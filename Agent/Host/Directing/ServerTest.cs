using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Ipvs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

internal enum ServerOutcome
{
    /// <summary>It answers for the VIP.</summary>
    Passes,

    /// <summary>It answers on its own address, but not for the VIP. No health check notices that.</summary>
    Fails,

    /// <summary>It does not answer on its own address either.</summary>
    Down,

    /// <summary>The test says nothing about it.</summary>
    Untestable,
}

internal sealed record ServerResult(ServerOutcome Outcome, Sentence Finding);

/// <summary>
/// The self-test of one real server: does it answer a SYN that IPVS forwards to it like a client's? The server need not be in the table.
/// </summary>
/// <param name="nodes">Names of nodes by their addresses.</param>
internal sealed class ServerTest(IKernel kernel, IIpvs ipvs, DeclaredService declared, IReadOnlyDictionary<IPAddress, string> nodes)
{
    /// <summary>Long enough for TCP to repeat a lost SYN.</summary>
    public static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(2);

    /// <summary>A TCP service must accept. Of any other, a reset is all that can be expected, and it shows that the VIP is there.</summary>
    private bool MustAccept => declared.Service is { Protocol: IpvsProtocol.Tcp, Fwmark: null };

    /// <summary>The address and port that the SYN goes to; null: the topology names none.</summary>
    public static IPEndPoint? TargetOf(DeclaredService declared, RealServer server)
    {
        int[] ports = [declared.Key.Port, server.Port, (server.Check ?? declared.Service.Check).Port ?? 0];
        var port = ports.FirstOrDefault(one => one != 0);
        return declared.Vip is { } vip && port != 0 ? new IPEndPoint(vip, port) : null;
    }

    /// <summary>The server as the table has it when it is up.</summary>
    public IpvsDestination DestinationOf(RealServer server) => IpvsCompiler.Compile(
        declared.Service with { RealServers = [server with { Check = new() { Type = CheckType.On } }], Fallback = null },
        (_, _) => true).Destinations[0];

    /// <summary>For example <c>web1 (192.0.2.11:80)</c>.</summary>
    public string NameOf(RealServer server)
    {
        var key = IpvsCompiler.DestinationKey(declared.Service, server);
        var name = nodes.GetValueOrDefault(key.Address) ?? server.Name;
        return name is null ? IpvsCompiler.Endpoint(key) : $"{name} ({IpvsCompiler.Endpoint(key)})";
    }

    /// <exception cref="KernelException">The kernel refuses the test's service or socket.</exception>
    /// <exception cref="SocketException">This node has no route to the VIP.</exception>
    public ServerResult Run(RealServer server, TimeSpan wait)
    {
        var destination = DestinationOf(server);
        if (TargetOf(declared, server) is not { } target)
            return new(ServerOutcome.Untestable, $"{destination.Key.Address} serves every port. Set a port in its check to test it.");
        var name = NameOf(server);
        var vip = target.Address;
        var source = SourceFor(destination, vip);
        var result = IpvsProbe.Connect(ipvs, target, destination, source, wait);
        var isAnswered = result.Answer == ProbeAnswer.Accepted || (result.Answer == ProbeAnswer.Refused && !MustAccept);
        var detour = isAnswered ? DetourOf(destination, vip, result) : null;
        if (isAnswered && detour is null)
            return new(ServerOutcome.Passes, $"{name} answers requests to {vip} after {result.Took.TotalMilliseconds:0.0} ms.");

        var own = new IPEndPoint(destination.Key.Address, destination.Key.Port == 0 ? target.Port : destination.Key.Port);
        var outcome = Answers(own, wait) ? ServerOutcome.Fails : ServerOutcome.Down;
        if (result.Answer == ProbeAnswer.Refused && MustAccept)
        {
            return new(outcome,
                $"{name} gets requests to {vip} and refuses them: its service is down, or listens on another address than {vip}.");
        }

        if (outcome == ServerOutcome.Down)
            return new(outcome, $"{name} does not answer, even on its own address: it is down, or a firewall blocks it.");
        if (detour is not null)
        {
            return new(outcome, $"{name} answers a test from {source}, but its answer arrived on {detour}, the clients' side. "
                + $"Check that its routes to the clients lead through this director.");
        }

        return new(outcome, Unanswered(destination, source, vip, name));
    }

    /// <summary>The test sees only that no answer came, and its source is no client's address. So it names no cause as a fact.</summary>
    private static Sentence Unanswered(IpvsDestination destination, IPAddress source, IPAddress vip, string name)
    {
        var hasGreChecksum = destination is { TunnelType: IpvsTunnelType.Gre, TunnelChecksum: not IpvsTunnelChecksum.None };
        var checksums = hasGreChecksum ? (Sentence)$" The kernel's gre0 takes no packets with checksums." : null;
        return destination.Forwarding switch
        {
            IpvsForwarding.Masq =>
                (Sentence)($"{name} answers on its own address, but no answer to a test from {source} came back. "
                    + $"Check that its default gateway, and any route to that address, lead through this director."),
            IpvsForwarding.Tunnel =>
                $"{name} answers on its own address, but not a test from {source} to {vip} through the tunnel. Check that its tunnel "
                    + $"device is up, has that address and rp_filter 0 or 2, and that its firewall admits the tunnel.{checksums}",
            _ => $"{name} answers on its own address, but not a test from {source} to {vip}. "
                + $"Check that it has that address on lo and listens there, and that its firewall admits the test.",
        };
    }

    /// <summary>The address from which this node would send to another; null: it has no route.</summary>
    public static IPAddress? SourceTowards(IPAddress destination)
    {
        const int discard = 9;
        using var socket = new Socket(destination.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            socket.Connect(destination, discard); // sends nothing
            return ((IPEndPoint)socket.LocalEndPoint!).Address;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    /// <summary>
    /// With NAT the VIP stands for a client outside the server's network. With the other methods the server has the VIP itself, so its
    /// answer must go to an address of this node's own.
    /// </summary>
    private IPAddress SourceFor(IpvsDestination destination, IPAddress vip)
    {
        if (destination.Forwarding == IpvsForwarding.Masq)
            return vip;
        var vips = declared.Group.Resources.OfType<IpResource>().Select(one => IPAddress.Parse(one.Address)).Append(vip).ToHashSet();
        if (SourceTowards(destination.Key.Address) is { } routed && Suits(routed))
            return routed;
        var link = kernel.Addresses.InterfaceFor(vip);
        return kernel.Addresses.List().Where(own => own.Interface == link).Select(own => own.Address).FirstOrDefault(Suits) ?? vip;

        bool Suits(IPAddress own) => own.AddressFamily == vip.AddressFamily && !own.IsIPv6LinkLocal && !vips.Contains(own);
    }

    /// <summary>
    /// A NAT server with another gateway may still reach the VIP through that router. Its answer then arrives from the clients' side,
    /// whereas its answers to clients never arrive.
    /// </summary>
    /// <returns>The interface on that side; null: the answer came the right way.</returns>
    private string? DetourOf(IpvsDestination destination, IPAddress vip, ProbeResult result)
    {
        if (destination.Forwarding != IpvsForwarding.Masq)
            return null;
        var inside = kernel.Addresses.InterfaceFor(destination.Key.Address);
        if (inside is null || inside == kernel.Addresses.InterfaceFor(vip))
            return null;
        var outside = SelfTest.Holder(kernel, declared)?.Interface;
        var arrival = kernel.Links.List().FirstOrDefault(link => link.Index == result.Interface)?.Name;
        return outside != inside && arrival == outside ? outside : null;
    }

    private bool Answers(IPEndPoint server, TimeSpan wait)
    {
        using var client = new Socket(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            return client.ConnectAsync(server).Wait(wait);
        }
        catch (AggregateException e)
        {
            return !MustAccept && e.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
        }
    }
}
