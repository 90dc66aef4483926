using System.Net;
using System.Net.Sockets;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests.Pair;

/// <summary>Clients that stay: idle connections to the imported service, persistent clients, and UDP flows.</summary>
internal sealed class PairClients : IDisposable
{
    private const int PersistentPort = 443;
    private const int UdpPort = 5353;
    private const int Each = 8;

    private readonly LabHost _host;
    private readonly List<string> _sources = [.. Enumerable.Range(101, Each).Select(n => $"192.168.2.{n}")];
    private readonly List<DatagramFlow> _flows;
    private readonly List<Conversation> _connections = [];

    public PairClients(PairNetwork network)
    {
        _host = network.Hosts["client"];
        Tool.Ip(_host.Namespace, _sources.Select(source => $"address add {source}/24 dev eth0"));
        _flows = [.. Enumerable.Range(0, Each).Select(_ => new DatagramFlow(_host, PairNetwork.Vip, UdpPort))];
    }

    public int Connections => _connections.Count;

    /// <summary>The files have one plain TCP service and no connection sync. This adds the rest and changes nothing else.</summary>
    public static ClusterTopology Extend(ClusterTopology imported)
    {
        var (group, http) = (imported.Groups.Single(), imported.VirtualServices.Single());
        var added = http with
        {
            Fallback = null,
            Scheduler = "rr",
            Check = new HealthCheck { Transport = CheckTransport.Tcp, Port = PersistentPort, IntervalMs = 2_000 },
            RealServers = [.. http.RealServers.Select(server => server with { Port = 0, Name = null })],
        };
        var sync = new SyncDaemon { Interface = "eth1" };
        var resources = group.Resources
            .Select(r => r is DirectorResource d ? d with { SyncDaemon = sync, VirtualServices = [http.Name, "persistent", "udp"] } : r);
        return imported with
        {
            Groups = [group with { Resources = [.. resources] }],
            VirtualServices =
            [
                http,
                added with { Name = "persistent", Port = PersistentPort, Persistence = new Persistence(1_800) },
                added with { Name = "udp", Port = UdpPort, Protocol = IpvsProtocol.Udp },
            ],
        };
    }

    public static void Serve(LabHost server)
    {
        server.Run("sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind"); // the agent adds the VIP later
        server.Serve(PersistentPort);
        server.ServeDatagrams(IPAddress.Parse(PairNetwork.Vip), UdpPort);
    }

    /// <summary>Who answers each persistent client, then each flow.</summary>
    public List<string> Servers() => [.. _sources.Select(Ask), .. _flows.Select(flow => flow.Ask())];

    public void Connect(int count)
    {
        for (var i = 0; i < count; i++)
        {
            var socket = NewSocket();
            socket.Connect(IPAddress.Parse(PairNetwork.Vip), 80);
            socket.Send(PairNetwork.Hold);
            _connections.Add(new Conversation(socket));
        }
    }

    /// <summary>Closes the connections to a server that has lost power.</summary>
    public void Forget(string server)
    {
        foreach (var connection in _connections.Where(c => c.Server == server))
            connection.Dispose();
        _connections.RemoveAll(c => c.Server == server);
    }

    public bool AreKnownTo(LabHost director) => director.Do(director.Kernel.Ipvs.Connections).Select(c => c.Client.Port).ToHashSet()
        .IsSupersetOf(_connections.Select(c => c.Port));

    public int BrokenConnections() => _connections.Count(c => !c.Goes("still there?"));

    public void Dispose()
    {
        _flows.ForEach(flow => flow.Dispose());
        _connections.ForEach(connection => connection.Dispose());
    }

    private Socket NewSocket() => _host.Do(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));

    private string Ask(string source)
    {
        using var socket = NewSocket();
        socket.SendTimeout = 2_000; // limits the connect
        try
        {
            socket.Bind(new IPEndPoint(IPAddress.Parse(source), 0));
            socket.Connect(IPAddress.Parse(PairNetwork.Vip), PersistentPort);
            using var conversation = new Conversation(socket);
            return conversation.Server;
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            return "nobody";
        }
    }
}
