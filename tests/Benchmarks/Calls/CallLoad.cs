using ClusterPortal.Benchmarks.Checks;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Calls;

/// <summary>One column of "bench calls": a pair of directors, and the other clusters of its portal.</summary>
/// <param name="Name">As --size takes it.</param>
/// <param name="Servers">In each service.</param>
internal sealed record CallLoad(string Name, int Services, int Servers)
{
    public const string Cluster = "bench";
    public const string Group = "web";
    public const string ServerNetwork = "10.79.0.0/16";
    public const int Weight = 10;

    /// <summary>The checks share the processors with the measured calls, so they are rare.</summary>
    public const int CheckSeconds = 60;

    private const int ServicesPerVip = 100;

    public static IReadOnlyList<CallLoad> All { get; } =
    [
        new("20", Services: 2, Servers: 10),
        new("1000", Services: 100, Servers: 10),
        new("10000", Services: 1_000, Servers: 10),
        new("10000-pools", Services: 10, Servers: 1_000) { SharesMachines = true },
        new("10000-clusters", Services: 2, Servers: 10) { OtherClusters = 499 },
    ];

    /// <value>All services have the same machines, each on a port of its own.</value>
    public bool SharesMachines { get; init; }

    /// <value>Each has as many real servers as the pair, and two simulated agents.</value>
    public int OtherClusters { get; init; }

    public IReadOnlyList<string> Vips => [.. Enumerable.Range(0, Services).Select(VipOf).Distinct(StringComparer.Ordinal)];

    public static string Machine(int number) => $"10.79.{number / 250}.{(number % 250) + 1}";

    public ClusterTopology Topology() => new()
    {
        Name = Cluster,
        Quorum = new Quorum { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true },
        Paths = [new HeartbeatPath { Name = "lan", Kind = PathKind.Unicast }],
        Nodes = [NodeOf(1), NodeOf(2)],
        Groups = [new Group { Name = Group, Resources = [.. Vips.Select(ResourceOf), new DirectorResource { Name = "ipvs" }] }],
        VirtualServices = [.. Enumerable.Range(0, Services).Select(ServiceOf)],
    };

    private static string VipOf(int service) => $"10.88.0.{100 + (service / ServicesPerVip)}";

    private static IpResource ResourceOf(string vip, int number) => new() { Name = $"v{number}", Address = vip };

    private static Node NodeOf(int host) =>
        new() { Name = $"n{host}", Priority = 200 - host, Roles = [NodeRole.Director], Addresses = [new("lan", $"10.88.1.{host}")] };

    private VirtualService ServiceOf(int number) => new()
    {
        Name = $"s{number}",
        Group = Group,
        Address = VipOf(number),
        Port = 1_000 + (number % ServicesPerVip),
        Check = new HealthCheck { IntervalMs = CheckSeconds * 1_000 },
        RealServers = [.. Enumerable.Range(SharesMachines ? 0 : number * Servers, Servers).Select(machine => new RealServer
        {
            Address = Machine(machine),
            Port = ChecksBenchmark.PortOf(number),
            Forwarding = ForwardingMethod.Masq,
            Weight = Weight,
        })],
    };
}
