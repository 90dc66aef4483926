using System.Collections.Concurrent;
using System.Globalization;
using Xunit.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>
/// "./portal soak truth": under faults that no rule knows, the status is critical exactly while a client gets no answer.
/// </summary>
[Trait("Suite", "extended")]
public sealed class TruthTests(ITestOutputHelper output)
{
    /// <summary>They run side by side, each with its share of the faults.</summary>
    private static readonly (int Nodes, bool IPv6, bool HasCheck)[] Clusters =
        [(3, false, true), (3, true, true), (3, false, false), (2, false, true), (2, true, false)];

    [RootFact]
    public async Task The_status_is_critical_exactly_while_a_client_gets_no_answer()
    {
        var (count, seed) = (Setting("TRUTH_FAULTS", 20), Setting("TRUTH_SEED", 1));
        var random = new Random(seed);
        var plans = Array.ConvertAll(Clusters, _ => new List<TruthFault>());
        var deck = new List<TruthFault>();
        for (var i = 0; i < count; i++)
        {
            // Drawn without putting back, so that a short run has many kinds.
            var (nodes, _, hasCheck) = Clusters[i % Clusters.Length];
            Predicate<TruthFault> fits = fault => (hasCheck || !fault.NeedsCheck) && (nodes > 2 || !fault.NeedsWitness);
            if (!deck.Exists(fits))
                deck.AddRange(TruthFault.All(random).OrderBy(_ => random.Next()));
            plans[i % Clusters.Length].Add(deck.Find(fits)!);
            deck.RemoveAt(deck.FindIndex(fits));
        }

        var results = new ConcurrentQueue<(TruthFault Fault, TruthScore Score)>();
        await Task.WhenAll(Clusters.Zip(plans).Where(pair => pair.Second.Count > 0).Select(pair => Task.Factory.StartNew(
            () => Play(pair.First, pair.Second, results), CancellationToken.None, TaskCreationOptions.LongRunning,
                TaskScheduler.Default)));

        output.WriteLine(Figures.Table("truth",
            $"seed {seed} | faults | outage | outage without a critical problem | beyond the detection time "
                + "| critical problem without an outage | beyond the detection time",
            results.GroupBy(one => one.Fault.IsShared, one => one.Score).OrderByDescending(alike => alike.Key).Select(Row)));
        Assert.Contains(results, one => one.Score.Outage > TimeSpan.Zero || count < Clusters.Length);
        Assert.Empty(results.Where(one => one.Fault.IsShared && one.Score.WrongStatus is not null).Select(one => one.Fault.Name));
    }

    private static int Setting(string name, int usual) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : usual;

    private static string Row(IGrouping<bool, TruthScore> scores)
    {
        Func<TruthScore, TimeSpan>[] columns =
            [s => s.Outage, s => s.Unreported, s => s.LateUnreported, s => s.FalseAlarm, s => s.LateFalseAlarm];
        return $"{(scores.Key ? "an observer shares the client's path" : "the client's path alone")} | {scores.Count()} | "
            + string.Join(" | ", columns.Select(column => Seconds(TimeSpan.FromTicks(scores.Sum(score => column(score).Ticks)))));
    }

    private static string Seconds(TimeSpan time) => time.TotalSeconds.ToString("0.0 's'", CultureInfo.InvariantCulture);

    private void Play((int Nodes, bool IPv6, bool HasCheck) kind, List<TruthFault> faults,
        ConcurrentQueue<(TruthFault, TruthScore)> results)
    {
        using var cluster = new TruthCluster(kind.Nodes, kind.IPv6, kind.HasCheck);
        using var judge = new TruthJudge(cluster, kind.HasCheck);
        foreach (var fault in faults)
        {
            cluster.WaitUntilServed();
            var score = judge.Try(fault);
            results.Enqueue((fault, score));
            output.WriteLine($"{kind.Nodes} nodes, {cluster.Vip}, {(kind.HasCheck ? "HTTP check" : "no check")}: {fault.Name}: outage "
                + $"{Seconds(score.Outage)}, unreported {Seconds(score.Unreported)}, false alarm {Seconds(score.FalseAlarm)}"
                + (fault.IsShared && score.WrongStatus is { } status ? "\n" + status : ""));
        }
    }
}
