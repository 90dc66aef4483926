using ClusterPortal.Benchmarks.Failover;
using ClusterPortal.Benchmarks.Probes;

namespace ClusterPortal.Benchmarks.Reliability;

/// <summary>Finds each program's shortest deadtime that survives heartbeat loss, and measures a power loss with it.</summary>
public static class ReliabilityBenchmark
{
    private const int Runs = 15;

    /// <summary>Ours begin at the shortest deadtime that a topology may have. 10 ms is the shortest interval of both programs.</summary>
    private static readonly (bool IsOurs, int IntervalMs, int[] DeadtimesMs)[] Ladders =
    [
        (true, 100, [200, 250, 300]),
        (false, 100, [300, 400, 500, 600, 700, 800, 900]),
        (true, 10, [20, 25, 30, 35, 40, 60]),
        (false, 10, [50, 60, 70, 80, 90, 100, 120]),
    ];

    public static void Run(TimeSpan length)
    {
        var all = new List<Candidate>();
        try
        {
            foreach (var (isOurs, interval, deadtimes) in Ladders)
                all.AddRange(deadtimes.Select(deadtime => new Candidate(isOurs, interval, deadtime)));
            all.ForEach(candidate => candidate.Start());
            all.ForEach(candidate => candidate.SetLoss(true));
            Thread.Sleep(TimeSpan.FromSeconds(10)); // a candidate that does not serve by then has failed
            using var pauses = new PauseWatch();
            Task.WaitAll([.. all.Select(candidate => Begin(() =>
            {
                candidate.Endure(length, pauses);
                return candidate;
            }))]);
            Console.WriteLine($"The machine's longest pause: {pauses.LongestMs(length):0} ms");
            var ladders = all.GroupBy(one => (one.IntervalMs, one.IsOurs)).Select(ladder => Begin(() => Measure([.. ladder]))).ToList();
            Console.WriteLine(Figures.Table("reliability",
                "Interval | Program | Deadtimes that failed | Shortest that held | Silence survived | Heartbeats a second | "
                    + "Downtime | Downtime under loss",
                [.. ladders.Select(ladder => ladder.Result).Chunk(2).SelectMany(pair => Rows(pair[0], pair[1]))]));
        }
        finally
        {
            all.ForEach(candidate => candidate.Dispose());
        }
    }

    private static Task<T> Begin<T>(Func<T> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static Result Measure(List<Candidate> ladder)
    {
        var failed = ladder.Where(candidate => candidate.FailedAfter is not null).Select(candidate => $"{candidate.DeadtimeMs}");
        var head = $"{ladder[0].IntervalMs} | {ladder[0].Program} | {string.Join(", ", failed.DefaultIfEmpty("none"))}";
        if (ladder.Find(candidate => candidate.FailedAfter is null) is not { } best)
            return new($"{head} | none | - | -", new(), new());
        ladder.FindAll(candidate => candidate != best).ForEach(candidate => candidate.Stop());
        OwnMachine.Pretend();
        var (packetsUnderLoss, underLoss) = (best.PacketsPerSecond(), best.Downtime(Runs));
        best.SetLoss(false);
        var silence = Silence.Survived(best.IsOurs, best.IntervalMs, best.DeadtimeMs);
        var setting = $"{head} | {best.DeadtimeMs} | {silence} | {best.PacketsPerSecond():0} ({packetsUnderLoss:0})";
        return new(setting, best.Downtime(Runs), underLoss);
    }

    private static string[] Rows(Result ours, Result theirs) =>
    [
        $"{ours.Setting} | {ours.Downtime} | {ours.UnderLoss}",
        $"{theirs.Setting} | {theirs.Downtime} | {theirs.UnderLoss}",
        $"| Ratio | | | | | {Ratio(ours.Downtime, theirs.Downtime)} | {Ratio(ours.UnderLoss, theirs.UnderLoss)}",
    ];

    private static string Ratio(Series ours, Series theirs) =>
        ours.Empty || theirs.Empty ? "-" : FormattableString.Invariant($"{ours.Median / theirs.Median:0.00}");

    private sealed record Result(string Setting, Series Downtime, Series UnderLoss);
}
