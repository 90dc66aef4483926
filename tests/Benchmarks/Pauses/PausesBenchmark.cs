using static System.FormattableString;

namespace ClusterPortal.Benchmarks.Pauses;

/// <summary>
/// What each cluster adds to a pause of its network, compared with a single machine. Nearly all of the time is spent waiting, so the
/// labs run side by side: for each contender, one for silence, one for lost carriers and one for the longest silence without effect.
/// </summary>
internal static class PausesBenchmark
{
    private const int Runs = 3;
    private const string Heading = "Pause | Single machine, s | VIP, pair | VIP, three nodes | VIP, keepalived pair "
        + "| Service, three nodes | Service, Pacemaker";

    private static readonly double[] Seconds = [0.3, 1, 2, 5, 10, 30];

    public static void Run()
    {
        var contenders = Enum.GetValues<Contender>();
        var silent = Array.ConvertAll(contenders, contender => new Site(contender));
        var dark = Array.ConvertAll(contenders, contender => new Site(contender));
        var searched = Array.ConvertAll(contenders[1..], contender => new Site(contender));
        Site[] sites = [.. silent, .. dark, .. searched];
        try
        {
            Parallel.ForEach(sites, new ParallelOptions { MaxDegreeOfParallelism = 3 }, site => site.Start());
            var silences = InEach(silent, site => Measure(site, NetworkPauses.Silence));
            var carriers = InEach(dark, site => Measure(site, NetworkPauses.LoseCarriers));
            var survived = InEach(searched, site => Invariant($"{new SurvivedSilence(site).FindSeconds():0.0}"));
            Task.WaitAll(silences, carriers, survived);
            Console.WriteLine(Figures.Table("pauses", Heading,
            [
                .. Seconds.Select(seconds => Row("Silence", seconds, silences.Result)),
                .. Seconds.Select(seconds => Row("No carrier", seconds, carriers.Result)),
                $"Longest silence without any effect, s | | {string.Join(" | ", survived.Result)}",
            ]));
            Console.WriteLine($"Seconds added to the single machine's downtime, as the median of {Runs} runs. Pacemaker has no fencing.");
            Console.WriteLine($"The agents have tried to fence {sites.Sum(site => site.Lab.Power.Requests.Count)} times.");
        }
        finally
        {
            Array.ForEach(sites, site => site.Dispose());
        }
    }

    private static Task<T[]> InEach<T>(Site[] sites, Func<Site, T> measure) => Task.WhenAll(sites.Select(site =>
        Task.Factory.StartNew(() => measure(site), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));

    /// <returns>The runs, by the length of their pause.</returns>
    private static ILookup<double, PauseCost?> Measure(Site site, Action<TestNetwork, double> pause)
    {
        return Seconds.SelectMany(seconds => Enumerable.Repeat(seconds, Runs)).ToLookup(seconds => seconds, Suffer);

        PauseCost? Suffer(double seconds)
        {
            // Otherwise the labs would keep in step with their heartbeats, and need the processors all at once.
            Thread.Sleep(Random.Shared.Next(2_000));
            return site.Suffer(network => pause(network, seconds));
        }
    }

    private static string Row(string kind, double seconds, ILookup<double, PauseCost?>[] contenders)
    {
        var single = MedianGap(contenders[0][seconds]);
        var cells = contenders.Skip(1).Select(costs => Cell([.. costs[seconds]], single));
        return Invariant($"{kind}, {seconds} s | {single:0.0} | {string.Join(" | ", cells)}");
    }

    private static string Cell(List<PauseCost?> runs, double single)
    {
        (string Name, int Runs)[] harms =
        [
            ("restart", runs.Count(cost => cost?.Restarts > 0)),
            ("move", runs.Count(cost => cost?.Moves > 0)),
            ("reset", runs.Count(cost => cost?.Resets > 0)),
            ("unsettled after 2 min", runs.Count(cost => cost is null)),
        ];
        var added = Invariant($"{MedianGap(runs) - single:+0.0;-0.0;0}");
        return string.Join(", ", harms.Where(harm => harm.Runs > 0).Select(harm => $"{harm.Name} {harm.Runs}/{Runs}").Prepend(added));
    }

    private static double MedianGap(IEnumerable<PauseCost?> runs) =>
        runs.Select(cost => cost?.Gap.TotalSeconds ?? double.PositiveInfinity).Order().ElementAt(Runs / 2);
}
