using System.Diagnostics;
using System.Globalization;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Host.Tests.Standalone;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>A switch with dynamic ARP inspection disables a port that sends too many ARP packets in any one second.</summary>
/// <remarks>Runs alone: all namespaces share one limit of neighbour entries, which 1,000 VIPs can exhaust.</remarks>
[CollectionDefinition(nameof(TruthArpTests), DisableParallelization = true)]
[Collection(nameof(TruthArpTests))]
[Trait("Suite", "soak")]
public sealed class TruthArpTests(ITestOutputHelper output)
{
    [RootFact]
    public void A_calm_node_sends_at_most_five_ARP_packets_a_second_with_8_VIPs() => Count(8, " Healthy.");

    [RootFact]
    public void A_calm_node_sends_at_most_five_ARP_packets_a_second_with_1000_VIPs() => Count(1_000, " Healthy, but unverified.");

    [RootFact]
    public void A_standby_that_hears_no_peer_keeps_both_ports_within_the_limit()
    {
        using var pair = new ServingPair(ipv6: false);
        var vips = Enumerable.Range(50, 8).Select(host => $"--vip {pair.Address(host)}/{pair.Length}");
        pair.Command(1, $"init --node a {string.Join(' ', vips)} --peer b={pair.Address(2)}");
        pair.Start(1);
        pair.WaitForStatus(1, "b DOWN");
        pair.Join(2);
        pair.WaitForServer(1);
        pair.Until(() => pair.Report(2).Conditions.Count == 0, "b is not ready");
        // A node that is killed before it has stored its VIPs takes them for new ones, and probes them all.
        pair.Until(() => StateDirectory.Open(pair.StateOf(2)).ReadAcceptedVips()?.Length == 8, "b has not stored its VIPs");
        pair.Kill(2);
        pair.Block(2);
        pair.WaitForStatus(1, "b DOWN");
        var calmAt = pair.Report(1).UptimeMs + 40_000; // after any change of members, the owner announces its VIPs as after a start
        pair.Until(() => pair.Report(1).UptimeMs > calmAt, "a has ended");
        pair.Start(2);
        pair.Until(() => pair.TryReport(2) is not null, "b does not start");

        var sent = PerSecond(pair.Network, after: 0, seconds: 25);
        output.WriteLine($"owner: {string.Join(' ', sent[0])}\nstandby: {string.Join(' ', sent[1])}");
        Assert.InRange(sent.Max(counts => counts.Max()), 1, 15);

        // The VIP that stood for the group falls silent, and the others still hold the group back.
        pair.Run(1, "nft 'add table arp mute; add chain arp mute in { type filter hook input priority 0; }; "
            + $"add rule arp mute in arp daddr ip {pair.Service} drop'");
        pair.WaitForStatus(2, $"still answers for {pair.Address(51)}");
        Assert.False(pair.Holds(2));
        pair.Network.Isolate(1);
        pair.WaitForServer(2);
    }

    /// <summary>The switch's kernel counts the packets of each port by the second in which they come, however busy the test is.</summary>
    private static List<int>[] PerSecond(TestNetwork network, int after, int seconds, string firstRule = "")
    {
        var (first, waiting) = (DateTimeOffset.UtcNow.ToUnixTimeSeconds() + after, Stopwatch.StartNew());
        var rules = network.Hosts.SelectMany(host => Enumerable.Range(0, seconds).Select(second =>
            $"iifname n{host}e0 meta time >= {first + second} meta time < {first + second + 1} counter"));
        Tool.Feed("table bridge count { chain c { type filter hook prerouting priority 0; ether type != arp accept\n"
            + string.Join('\n', rules.Prepend(firstRule)) + "\n}\n}\n", "ip", "netns", "exec", network.Switch, "nft", "-f", "-");
        Wait.Until(() => waiting.Elapsed.TotalSeconds > after + seconds);
        return [.. Tool.InNamespace(network.Switch, "nft list table bridge count").Split("counter packets ").Skip(1)
            .Select(rest => int.Parse(rest.Split(' ')[0], CultureInfo.InvariantCulture)).Chunk(seconds).Select(counts => counts.ToList())];
    }

    /// <param name="verdict">At this pace, the first tests of 1,000 VIPs take longer than the count.</param>
    private void Count(int vips, string verdict)
    {
        using var cluster = new AgentCluster(new TestNetwork([.. Enumerable.Range(1, 4).Select(host =>
            (new[] { $"192.0.2.{10 + host}/24", $"10.89.0.{host}/16" }, Array.Empty<string>()))]));
        var example = TruthSite.Read(Examples.Text("floating-ip"));
        var addresses = Enumerable.Range(0, vips)
            .Select(i => new IpResource { Name = $"ip{i}", Address = $"10.89.{1 + (i / 250)}.{1 + (i % 250)}", PrefixLength = 16 });
        cluster.StartAll(example with { Groups = [example.Groups[0] with { Resources = [.. addresses] }] });
        Wait.Until(() => Status().Contains(verdict, StringComparison.Ordinal), Status, pauseMs: 500);

        // For 35 s after a start, the owner repeats its gratuitous ARP for spanning tree. Every other packet of that time counts.
        const string Vips = "10.89.1.0-10.89.4.255";
        var repeats = $"meta time < {DateTimeOffset.UtcNow.ToUnixTimeSeconds() + 38} arp saddr ip {Vips} arp daddr ip {Vips} accept";
        var sent = PerSecond(cluster.Network, after: 15, seconds: 93, firstRule: repeats);
        foreach (var (node, counts) in example.Nodes.Zip(sent))
            output.WriteLine($"{vips} VIPs, {node.Name}: mean {counts.Average():0.0}, peak {counts.Max()}: {string.Join(' ', counts)}");
        Assert.InRange(sent.Max(counts => counts.Max()), 1, 5);
        Assert.Contains(verdict, Status(), StringComparison.Ordinal);

        string Status() => cluster.Ask(3, new ControlRequest("status") { AskPeers = true });
    }
}
