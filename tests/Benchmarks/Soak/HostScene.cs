using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Soak;

/// <summary>Two directors and a voter, which is also the client. The group has a VIP, a route and a file condition.</summary>
internal sealed class HostScene : AgentCluster
{
    public const string Route = "198.51.100.0/24";
    public const int DeadtimeMs = 1_000;
    public static readonly IReadOnlyList<int> Directors = [1, 2];

    private const int Client = 3;

    public HostScene()
        : base(hosts: 3)
    {
        // Each host sees its own flags under the one name that the topology gives.
        Wrapper = host => ["sh", "-c", "mount --bind \"$0\" \"$1\" && shift && exec \"$@\"", Flags($"flags{host}"), Flags("flags")];
        StartAll(Topology());

        // Like a router, the client keeps what it has learnt: only an announcement makes it find a new MAC address in time.
        Run(Client, "echo 240 >/proc/sys/net/ipv4/neigh/eth0/delay_first_probe_time");
    }

    /// <summary>The host that serves, once one does: it alone answers, the client reaches it, and it has the group's route.</summary>
    /// <exception cref="TimeoutException">Service did not return.</exception>
    public int WaitForService(int? wanted = null)
    {
        var (owner, lack) = (0, "");
        Wait.Until(() => Observer.Doubles.Count > 0 || (lack = Lack(owner = Owner ?? 0, wanted)).Length == 0, () => lack);
        return owner;
    }

    /// <summary>Makes the group's condition fail on the host, or pass again.</summary>
    public void Drain(int host, bool drain)
    {
        File.WriteAllText(PathOf($"flags{host}/new"), drain ? "1" : "0");
        File.Move(PathOf($"flags{host}/new"), PathOf($"flags{host}/drain"), overwrite: true);
    }

    /// <summary>A new card and cable in the place of deleted ones, configured as the network manager would.</summary>
    public void CreateLink(int host, int network)
    {
        var (port, card) = ($"n{host}e{network}", $"eth{network}");
        var cable = $"ip link add {port} type veth peer name {card} netns {Network.Host(host)}; ip link set {port} master br{network} up";
        Tool.InNamespace(Network.Switch, cable);
        Run(host, $"ip link set {card} address 02:88:0{network}:00:00:0{host} up; ip addr add 10.88.{network}.{host}/24 brd + dev {card}");
    }

    private string Flags(string name) => Directory.CreateDirectory(PathOf(name)).FullName;

    private string Lack(int owner, int? wanted) =>
        owner == 0 ? "nobody answers for the VIP"
        : owner != (wanted ?? owner) ? $"host {wanted} does not take over from host {owner}"
        : !Try(Network.Host(Client), $"ping -c 1 -W 0.2 {AgentCluster.Vip}").Ok ? $"the client does not reach the VIP on host {owner}"
        : Try(Network.Host(owner), $"ip route show {Route}").Output.Length == 0 ? $"host {owner} has the VIP without the group's route"
        : "";

    private static ProgramEnd Try(string space, string script) =>
        ProgramRun.Run(new ProgramCall("ip", "netns", "exec", space, "sh", "-ec", script), TimeSpan.FromMinutes(1));

    private ClusterTopology Topology() => new()
    {
        Name = "lab",
        Timing = new Timing { KeepaliveMs = 200, WarntimeMs = 500, DeadtimeMs = DeadtimeMs, InitdeadMs = 3_000 },
        Nodes = [.. Network.Hosts.Select(host => new Node
        {
            Name = AgentCluster.NameOf(host),
            Roles = [host == Client ? NodeRole.Member : NodeRole.Director],
            Addresses = [new NodeAddress("direct", $"10.88.1.{host}")],
        })],
        Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast, Interface = "eth1" }],
        Groups =
        [
            new Group
            {
                Name = "vip",
                Conditions = [new FileCondition { Name = "drain", Path = PathOf("flags/drain"), IntervalMs = 100 }],
                Resources =
                [
                    new IpResource { Name = "ip", Address = AgentCluster.Vip.ToString() },
                    new RouteResource { Name = "route", Destination = Route, Via = "10.88.0.4", MonitorIntervalMs = 1_000 },
                ],
            },
        ],
    };
}
