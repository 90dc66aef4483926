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
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// Tries one virtual service from the director that holds its address: does a request reach each real server, does the answer come back the right
/// way, does nobody else answer for the address. Says what is wrong, on which node, and what to do.
/// </summary>
/// <param name="nodes">Names of nodes by their addresses.</param>
internal sealed class SelfTest(IKernel kernel, IIpvs ipvs, DeclaredService declared, IReadOnlyDictionary<IPAddress, string> nodes)
{
    private static readonly TimeSpan ArpTime = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan QuestionTime = TimeSpan.FromMilliseconds(1500); // a host without an answer asks again after a second

    private readonly List<Sentence> _findings = [];
    private readonly List<(IPEndPoint Service, IpvsDestination Server)> _answering = [];
    private readonly List<string> _failedServers = [];
    private readonly ServerTest _test = new(kernel, ipvs, declared, nodes);
    private IPAddress? _nobody;
    private bool _ok = true;

    /// <value>The one real server to try, as <c>address:port</c>. Null: all of them, and the neighbours.</value>
    public string? Only { get; init; }

    /// <value>How the running agent judges the clients' latest connections. The table also has those from before a fault.</value>
    public IReadOnlyList<TrafficReport> Traffic { get; init; } = [];

    /// <value>After <see cref="Run"/>: the table holds a connection that a client has completed.</value>
    public bool HasServedClient { get; private set; }

    private VirtualService Service => declared.Service;

    private IEnumerable<TrafficReport> Stalls => Traffic.Where(seen => seen.Stalls && Service.Protocol == IpvsProtocol.Tcp
        && seen.Port == Service.Port && IPAddress.Parse(seen.Address).Equals(declared.Vip));

    /// <summary>The service's address where neighbours see it; null: it is not on this node.</summary>
    public static InterfaceAddress? Holder(IKernel kernel, DeclaredService declared)
    {
        var address = declared.Vip;
        return address is null ? null : kernel.Addresses.List().FirstOrDefault(a => a.Address.Equals(address) && a.Interface != "lo");
    }

    public CommandResult Run()
    {
        if (Holder(kernel, declared) is not { } holder)
        {
            return CommandResult.Refused($"{declared.Vip?.ToString() ?? Service.Name} is not on this node. "
                + $"Run the test on the node that runs the group {declared.Group.Name}.");
        }

        try
        {
            AskServers(holder);
            if (Only is null)
            {
                AskNeighbours(holder);
                JudgeClients(holder.Address);
            }

            return CommandResult.Found(_ok, _findings) with { FailedServers = _failedServers };
        }
        catch (Exception e) when (e is KernelException or SocketException)
        {
            return CommandResult.Found(ok: false, _findings) with { Error = e.Message };
        }
    }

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
        _nobody = nobody;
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
        foreach (var (server, key) in Service.RealServers.Zip(declared.Servers))
        {
            if (Only is null || Only == IpvsCompiler.Endpoint(key))
                AskServer(holder, server, takesClients: table?.Destinations.Any(d => d.Key == key && d.Weight > 0) == true);
        }
    }

    private void AskServer(InterfaceAddress holder, RealServer server, bool takesClients)
    {
        var name = _test.NameOf(server);
        Sentence takesNone = $"{name} takes no new connections at the moment.";
        if (!takesClients && !ServerHealth.Candidates(Service).Contains(server))
        {
            Good(takesNone);
            return;
        }

        // The director keeps a server that fails this test out of the table, so the test also tries those that are out.
        var result = _test.Run(server, ServerTest.AnswerTime);
        if (result.Outcome == ServerOutcome.Fails || (result.Outcome == ServerOutcome.Down && Service.Protocol == IpvsProtocol.Tcp))
            _failedServers.Add(IpvsCompiler.ServerName(Service, server));
        if (result.Outcome == ServerOutcome.Fails && server.SelfTest == false)
            Good($"{result.Finding} It gets clients all the same, because its selfTest is false.");
        else if (result.Outcome == ServerOutcome.Fails)
            Wrong(result.Finding);
        else if (!takesClients)
            Good(takesNone);
        else if (result.Outcome == ServerOutcome.Down && Service.Protocol != IpvsProtocol.Tcp)
            Good($"{Service.Protocol} has no handshake, and {name} does not answer TCP, so it cannot be tested.");
        else if (result.Outcome == ServerOutcome.Down)
            Wrong(result.Finding);
        else if (Stalls.Any(seen => seen.RealServer == IpvsCompiler.ServerName(Service, server)))
            Wrong($"The clients' connections to {name} stall. Check its route to the clients, its gateway and its firewall.");
        else
            Good(result.Finding);

        var repliesAsVip = server.Forwarding != ForwardingMethod.Masq && holder.Address.AddressFamily is AddressFamily.InterNetwork;
        if (result.Outcome == ServerOutcome.Passes && repliesAsVip)
            _answering.Add((ServerTest.TargetOf(declared, server)!, _test.DestinationOf(server)));
    }

    /// <summary>The test's SYN does not pass this node's firewall as a client's does, so only clients show that their way works.</summary>
    private void JudgeClients(IPAddress vip)
    {
        const int mostEntries = 10_000;
        const int leastHung = 5; // a port scan leaves fewer
        if (ipvs is IForwardingTable)
        {
            Good($"The demo's forwarder lists no connections, so this test cannot see whether clients are served.");
            return;
        }

        var own = kernel.Addresses.List().Select(one => one.Address).ToHashSet();
        var clients = ipvs.EnumerateConnections().Take(mostEntries)
            .Where(one => one.Virtual.Address.Equals(vip) && (Service.Port == 0 || one.Virtual.Port == Service.Port))
            .Where(one => one.Client.Port > 0 && !own.Contains(one.Client.Address) && !one.Client.Address.Equals(_nobody)).ToList();
        var hung = clients.Count(one => one.State == "SYN_RECV");
        var allStall = Stalls.Any(seen => seen is { RealServer: null, Completes: false });
        HasServedClient = !allStall && clients.Exists(one => one.State is not ("SYN_RECV" or "CLOSE" or "NONE"));
        if (HasServedClient)
            return;
        if (hung >= leastHung)
        {
            Wrong($"{hung} connections of clients hang in their handshake, and none has completed. Check the real servers' routes to the "
                + $"clients, and this node's firewall. Behind a stateful one, masq needs \"conntrack\", and gate or ipip fail with it.");
        }
        else
        {
            Good($"No client has completed a connection lately, so the way from the clients is untested. Connect from another machine.");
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
