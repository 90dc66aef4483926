using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Gate;
using ClusterPortal.Agent.Linux.Tests.Contract;

namespace ClusterPortal.Agent.Linux.Tests.Gate;

/// <summary>A node with a real VIP filter, its client, and on request a third host behind the node's eth1.</summary>
internal sealed class GateBench : IDisposable
{
    public static readonly IPAddress Vip = IPAddress.Parse("10.99.0.50");
    public static readonly IPAddress Vip6 = IPAddress.Parse("fd99::50");
    public static readonly IPAddress[] Vips = [Vip, Vip6];

    private readonly LinuxBench _linux = new();
    private readonly List<LinuxGate> _gates = [];
    private NamespaceThread? _far;

    public TwoHosts Hosts => _linux.Hosts;

    public NamespaceThread Far => _far ?? throw new InvalidOperationException("There is no third host yet.");

    private string FarName => Hosts.NodeName + "f";

    public static IPAddress ClientOf(IPAddress vip) =>
        IPAddress.Parse(vip.AddressFamily == AddressFamily.InterNetwork ? "10.99.0.2" : "fd99::2");

    public static IPAddress NodeOf(IPAddress vip) =>
        IPAddress.Parse(vip.AddressFamily == AddressFamily.InterNetwork ? "10.99.0.1" : "fd99::1");

    /// <summary>As a new process of the agent has it.</summary>
    public LinuxGate NewGate(bool bpf = true, Func<long>? clock = null, bool tcx = true)
    {
        _gates.Add(Hosts.Node.Run(() => new LinuxGate(clock, bpf, tcx)));
        Assert.Null(_gates[^1].Limitation);
        return _gates[^1];
    }

    public string InNode(string script) => In(Hosts.NodeName, script);

    public string InClient(string script) => In(Hosts.ClientName, script);

    public string InFar(string script) => In(FarName, script);

    public void AddFar()
    {
        TwoHosts.Ip($"netns add {FarName}");
        _far = new NamespaceThread(FarName);
        InNode($"ip link add eth1 up type veth peer name eth0 netns {FarName}");
        InFar("ip link set lo up; ip link set eth0 up");
    }

    /// <summary>The VIPs on eth0 with a lifetime, as the agent sets them.</summary>
    public void SetVips() =>
        InNode($"ip addr add {Vip}/32 dev eth0 valid_lft 600 preferred_lft 600;"
            + $"ip addr add {Vip6}/128 dev eth0 nodad valid_lft 600 preferred_lft 0");

    /// <summary>The client sends its packets for the VIPs to this MAC without asking, and the node needs not ask for the client.</summary>
    public void Remember(string hardware = "02:99:00:00:00:01")
    {
        InClient(string.Join(';', Vips.Select(vip => $"ip neigh replace {vip} lladdr {hardware} dev eth0 nud permanent")));
        InNode(string.Join(';', Vips.Select(vip => $"ip neigh replace {ClientOf(vip)} lladdr 02:99:00:00:00:02 dev eth0 nud permanent")));
    }

    /// <summary>Any card answers the client's ARP request or neighbour solicitation.</summary>
    public bool Claimed(IPAddress address) => _linux.WithClient(client =>
        Enumerable.Range(0, 2).Any(_ => client.Announcer.WhoHas("eth0", address, TimeSpan.FromMilliseconds(50)).Count > 0));

    public void WaitUntilClaimed(IPAddress address) =>
        Assert.True(SpinWait.SpinUntil(() => Claimed(address), 30_000), $"nobody answers for {address}");

    public void PassUntil(long end) => _linux.Pass(TimeSpan.FromTicks(end - Time.BootClock.Ticks) + TimeSpan.FromMilliseconds(20));

    /// <summary>Whether a datagram gets from one socket to the other. One that is expected is sent again and again, for a while.</summary>
    public static void AssertArrives(
        bool expected, NamespaceThread from, IPAddress source, NamespaceThread to, IPAddress destination, IPAddress? bound = null)
    {
        using var receiver = Bind(to, bound ?? destination);
        using var sender = Bind(from, source);
        var target = new IPEndPoint(destination, ((IPEndPoint)receiver.LocalEndPoint!).Port);
        var arrived = false;
        for (var i = 0; i < (expected ? 400 : 2) && !arrived; i++)
        {
            Send(sender, [1], target);
            arrived = receiver.Poll(TimeSpan.FromMilliseconds(50), SelectMode.SelectRead);
        }

        Assert.True(arrived == expected, $"a datagram from {source} to {destination} {(arrived ? "arrived" : "did not arrive")}");
    }

    public static void Send(Socket sender, byte[] packet, EndPoint target)
    {
        try
        {
            sender.SendTo(packet, target);
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.AccessDenied or SocketError.NoBufferSpaceAvailable)
        {
            // the filter's drop, as the sender sees it
        }
    }

    public static Socket Bind(NamespaceThread host, IPAddress address) => host.Run(() =>
    {
        var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp) { ReceiveTimeout = 10_000 };
        socket.Bind(new IPEndPoint(address, 0));
        return socket;
    });

    public void Dispose()
    {
        _gates.ForEach(gate => gate.Dispose());
        _far?.Dispose();
        if (_far is not null)
            TwoHosts.Ip($"netns del {FarName}");
        _linux.Dispose();
    }

    private static string In(string host, string script) =>
        Tool.InNamespace(host, script);
}
