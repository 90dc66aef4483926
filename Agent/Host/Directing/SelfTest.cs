using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Ipvs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// Tries one virtual service from the director that holds its address: does a request reach each real server, does the answer come back the right
/// way, does nobody else answer for the address. Says what is wrong, on which node, and what to do.
/// </summary>
/// <param name="nodes">Names of nodes by their addresses.</param>
internal sealed class SelfTest(IKernel kernel, IIpvs ipvs, DeclaredService declared, IReadOnlyDictionary<IPAddress, string> nodes)
{
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ArpTime = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan QuestionTime = TimeSpan.FromMilliseconds(1500); // a host without an answer asks again after a second

    private readonly List<Sentence> _findings = [];
    private readonly List<(IPEndPoint Service, IpvsDestination Server)> _answering = [];
    private bool _ok = true;

    /// <value>The one real server to try, as <c>address:port</c>. Null: all of them, and the neighbours.</value>
    public string? Only { get; init; }

    private VirtualService Service => declared.Service;

    /// <summary>The service's address where neighbours see it; null: it is not on this node.</summary>
    public static InterfaceAddress? Holder(IKernel kernel, DeclaredService declared)
    {
        var address = Address(declared);
        return address is null ? null : kernel.Addresses.List().FirstOrDefault(a => a.Address.Equals(address) && a.Interface != "lo");
    }

    public CommandResult Run()
    {
        if (Holder(kernel, declared) is not { } holder)
            return CommandResult.Refused($"{Address(declared)?.ToString() ?? Service.Name} is not on this node. Run the test on the node that runs the group {declared.Group.Name}.");
        try
        {
            AskServers(holder);
            if (Only is null)
                AskNeighbours(holder);
            return CommandResult.Found(_ok, _findings);
        }
        catch (KernelException e)
        {
            return CommandResult.Found(ok: false, _findings) with { Error = e.Message };
        }
    }

    /// <summary>A firewall mark has none: the group's first is taken.</summary>
    private static IPAddress? Address(DeclaredService declared) =>
        declared.Key.Address ?? declared.Group.Resources.OfType<IpResource>().Select(r => IPAddress.Parse(r.Address)).FirstOrDefault();

    /// <summary>Who else says that the address is its own: by answering for it, or by asking for neighbours in its name, which they believe too.</summary>
    private void AskNeighbours(InterfaceAddress holder)
    {
        var others = kernel.Announcer.WhoHas(holder.Interface, holder.Address, MakeServersAsk(holder) ? QuestionTime : ArpTime);
        if (others.Count == 0)
        {
            Good($"Only this node answers for {holder.Address}.");
            return;
        }

        foreach (var other in others)
            Wrong($"{NameOf(other, holder.Interface)} also answers ARP for {holder.Address}. On that host the address must be on lo only, with net.ipv4.conf.all.arp_ignore = 1 and arp_announce = 2.");
        kernel.Announcer.Announce(holder.Interface, holder.Address); // who heard the others learns better
    }

    /// <summary>Who answers clients with the virtual address has to look for them first. A request from an address that nobody has makes it look in vain, and again.</summary>
    private bool MakeServersAsk(InterfaceAddress holder)
    {
        if (_answering.Count == 0 || Nobody(holder) is not { } nobody)
            return false;
        foreach (var (service, server) in _answering)
            IpvsProbe.Connect(ipvs, service, server, nobody, TimeSpan.Zero);
        return true;
    }

    private Sentence NameOf(PhysicalAddress hardware, string on)
    {
        var address = declared.Servers.Select(s => s.Address).Distinct().FirstOrDefault(a => kernel.Announcer.WhoHas(on, a, ArpTime).Contains(hardware));
        var text = string.Join(':', hardware.GetAddressBytes().Select(b => b.ToString("x2", CultureInfo.InvariantCulture)));
        return address is null ? (Sentence)$"The neighbouring host {text}" : $"The real server {nodes.GetValueOrDefault(address) ?? address.ToString()} ({text})";
    }

    private void AskServers(InterfaceAddress holder)
    {
        var table = ipvs.Read().Table.Services.FirstOrDefault(s => s.Service.Key == declared.Key);
        if (table is null)
            Wrong($"{Service.Name} is not in the IPVS table. The node's status shows the kernel's error.");
        if (Service.Protocol is not IpvsProtocol.Tcp)
        {
            Good($"{Service.Protocol} has no handshake, so the real servers cannot be tested.");
            return;
        }

        foreach (var (server, key) in Service.RealServers.Zip(declared.Servers)
            .Where(one => Only is null || Only == IpvsCompiler.ServerName(Service, one.First)))
        {
            if (table?.Destinations.FirstOrDefault(d => d.Key == key) is not { Weight: > 0 } destination)
                Good($"{Name(key)} takes no new connections at the moment.");
            else
                AskServer(holder, server, destination);
        }
    }

