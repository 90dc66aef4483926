using ClusterPortal.Benchmarks.Failover;

namespace ClusterPortal.Benchmarks.Agents;

/// <summary>Whether memory levels off while a VIP moves to and fro. The pairs run at the same time, each on hosts of its own.</summary>
internal static class GrowthBenchmark
{
    private const int Rounds = 10;

    /// <summary>In the second half of the moves. The agent's heap grows and shrinks by regions of 1 MB.</summary>
    private const double LevelMegabytes = 2;

    /// <summary>keepalived takes over after three adverts, so its default of a second would make the run last hours.</summary>
    private const string Advert = "0.02";

    /// <returns>The exit status: 1 if the agents have kept growing.</returns>
    public static async Task<int> RunAsync(int moves, string portalProgram)
    {
        using var alone = new DefaultPair(isOurs: true);
        using var adopted = new DefaultPair(isOurs: true);
        using var theirs = new DefaultPair(isOurs: false, advert: Advert);
        await using var portal = new AdoptingPortal(portalProgram);
        await portal.StartAsync();
        await portal.AdoptAsync(adopted.Cluster);

        DefaultPair[] pairs = [alone, adopted, theirs];
        var readings = new List<Reading> { Read(moves: 0, pairs) };
        for (var round = 1; round <= Rounds; round++)
        {
            var done = readings[^1].Moves;
            var goal = moves * round / Rounds;
            await Task.WhenAll(pairs.Select(pair => Task.Factory.StartNew(
                () => Move(pair, done, goal), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
            readings.Add(Read(goal, pairs));
        }

        var growth = readings[^1].Megabytes.Zip(readings[Rounds / 2].Megabytes, (end, middle) => end - middle).ToList();
        Console.WriteLine();
        Console.WriteLine(Figures.Table("growth", "Moves | Without a portal | With a portal | keepalived",
            [.. readings.Select(reading => reading.ToString()), "In the second half | " + string.Join(" | ", growth.Select(Verdict))]));
        Console.WriteLine(Machine.Describe());
        await portal.ExpectAllEventsAsync(adopted.Cluster);
        return growth.Take(2).All(IsLevel) ? 0 : 1;
    }

    private static bool IsLevel(double growth) => growth <= LevelMegabytes;

    private static string Verdict(double growth) =>
        FormattableString.Invariant($"{(IsLevel(growth) ? "level" : "grows")}, {growth:+0.0;-0.0;0.0} MB");

    /// <summary>The first host serves after an even number of moves.</summary>
    private static void Move(DefaultPair pair, int done, int goal)
    {
        for (var move = done + 1; move <= goal; move++)
            pair.MoveTo(1 + (move % 2));
    }

    private static Reading Read(int moves, DefaultPair[] pairs)
    {
        var reading = new Reading(moves, [.. pairs.Select(pair => Math.Max(Resident(pair, 1), Resident(pair, 2)))]);
        Console.WriteLine($"moves | without a portal | with a portal | keepalived: {reading}");
        return reading;
    }

    private static double Resident(DefaultPair pair, int host) => pair.ProcessesOf(host).Sum(AgentSample.Resident);

    /// <param name="Megabytes">Resident on the larger node of each pair.</param>
    private sealed record Reading(int Moves, List<double> Megabytes)
    {
        public override string ToString() =>
            $"{Moves} | " + string.Join(" | ", Megabytes.Select(size => FormattableString.Invariant($"{size:0.0} MB")));
    }
}
