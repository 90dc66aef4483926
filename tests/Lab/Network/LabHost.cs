using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using System.Text;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Ipvs;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Lab.Tests.Network;

/// <summary>One host: its namespace, a thread that lives there, and the kernel as seen from it.</summary>
internal sealed class LabHost : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly NamespaceThread _thread;
    private readonly List<IDisposable> _servers = [];

    public LabHost(string name, string networkNamespace, PhysicalAddress hardware)
    {
        Name = name;
        Namespace = networkNamespace;
        Hardware = hardware;
        _thread = new NamespaceThread(networkNamespace);
        Kernel = _thread.Run(() => new LinuxKernel());
    }

    public string Name { get; }

    public string Namespace { get; }

    public PhysicalAddress Hardware { get; }

    public LinuxKernel Kernel { get; }

    /// <summary>The kernel's IPVS services, without those that exist for the moment of a self-test.</summary>
    public IReadOnlyList<IpvsServiceEntry> Services() =>
        [.. Kernel.Ipvs.Read().Table.Services.Where(s => !IpvsProbe.IsOwn(s.Service.Key))];

    /// <summary>The same as <c>ipvsadm -Sn</c> prints them.</summary>
    public string SavedServices() => string.Join('\n', Run("ipvsadm", "-Sn").Split('\n').Where(line => !IsOfSelfTest(line)));

    public T Do<T>(Func<T> action) => _thread.Run(action);

    /// <summary>Takes connections on the port and says its name to each, then repeats what it hears.</summary>
    public void Serve(int port) => _servers.Add(Do(() => new NamedServer(Name, port)));

    /// <summary>Answers datagrams to an address with its name.</summary>
    public void ServeDatagrams(IPAddress address, int port) => _servers.Add(Do(() => new NamedDatagramServer(Name, new IPEndPoint(address, port))));

    /// <summary>Marks all that comes to eth0, as a firewall's rules would.</summary>
    public void Mark(int mark)
    {
        Run("tc", "qdisc", "add", "dev", "eth0", "clsact");
        Run("tc", "filter", "add", "dev", "eth0", "ingress", "matchall", "action", "skbedit", "mark", mark.ToString(provider: null));
    }

    /// <summary>A connection to a <see cref="NamedServer"/>, and who answered; null when nobody did.</summary>
    public Conversation? Connect(string address, int port)
    {
        var client = Do(() => new Socket(IPAddress.Parse(address).AddressFamily, SocketType.Stream, ProtocolType.Tcp));
        try
        {
            if (client.ConnectAsync(IPAddress.Parse(address), port).Wait(Patience))
                return new Conversation(client);
        }
        catch (AggregateException)
        {
            // refused
        }

        client.Dispose();
        return null;
    }

    /// <summary>Who answers so many connections, one after the other; <c>nobody</c> for none.</summary>
    public IReadOnlyList<string> Ask(string address, int port, int times) => [.. Enumerable.Range(0, times).Select(_ =>
    {
        using var conversation = Connect(address, port);
        return conversation?.Server ?? "nobody";
    })];

    /// <summary>Who answers ARP or neighbour discovery for an address; one at least.</summary>
    public IReadOnlyList<PhysicalAddress> WhoHas(string address)
    {
        IReadOnlyList<PhysicalAddress> owners = [];
        Wait.Until(() => (owners = Do(() => Kernel.Announcer.WhoHas("eth0", IPAddress.Parse(address), TimeSpan.FromMilliseconds(300)))).Count > 0, $"somebody has {address}");
        return owners;
    }

    /// <summary>Who answers so many datagrams from one socket; <c>nobody</c> for none.</summary>
    public IReadOnlyList<string> AskByDatagram(string address, int port, int times)
    {
        using var client = Do(() => new UdpClient(0, AddressFamily.InterNetwork));
        client.Client.ReceiveTimeout = 2_000;
        return [.. Enumerable.Range(0, times).Select(_ =>
        {
            try
            {
                client.Send("who?"u8, new IPEndPoint(IPAddress.Parse(address), port));
                IPEndPoint? from = null;
                return Encoding.ASCII.GetString(client.Receive(ref from));
            }
            catch (SocketException)
            {
                return "nobody";
            }
        })];
    }

    /// <summary>A program in this host's namespace; its output.</summary>
    public string Run(string program, params string[] arguments) => Tool.Run("ip", ["netns", "exec", Namespace, program, .. arguments]);

    public void Dispose()
    {
        foreach (var server in _servers)
            server.Dispose();
        Kernel.Dispose();
        _thread.Dispose();
    }

    private static bool IsOfSelfTest(string rule) => rule.Split(' ') is [_, "-f", var mark, ..]
        && IpvsProbe.IsOwn(new(IpvsProtocol.Tcp, null, 0, uint.Parse(mark, provider: null), Ipv6: false));
}
