using System.Diagnostics;
using System.Globalization;
using ClusterPortal.Agent.Host.State.Control;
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
    public void A_calm_node_sends_at_most_five_ARP_packets_a_second_with_8_VIPs() => Count(8);

    [RootFact]
    public void A_calm_node_sends_at_most_five_ARP_packets_a_second_with_1000_VIPs() => Count(1_000);

    /// <summary>The switch's kernel counts the packets of each port by the second in which they come, however busy the test is.</summary>
    private static List<int>[] PerSecond(TestNetwork network, int after, int seconds)
    {
        var (first, waiting) = (DateTimeOffset.UtcNow.ToUnixTimeSeconds() + after, Stopwatch.StartNew());
        var rules = network.Hosts.SelectMany(host => Enumerable.Range(0, seconds).Select(second =>
            $"iifname n{host}e0 meta time >= {first + second} meta time < {first + second + 1} counter"));
        Tool.Feed("table bridge count { chain c { type filter hook prerouting priority 0; ether type != arp accept\n"
            + string.Join('\n', rules) + "\n}\n}\n", "ip", "netns", "exec", network.Switch, "nft", "-f", "-");
        Wait.Until(() => waiting.Elapsed.TotalSeconds > after + seconds);
        return [.. Tool.InNamespace(network.Switch, "nft list table bridge count").Split("counter packets ").Skip(1)
            .Select(rest => int.Parse(rest.Split(' ')[0], CultureInfo.InvariantCulture)).Chunk(seconds).Select(counts => counts.ToList())];
    }

    private void Count(int vips)
    {
        using var cluster = new AgentCluster(new TestNetwork([.. Enumerable.Range(1, 4).Select(host =>
            (new[] { $"192.0.2.{10 + host}/24", $"10.89.0.{host}/16" }, Array.Empty<string>()))]));
        var example = TruthSite.Read(Examples.Text("floating-ip"));
        var addresses = Enumerable.Range(0, vips)
            .Select(i => new IpResource { Name = $"ip{i}", Address = $"10.89.{1 + (i / 250)}.{1 + (i % 250)}", PrefixLength = 16 });
        cluster.StartAll(example with { Groups = [example.Groups[0] with { Resources = [.. addresses] }] });
        Wait.Until(() => Status().Contains(" Healthy", StringComparison.Ordinal), Status, pauseMs: 500);

        // The announcements of the first 35 s are not part of a calm cluster. The first tests of 1,000 VIPs take longer, and count.
        var sent = PerSecond(cluster.Network, after: 38, seconds: 70);
        foreach (var (node, counts) in example.Nodes.Zip(sent))
            output.WriteLine($"{vips} VIPs, {node.Name}: mean {counts.Average():0.0}, peak {counts.Max()}: {string.Join(' ', counts)}");
        Assert.InRange(sent.Max(counts => counts.Max()), 1, 5);
        Assert.Contains(" Healthy", Status(), StringComparison.Ordinal);

        string Status() => cluster.Ask(3, new ControlRequest("status") { AskPeers = true });
    }
}