    private void AskServer(InterfaceAddress holder, RealServer server, IpvsDestination destination)
    {
        // The way back of masquerading leads through the director, also from another network than the virtual address's.
        var source = server.Forwarding is ForwardingMethod.Masq ? holder.Address : Own(holder)?.Address ?? holder.Address;
        var port = declared.Key.Port != 0 ? declared.Key.Port : destination.Key.Port;
        if (port == 0)
        {
            Good($"{destination.Key.Address} serves every port. Set a port in its check to test it.");
            return;
        }

        var name = Name(destination.Key);
        var service = new IPEndPoint(holder.Address, port);
        var result = IpvsProbe.Connect(ipvs, service, destination, source, AnswerTime);
        switch (result.Answer)
        {
            case ProbeAnswer.Accepted:
                Good($"{name} answers requests to {holder.Address} after {result.Took.TotalMilliseconds:0.0} ms.");
                if (destination.Forwarding is IpvsForwarding.Route or IpvsForwarding.Tunnel && holder.Address.AddressFamily is AddressFamily.InterNetwork)
                    _answering.Add((service, destination));
                break;
            case ProbeAnswer.Refused:
                Wrong($"{name} gets requests to {holder.Address} and refuses them: its service is down, or listens on another address than {holder.Address}.");
                break;
            default:
                Wrong(Silence(server, destination, holder.Address, name));
                break;
        }
    }

    /// <summary>An address of the network that nobody answers for, among the last ones; null when there is none.</summary>
    private IPAddress? Nobody(InterfaceAddress holder)
    {
        const int attempts = 4;
        if (Own(holder) is not { PrefixLength: <= 28 } own)
            return null;
        var last = BinaryPrimitives.ReadUInt32BigEndian(own.Address.GetAddressBytes()) | (uint.MaxValue >> own.PrefixLength);
        return Enumerable.Range(2, attempts).Select(i => new IPAddress(BinaryPrimitives.ReverseEndianness(last - (uint)i)))
            .FirstOrDefault(a => !kernel.Addresses.List().Any(o => o.Address.Equals(a)) && kernel.Announcer.WhoHas(holder.Interface, a, ArpTime).Count == 0);
    }

    /// <summary>e.g. <c>lvs-node (192.0.2.11:80)</c>.</summary>
    private string Name(IpvsDestinationKey server) => nodes.TryGetValue(server.Address, out var node) ? $"{node} ({IpvsCompiler.Endpoint(server)})" : IpvsCompiler.Endpoint(server);

    private static Sentence Silence(RealServer server, IpvsDestination destination, IPAddress address, string name)
    {
        if (!Connects(destination.Key))
            return $"{name} does not answer, even on its own address: it is down, or a firewall blocks it.";
        return server.Forwarding switch
        {
            ForwardingMethod.Masq => (Sentence)$"{name} answers on its own address, but its answers to clients do not come back through this director: its default gateway must be an address of the director.",
            ForwardingMethod.Ipip => $"{name} answers on its own address, but not for {address} through the tunnel. Its tunnel device must be up, hold {address} and have rp_filter 0 or 2.{(destination is { TunnelType: IpvsTunnelType.Gre, TunnelChecksum: not IpvsTunnelChecksum.None } ? (Sentence)$" The kernel's gre0 takes no packets with checksums." : null)}",
            _ => $"{name} answers on its own address, but not for {address}: the address is missing on lo of that server.",
        };
    }

    private static bool Connects(IpvsDestinationKey server)
    {
        using var client = new Socket(server.Address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            return client.ConnectAsync(server.Address, server.Port).Wait(AnswerTime);
        }
        catch (AggregateException)
        {
            return false;
        }
    }

    /// <summary>This node's own address beside the virtual one.</summary>
    private InterfaceAddress? Own(InterfaceAddress holder) => kernel.Addresses.List()
        .FirstOrDefault(a => a.Interface == holder.Interface && a.Address.AddressFamily == holder.Address.AddressFamily && a.PrefixLength < a.Address.GetAddressBytes().Length * 8 && !a.Address.IsIPv6LinkLocal && !a.Address.Equals(holder.Address));

    private void Good(Sentence finding) => _findings.Add(finding);

    private void Wrong(Sentence finding)
    {
        _ok = false;
        _findings.Add(finding);
    }
}
