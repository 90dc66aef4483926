using System.Net;
using System.Net.Sockets;
using Xunit.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.CutOver;

/// <summary>Hosts a and b, each with its own keepalived.conf and a web server that answers with the host's name.</summary>
internal sealed class UnequalPair : AgentCluster
{
    public const string Vips = "virtual_ipaddress {\n10.88.0.50/24\n}\n";

    private readonly ITestOutputHelper _output;
    private readonly Dictionary<int, Socket> _servers = [];

    public UnequalPair(ITestOutputHelper output)
        : base(hosts: 2)
    {
        _output = output;
        SystemLog = new(PathOf("log"));
        Wrapper = _ => [SystemLog.Enter, "env", "DOTNET_TieredCompilation=1"];
        File.WriteAllText(PathOf("journal"), "");
        foreach (var host in Network.Hosts)
            StartServer(host);
    }

    /// <value>Both hosts log to it.</value>
    public PrivateJournal SystemLog { get; }

    /// <value>The words of the hooks that have run.</value>
    public string[] Journal => File.ReadAllLines(PathOf("journal"));

    public static string Instance(int priority, string lines, string link = "eth0") =>
        $"vrrp_instance web {{\ninterface {link}\nvirtual_router_id 7\npriority {priority}\n{lines}}}\n";

    /// <summary>An instance with the VIP that tracks a script.</summary>
    public static string Tracking(string script, string options, int priority, string lines = "", string link = "eth0") =>
        $"vrrp_script check {{\nscript \"{script}\"\n{options}\n}}\n"
        + Instance(priority, Vips + "track_script {\ncheck\n}\n" + lines, link);

    public string Hook(string state, string words) => $"notify_{state} \"/bin/sh -c 'echo {words} >>{PathOf("journal")}'\"\n";

    public string FileOf(int host) => PathOf($"etc{host}/keepalived.conf");

    /// <summary>The hosts share their files, so TMPDIR gives each its own /tmp.</summary>
    public void StartKeepalived(int host, string configuration, string options = "")
    {
        var (folder, file) = (Directory.CreateDirectory(PathOf($"etc{host}")).FullName, FileOf(host));
        File.WriteAllText(file, configuration + "global_defs {\nscript_user root\n}\n");
        Run(host, $"TMPDIR={folder} {SystemLog.Enter} keepalived --vrrp {options} -f {file} -p {file}.pid -r {file}.vrrp.pid "
            + "</dev/null >/dev/null 2>&1");
    }

    /// <returns>What init has printed.</returns>
    public string InitAndJoin(string? flags = null)
    {
        var said = Agent(1, $"init --node a --peer b=10.88.0.2 {flags ?? "--import " + FileOf(1)}");
        StartAgent(1);
        Agent(2, $"join < {StateOf(1)}/standalone/join-secret");
        StartAgent(2);
        return said;
    }

    public string Agent(int host, string line, int? exitCode = 0)
    {
        var said = Command(host, line, exitCode);
        _output.WriteLine($"{NameOf(host)}# {line}\n{said}");
        return said;
    }

    public void WaitUntilServedBy(string node) =>
        Until(() => Run(Network.Client, $"curl -s --noproxy '*' -m 1 {Vip} || sleep 0.1").Trim() == node, $"{node} does not serve");

    public void PowerOff(int host)
    {
        Network.Unplug(host, network: 0);
        Kill(host);
    }

    public void StopServer(int host) => _servers[host].Dispose();

    protected override void Dispose(bool disposing)
    {
        foreach (var server in _servers.Values)
            server.Dispose();
        SystemLog.Dispose();
        base.Dispose(disposing);
    }

    private static void Serve(Socket server, string name)
    {
        while (true)
        {
            try
            {
                using var client = server.Accept();
                client.ReceiveTimeout = 1_000;
                client.Receive(new byte[4_096]);
                client.Send([.. "HTTP/1.0 200 OK\r\nContent-Length: 1\r\n\r\n"u8, (byte)name[0]]);
            }
            catch (SocketException)
            {
                // That client has left.
            }
            catch (ObjectDisposedException)
            {
                return;
            }
        }
    }

    private void StartServer(int host)
    {
        using var there = new NamespaceThread(Network.Host(host));
        var server = _servers[host] = there.Run(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        server.Bind(new IPEndPoint(IPAddress.Any, 80));
        server.Listen();
        new Thread(() => Serve(server, NameOf(host))) { IsBackground = true }.Start();
    }

    private void StartAgent(int host)
    {
        Start(host);
        Until(() => File.ReadAllText(LogOf(host)).Contains("lan is open", StringComparison.Ordinal), "no path opens");
    }
}
