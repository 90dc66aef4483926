using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using ClusterPortal.Agent.Linux.Ipvs;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Demo;

/// <summary>
/// The nftables table of the demo's forwarder. Like IPVS it hooks into the input path, after the VIP filter, so only a node that
/// has the VIP and may use it forwards anything. Each real server has a set of its connections, which keeps them there during a drain.
/// </summary>
internal static class ForwarderRules
{
    public const string Table = "ip clusterportal-demo";

    private const string Client = "ip saddr . tcp sport";
    private const string Opens = "tcp flags & (syn|ack) == syn";

    /// <summary>How long a closed connection is remembered, for its last packets.</summary>
    private const int ClosingSeconds = 2;

    public static bool Covers(IpvsServiceEntry entry) =>
        entry.Service.Key is { Protocol: IpvsProtocol.Tcp, Address.AddressFamily: AddressFamily.InterNetwork, Port: > 0 }
        && entry.Destinations.All(d => d.Forwarding is IpvsForwarding.Route or IpvsForwarding.Local);

    /// <summary>One transaction that replaces the rules, and keeps the counters and connections.</summary>
    /// <param name="own">This node's addresses: a real server on one of them takes the packet here.</param>
    public static string Script(IpvsTable table, IReadOnlySet<IPAddress> own) => string.Join('\n',
    [
        $"add table {Table}", $"flush table {Table}", $"add chain {Table} input {{ type filter hook input priority 100; }}",
        .. table.Services.Where(Covers).SelectMany(entry => Service(entry, own)),
        $"add chain {Table} output {{ type filter hook output priority 100; }}",
        .. table.Services.Where(IsSelfTest).SelectMany(entry => SelfTest(entry, own)), "",
    ]);

    /// <summary>The service that the self-test adds for its marked SYN, if this forwarder can carry that.</summary>
    private static bool IsSelfTest(IpvsServiceEntry entry) => IpvsProbe.IsOwn(entry.Service.Key) && !entry.Service.Key.Ipv6
        && entry.Destinations.All(d => d.Forwarding is IpvsForwarding.Route);

    /// <summary>The name of a real server's chain, set and packet counter.</summary>
    public static string NameOf(IpvsServiceKey service, IpvsDestinationKey server) => $"{NameOf(service)}_{server.Address}_{server.Port}";

    /// <summary>What <c>nft -j list counters</c> has counted, by the name of each real server.</summary>
    public static Dictionary<string, IpvsStatistics> Totals(string json)
    {
        var counters = Objects(json, "counter").ToDictionary(counter => (string)counter["name"]!, StringComparer.Ordinal);
        return counters.Where(c => counters.ContainsKey(c.Key + "_new")).ToDictionary(c => c.Key, c => new IpvsStatistics
        {
            Connections = (ulong)counters[c.Key + "_new"]["packets"]!,
            InPackets = (ulong)c.Value["packets"]!,
            InBytes = (ulong)c.Value["bytes"]!,
        }, StringComparer.Ordinal);
    }

    /// <summary>Also those of servers that have left the service: a sum that falls would be read as a counter's reset.</summary>
    public static IpvsStatistics[] TotalsOf(IpvsServiceKey service, Dictionary<string, IpvsStatistics> totals) =>
        [.. totals.Where(server => server.Key.StartsWith(NameOf(service) + "_", StringComparison.Ordinal)).Select(server => server.Value)];

    /// <summary>The connections in the output of <c>nft -j list table</c> that are not closing, by the name of each real server.</summary>
    public static Dictionary<string, int> OpenConnections(string json) => Objects(json, "set").ToDictionary(
        set => (string)set["name"]!,
        set => set["elem"]?.AsArray().Count(element => (long?)element?["elem"]?["expires"] > ClosingSeconds) ?? 0,
        StringComparer.Ordinal);

    private static IEnumerable<JsonNode> Objects(string json, string kind) =>
        JsonNode.Parse(json)!["nftables"]!.AsArray().Select(entry => entry![kind]).OfType<JsonNode>();

    private static string NameOf(IpvsServiceKey service) => $"v{service.Address}_{service.Port}";

    private static IEnumerable<string> Service(IpvsServiceEntry entry, IReadOnlySet<IPAddress> own)
    {
        var key = entry.Service.Key;
        var highestWeight = IpvsSchedulers.IgnoresWeights(entry.Service.Scheduler) ? 1 : uint.MaxValue;
        var servers = entry.Destinations
            .Select(d => (Name: NameOf(key, d.Key), d.Key.Address, Weight: Math.Min(d.Weight, highestWeight))).ToList();
        var (shares, total) = (new List<string>(), 0L);
        foreach (var (name, _, weight) in servers.Where(server => server.Weight > 0))
        {
            shares.Add($"{total}-{total + weight - 1} : goto {name}");
            total += weight;
        }

        List<string> rules =
        [
            .. servers.Select(server => $"{Opens} delete @{server.Name} {{ {Client} }}"), // the client reuses a port
            .. servers.Select(server => $"{Client} @{server.Name} goto {server.Name}"),
        ];
        if (total > 0)
            rules.Add($"{Opens} numgen random mod {total} vmap {{ {string.Join(", ", shares)} }}");
        rules.Add("reject with tcp reset");
        return
        [
            .. servers.SelectMany(s => Server(s.Name, own.Contains(s.Address) || IPAddress.IsLoopback(s.Address) ? null : s.Address)),
            .. Chain(NameOf(key), rules),
            $"add rule {Table} input ip daddr {key.Address} tcp dport {key.Port} goto {NameOf(key)}",
        ];
    }

    /// <summary>The copy passes this chain too, so it must not have the mark.</summary>
    private static IEnumerable<string> SelfTest(IpvsServiceEntry entry, IReadOnlySet<IPAddress> own) =>
        from server in entry.Destinations
        where !own.Contains(server.Key.Address)
        select $"add rule {Table} output meta mark {entry.Service.Key.Fwmark} meta mark set 0 dup to {server.Key.Address} drop";

    private static IEnumerable<string> Server(string name, IPAddress? remote) =>
    [
        $"add set {Table} {name} {{ type ipv4_addr . inet_service; flags dynamic, timeout; size 65535; }}",
        $"add counter {Table} {name}", $"add counter {Table} {name}_new",
        .. Chain(name,
        [
            $"{Opens} counter name {name}_new update @{name} {{ {Client} timeout 1m }}", // it may never be established
            $"tcp flags & psh != 0 update @{name} {{ {Client} timeout 15m }}",
            $"tcp flags & (fin|rst) != 0 update @{name} {{ {Client} timeout {ClosingSeconds}s }}",
            $"counter name {name} {(remote is null ? "accept" : $"dup to {remote} drop")}",
        ]),
    ];

    private static IEnumerable<string> Chain(string name, IEnumerable<string> rules) =>
        rules.Select(rule => $"add rule {Table} {name} {rule}").Prepend($"add chain {Table} {name}");
}
