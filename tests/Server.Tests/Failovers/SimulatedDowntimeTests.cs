using System.Globalization;
using ClusterPortal.Server.Tests.Manual;
using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>The record of each failover, made from the facts of simulated agents, against what a simulated client had.</summary>
[Trait("Work", "simulation")]
public sealed class SimulatedDowntimeTests(ITestOutputHelper output)
{
    private const string Trio = """
        Three nodes with a VIP.
        3 nodes
        group vip of 192.168.2.254
        power on host1, host2, host3
        after 10 s

        """;

    /// <summary>PORTAL_CASES multiplies them. docs/served.md lists what long runs still find.</summary>
    private static readonly int Seeds =
        25 * int.Parse(Environment.GetEnvironmentVariable("PORTAL_CASES") ?? "1", CultureInfo.InvariantCulture);

    /// <summary>The starts at which the record and this client differ for a known reason. Each must still differ.</summary>
    private static readonly Dictionary<string, string> KnownDifferences = new(StringComparer.Ordinal)
    {
        ["seed 8: vip1 at event 198"] = "A revision has given the address to another group, whose answers the client counts.",
        ["a-former-address-is-in-use.txt: web at event 126"] = "The client has ceased to ask for the VIP that a revision replaced.",
        ["seed 23: vip1 at event 915"] = "A route is lost, and a second fault ends the group before the route's check (docs/served.md).",
    };

    [Fact]
    public void One_cut_link_is_no_failover()
    {
        var history = WatchedHistory.Of(Trio + "cut host1 from host3\nafter 30 s");

        var tenure = Assert.Single(history.Tenures);
        Assert.Null(tenure.Next);
        Assert.Empty(FalseAlarms.Of(tenure, history.Events));
    }

    [Theory]
    [InlineData("power off host1", OrderCause.NodeLost, 2_500)]
    [InlineData("cut host1 from host3\nafter 30 s\npower off host1", OrderCause.NodeLost, 2_500)]
    [InlineData("cut host1 from host3\nafter 30 s\ncut host1 from host2", EventKind.QuorumLost, 50)]
    [InlineData("192.168.2.254 fails on host1", OrderCause.ResourceFailed, 150)]
    [InlineData("standby host1", OrderCause.Standby, 50)]
    [InlineData("restart vip", OperationKind.Restart, 50)]
    public void An_ordinary_move_has_a_narrow_range_that_contains_the_clients_loss(string fault, string cause, int widestMs)
    {
        var history = WatchedHistory.Of(Trio + $"{fault}\nafter 10 s");

        var move = Assert.Single(ComparedMove.Of(history));
        Assert.True(move is { IsTrue: true, IsClose: true }, move.ToString());
        Assert.Equal(cause, move.Record!.Cause);
        Assert.InRange(move.HighMs - move.LowMs, 0, widestMs);
    }

    [Fact]
    public void An_owner_that_loses_its_network_but_reaches_the_portal_is_down_from_then_on()
    {
        var history = WatchedHistory.Of(Trio + "the cables of host1 are pulled\nafter 10 s");

        var move = Assert.Single(ComparedMove.Of(history));
        Assert.True(move is { IsClose: true, ClientMs: > 1_000 }, move.ToString());
    }

    [Theory]
    [InlineData("192.0.2.1, service httpd", "fence device for host1", EventKind.QuorumLost)]
    [InlineData("192.0.2.1, service httpd", "host1 has a watchdog of 31 s", EventKind.QuorumLost)]
    [InlineData("service httpd", "fence device for host1", OrderCause.NodeLost)]
    [InlineData("service httpd", "host1 has a watchdog of 31 s", EventKind.QuorumLost)]
    public void An_owner_that_holds_in_vain_has_an_ordinary_failover(string resources, string proof, string cause)
    {
        var history = WatchedHistory.Of($"A hold.\n3 nodes\n{proof}\ngroup web of {resources}\n"
            + "power on host1, host2, host3\nafter 10 s\ncut host1 from host2, host3\nafter 50 s");

        var move = Assert.Single(ComparedMove.Of(history));
        Assert.True(move.IsTrue, move.ToString());
        Assert.Equal(cause, move.Record!.Cause);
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
        var seeds = Enumerable.Range(1, Seeds);
        AssertAgreement(seeds.Select(seed => ($"seed {seed}", WatchedHistory.OfSeed(seed))), leastShare: 0.7);
    }

    /// <summary>Every record is true. A bound or "unknown" always can be, so most must also be close.</summary>
    private void AssertAgreement(IEnumerable<(string Name, WatchedHistory History)> histories, double leastShare)
    {
        var all = new List<ComparedMove>();
        var wrong = new List<string>();
        foreach (var (name, history) in histories)
        {
            var moves = ComparedMove.Of(history).ToList();
            all.AddRange(moves);
            var surprising = moves.Where(move => move.IsTrue == KnownDifferences.ContainsKey($"{name}: {move.Name}"));
            wrong.AddRange(surprising.Select(move => $"{name}: {move}"));
            wrong.AddRange(history.Tenures.SelectMany(tenure => FalseAlarms.Of(tenure, history.Events), (_, alarm) => $"{name}: {alarm}"));
        }

        output.WriteLine($"{all.Count} starts: {string.Join(' ', all.CountBy(move => move.Kind, StringComparer.Ordinal))}");
        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
        Assert.InRange(all.Average(move => move.IsClose ? 1.0 : 0), leastShare, 1);
    }
}
