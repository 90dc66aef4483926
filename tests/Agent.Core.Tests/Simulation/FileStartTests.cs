using ClusterPortal.Agent.Simulation;
using FsCheck;
using FsCheck.Fluent;

namespace ClusterPortal.Agent.Core.Tests.Simulation;

/// <summary>
/// Nodes that start from their own files, and lose their volumes. Beside each story's expectations, the simulator checks at every step
/// that no address has two owners, and that no promoted copy lacks an acknowledged row.
/// </summary>
public sealed class FileStartTests
{
    private const string Timing = "keepalive 300 ms\ndeadtime 1200 ms\ninitdead 3 s";
    private const string Restored = "expect the remedies restore every copy within 5 min";

    [Fact]
    public void Different_first_files_end_as_one() => Play(30, random =>
    {
        var nodes = Nodes(random.Pick([2, 3, 3, 5]));
        List<string> story = [.. VipCluster(nodes, random)];
        foreach (var node in nodes.Where(_ => !random.OneIn(3)))
        {
            var difference = random.Pick([$"{node} has priority 200", $"group of-{node} of 192.0.2.{node[^1]}",
                "no group web; group www of 192.0.2.200"]);
            story.Add($"the first file of {node} differs: {difference}");
        }

        foreach (var node in nodes.OrderBy(_ => random.Next()))
            story.AddRange([$"power on {node}", $"after {random.Below(random.Pick([50, 1_000, 6_000]))} ms"]);
        return [.. story, "after 15 s", $"expect the members are {List(nodes)}", "expect everything runs where it can"];
    });

    [Fact]
    public void A_node_that_loses_its_volume_undoes_no_edit() => Play(30, random =>
    {
        var nodes = Nodes(random.Pick([2, 3, 3, 5]));
        List<string> story = [.. VipCluster(nodes, random), $"power on {List(nodes)}", "after 8 s"];
        for (var round = 1; round <= 4; round++)
        {
            story.AddRange([$"apply on {random.Pick(nodes)}: group edit{round} of 192.0.2.{round}", $"after {random.Below(2_000)} ms"]);
            story.AddRange(LoseVolume(random.Pick(nodes), nodes, random, mayBeCut: nodes.Length > 2));
            story.AddRange(["after 15 s", $"expect the members are {List(nodes)}", $"expect edit{round} is kept"]);
            story.Add("expect everything runs where it can");
        }

        return story;
    });

    [Fact]
    public void A_database_recovers_from_one_lost_volume_at_a_time() => Play(6, random =>
    {
        List<string> story = [.. DatabaseCluster(random)];
        for (var round = 0; round < 3; round++)
            story.AddRange([.. DatabaseFaults(random, lostVolumes: 1), Restored]);
        return story;
    });

    /// <summary>The database may then wait for <c>accept-copy</c>.</summary>
    [Fact]
    public void No_stale_copy_is_promoted_when_most_volumes_are_lost() =>
        Play(12, random => [.. DatabaseCluster(random), .. DatabaseFaults(random, lostVolumes: random.Pick([2, 2, 3])), "after 60 s"]);

    private static string[] Nodes(int count) => [.. Enumerable.Range(1, count).Select(number => $"host{number}")];

    private static string List(IEnumerable<string> nodes) => string.Join(", ", nodes);

    private static string[] VipCluster(string[] nodes, Prng random) =>
    [
        $"{nodes.Length} nodes", Timing, $"quorum {(nodes.Length == 2 ? "as two nodes" : "by majority")}", "group web of 192.0.2.200",
        $"everything takes its time by seed {random.Next()}", "", "heartbeats are unicast", "every node runs from a file",
    ];

    private static string[] DatabaseCluster(Prng random) =>
    [
        "3 nodes", $"everything takes its time by seed {random.Next()}", "fence device for host1, host2, host3",
        "group servers of database db", "group database of role db-primary, 192.0.2.100", "database runs with servers", "",
        "every node runs from a file", "power on host1, host2, host3", "fenced machines boot again after 5 s", Restored,
        "apply on host1: database has stickiness 5",
    ];

    private static List<string> DatabaseFaults(Prng random, int lostVolumes)
    {
        var nodes = Nodes(3);
        List<string> story = [$"the database of {random.Pick(nodes)} cannot replicate", $"after {random.Below(8_000)} ms"];
        if (random.OneIn(3))
            story.Add($"the database of {random.Pick(nodes)} needs 15 s to start");
        if (random.OneIn(2))
            story.Add(random.Pick(["where the primary is: power off NODE", $"power off {List(nodes)}"]));
        foreach (var node in nodes.OrderBy(_ => random.Next()).Take(lostVolumes))
            story.AddRange(LoseVolume(node, nodes, random, mayBeCut: true));
        return [.. story, $"after {random.Below(30_000)} ms", $"power on {List(nodes)}", "the faults of the database end"];
    }

    private static IEnumerable<string> LoseVolume(string node, string[] nodes, Prng random, bool mayBeCut)
    {
        yield return $"{node} loses its volume and has {(random.OneIn(2) ? "the original file" : $"the file of {random.Pick(nodes)}")}";
        if (mayBeCut && random.OneIn(2))
            yield return $"cut {node} from {List(nodes.Where(other => other != node))}";
        yield return $"after {random.Below(random.Pick([100, 4_000]))} ms";
        yield return $"power on {node}";
        yield return $"after {random.Below(random.Pick([100, 15_000]))} ms";
        yield return "heal the network";
    }

    private static void Play(int count, Func<Prng, List<string>> draw) => Prop.ForAll(Gen.Choose(1, int.MaxValue - 1).ToArbitrary(), seed =>
    {
        var text = string.Join('\n', [$"Drawn from seed {seed}.", "", .. draw(new Prng((ulong)seed))]);
        var failure = Record.Exception(() => new Scenario(text).Play());
        Assert.True(failure is null, $"{failure?.Message}\n{text}");
    }).Check(Cases.Of(count));
}
