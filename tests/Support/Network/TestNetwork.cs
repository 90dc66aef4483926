using System.Net;
using System.Net.NetworkInformation;

namespace ClusterPortal.Tests.Support;

/// <summary>
/// Hosts in network namespaces named cpht…, numbered from 1, on two bridges: eth0 is the service network and eth1 the heartbeat's. The
/// last host is the client. Disposal removes the namespaces and kills every process in them.
/// </summary>
public sealed class TestNetwork : IDisposable
{
    private static int _count;

    private readonly string _name = $"cpht{Environment.ProcessId:x}-{Interlocked.Increment(ref _count)}";
    private readonly IReadOnlyList<(string[] Eth0, string[] Eth1)> _addresses;
    private readonly string[] _hosts;
    private readonly List<string> _spaces = [];

    /// <summary>So many hosts and a client, with eth0 10.88.0.i/24 and eth1 10.88.1.i/24.</summary>
    public TestNetwork(int hosts)
        : this([.. Enumerable.Range(1, hosts + 1).Select(i => (new[] { $"10.88.0.{i}/24 brd +" }, new[] { $"10.88.1.{i}/24 brd +" }))])
    {
    }

    /// <param name="addresses">Of each host, as "ip address add" takes them.</param>
    public TestNetwork(IReadOnlyList<(string[] Eth0, string[] Eth1)> addresses)
    {
        _addresses = addresses;
        _hosts = [.. Enumerable.Range(1, addresses.Count).Select(host => $"{_name}-{host}")];
        _spaces.AddRange([Switch, .. _hosts]);
        try
        {
            Tool.Ip(space: null, _spaces.Select(space => $"netns add {space}"));
            string[] bridges = ["link add br0 up type bridge mcast_snooping 0", "link add br1 up type bridge mcast_snooping 0"];
            Tool.Ip(Switch, [.. bridges, .. Enumerable.Range(1, Client).SelectMany(Cables)]);
            for (var host = 1; host <= Client; host++)
                Configure(host);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <value>All but the client.</value>
    public IEnumerable<int> Hosts => Enumerable.Range(1, Client - 1);

    public int Client => _hosts.Length;

    /// <value>The namespace in which all cables end: n1e0 is the other end of host 1's eth0.</value>
    public string Switch => _name + "-sw";

    /// <summary>The MAC address of a host's eth0.</summary>
    public static PhysicalAddress Hardware(int host) => new([0x02, 0x88, 0, 0, 0, (byte)host]);

    /// <summary>A host's namespace.</summary>
    public string Host(int number) => _hosts[number - 1];

    public VipObserver Observe(IPAddress address) => new(Host(Client), address, [.. Hosts.Select(Hardware)]);

    /// <summary>The cable leads to no bridge any more, and keeps its carrier.</summary>
    public void Detach(int host, int network) => Tool.Ip(Switch, $"link set n{host}e{network} nomaster");

    public void Attach(int host, int network) => Tool.Ip(Switch, $"link set n{host}e{network} master br{network}");

    /// <summary>Takes the cable out at the switch; the host loses its carrier.</summary>
    public void Unplug(int host, int network) => Tool.Ip(Switch, $"link set n{host}e{network} down");

    public void Plug(int host, int network) => Tool.Ip(Switch, $"link set n{host}e{network} up");

    /// <summary>Both cables of each host stop carrying frames at the same moment, and keep their carriers.</summary>
    public void Isolate(params IEnumerable<int> hosts) => Nft(Switch, string.Join("; ", hosts.Select(RulesToIsolate)));

    /// <summary>The same in one direction only.</summary>
    public void DropFramesTo(int host) => Nft(Switch, $"add table bridge cut{host}; {RulesToDrop(host, "postrouting", "oifname")}");

    /// <inheritdoc cref="DropFramesTo"/>
    public void DropFramesFrom(int host) => Nft(Switch, $"add table bridge cut{host}; {RulesToDrop(host, "prerouting", "iifname")}");

    public void Rejoin(params IEnumerable<int> hosts) =>
        Nft(Switch, string.Join("; ", hosts.Select(host => $"delete table bridge cut{host}")));

    /// <summary>The host receives nothing from another one on the heartbeat network; the other direction still works.</summary>
    public void Deafen(int host, int other) => Nft(Host(host), "add table inet deaf; "
        + $"add chain inet deaf in {{ type filter hook input priority 0; }}; add rule inet deaf in ip saddr 10.88.1.{other} drop");

    public void HearAgain(int host) => Nft(Host(host), "delete table inet deaf");

    /// <summary>Gives the host a new namespace, which has no table, connection or setting from before.</summary>
    public void Reboot(int host)
    {
        _spaces.Add(_hosts[host - 1] = $"{_name}-{host}-{_spaces.Count}");
        Tool.Ip(space: null, $"netns add {Host(host)}");
        Tool.Ip(Switch, [$"link del n{host}e0", $"link del n{host}e1", .. Cables(host)]);
        Configure(host);
    }

    public void Dispose()
    {
        // A daemon that an agent started is nobody's child once that agent is gone.
        // IPVS keeps its route to a local IPv6 real server until the loopback goes down. That route blocks the removal of the card,
        // and with it of every later namespace.
        const string remove = """
            for space; do for pid in $(ip netns pids "$space"); do [ "$pid" = "$0" ] || kill -9 "$pid" 2>/dev/null; done; done
            if [ -e /proc/net/ip_vs ]; then for space; do ip -n "$space" link set lo down; done; fi
            printf 'netns del %s\n' "$@" | ip -batch -
            """;
        // The calling thread may itself be on a host.
        if (_spaces.FindAll(space => File.Exists($"/run/netns/{space}")) is [_, ..] spaces)
            Tool.Run("nsenter",
                [$"--net=/proc/{Environment.ProcessId}/ns/net", "sh", "-c", remove, $"{Environment.ProcessId}", .. spaces]);
    }

    private static void Nft(string space, string commands) => Tool.Run("ip", "netns", "exec", space, "nft", commands);

    private static string RulesToIsolate(int host) =>
        $"add table bridge cut{host}; {RulesToDrop(host, "prerouting", "iifname")}; {RulesToDrop(host, "postrouting", "oifname")}";

    private static string RulesToDrop(int host, string hook, string match) =>
        $"add chain bridge cut{host} at_{hook} {{ type filter hook {hook} priority -300; }}; "
        + $"add rule bridge cut{host} at_{hook} {match} {{ n{host}e0, n{host}e1 }} drop";

    private IEnumerable<string> Cables(int host) => Enumerable.Range(0, 2).SelectMany(network => (string[])
    [
        $"link add n{host}e{network} type veth peer name eth{network} netns {Host(host)}",
        $"link set n{host}e{network} master br{network} up",
    ]);

    private void Configure(int host)
    {
        var (eth0, eth1) = _addresses[host - 1];
        string[] addresses = [.. eth0.Select(a => $"address add {a} dev eth0"), .. eth1.Select(a => $"address add {a} dev eth1")];
        Tool.Ip(Host(host),
        [
            "link set lo up",
            $"link set eth0 address 02:88:00:00:00:{host:x2} up",
            $"link set eth1 address 02:88:01:00:00:{host:x2} up",
            .. addresses.Select(line => line.Contains("::", StringComparison.Ordinal) ? line + " nodad" : line),
        ]);
    }
}
