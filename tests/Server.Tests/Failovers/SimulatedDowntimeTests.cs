using System.Globalization;
using ClusterPortal.Server.Tests.Manual;
using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>The record of each failover, made from the events of simulated agents, against what a simulated client had.</summary>
public sealed class SimulatedDowntimeTests(ITestOutputHelper output)
{
    private const string Trio = """
        Three nodes with a VIP.
        3 nodes
        group vip of 192.168.2.254
        power on host1, host2, host3
        after 10 s

        """;

    /// <summary>PORTAL_CASES multiplies them. The seeds 26, 30, 48, 73 and 112 are known to fail.</summary>
    private static readonly int Seeds =
        25 * int.Parse(Environment.GetEnvironmentVariable("PORTAL_CASES") ?? "1", CultureInfo.InvariantCulture);

    [Fact]
    public void One_cut_link_is_no_failover()
    {
        var history = WatchedHistory.Of(Trio + "cut host1 from host3\nafter 30 s");

        Assert.Empty(history.FalseAlarms);
        Assert.Empty(history.Moves);
    }

    [Theory]
    [InlineData("cut host1 from host2", EventKind.QuorumLost, 200)]
    [InlineData("power off host1", OrderCause.NodeLost, 3_000)]
    public void An_earlier_cut_is_no_part_of_the_downtime(string fault, string cause, int mostMs)
    {
        var history = WatchedHistory.Of(Trio + $"cut host1 from host3\nafter 30 s\n{fault}\nafter 10 s");

        var move = Assert.Single(history.Moves);
        Assert.Equal((Agreement.WithinKeepalive, cause), (move.Agreement, move.Record!.Cause));
        Assert.InRange(move.Record.DowntimeMs!.Value, 1, mostMs);
    }

    [Fact]
    [Trait("Suite", "extended")]
    public void The_record_agrees_with_the_client_in_every_scenario()
    {
        var folder = Path.Combine(ManualPage.Root, "tests/Agent.Core.Tests/Scenarios");
        var files = Directory.GetFiles(folder, "*.txt", SearchOption.AllDirectories);
        AssertAgreement(files.Select(file => (Path.GetFileName(file), WatchedHistory.Of(File.ReadAllText(file)))), leastShare: 0.8);
    }

    [Fact]
    [Trait("Suite", "extended")]
    public void The_record_agrees_with_the_client_in_random_histories()
    {
        var seeds = Enumerable.Range(1, Seeds).AsParallel().WithMergeOptions(ParallelMergeOptions.NotBuffered);
        AssertAgreement(seeds.Select(seed => ($"seed {seed}", WatchedHistory.OfSeed(seed))), leastShare: 0.7);
    }

    /// <summary>Each record is within one keepalive, or the simulator shows one of the known limits.</summary>
    private void AssertAgreement(IEnumerable<(string Name, WatchedHistory History)> histories, double leastShare)
    {
        var agreements = new List<Agreement>();
        var wrong = new List<string>();
        var withdrawn = 0;
        foreach (var (name, history) in histories)
        {
            if (history.Failure is not null)
                wrong.Add($"{name}: {history.Failure}");
            agreements.AddRange(history.Moves.Select(move => move.Agreement));
            withdrawn += history.WithdrawnOrders;
            wrong.AddRange(history.Moves.Where(move => move.Agreement == Agreement.Wrong).Select(move => $"{name}: {move.Details}"));
            wrong.AddRange(history.FalseAlarms.Select(alarm => $"{name}: false alarm for {alarm}"));
        }

        output.WriteLine($"{agreements.Count} starts: {string.Join(' ', agreements.Order().CountBy(one => one))}");
        output.WriteLine($"{withdrawn} orders were withdrawn");
        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
        Assert.InRange(agreements.Average(one => one == Agreement.WithinKeepalive ? 1.0 : 0), leastShare, 1);
    }
}
