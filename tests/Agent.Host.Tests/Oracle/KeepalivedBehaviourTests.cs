using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Oracle;

/// <summary>Real keepalived and real agents go through the same faults, and must hold the same VIPs after each.</summary>
[Trait("Suite", "soak")]
public sealed class KeepalivedBehaviourTests(ITestOutputHelper output)
{
    private const string Failed = "unexplained";

    /// <summary>Longer than either side takes to react: a check and three adverts, or a steady link and a damped weight.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(9);

    /// <summary>A difference counts once it has outlasted initdead and a busy machine.</summary>
    private static readonly TimeSpan Lasting = TimeSpan.FromSeconds(45);

    [RootFact]
    public async Task Every_difference_has_its_own_warning()
    {
        var seeds = new ConcurrentQueue<int>(Enumerable.Range(Setting("PORTAL_SEED", 1), Setting("PORTAL_RUNS", 8)));
        var results = new ConcurrentBag<(string Verdict, int Steps)>();
        await Task.WhenAll(Enumerable.Range(0, Setting("KEEPALIVED_AT_ONCE", AgentProgram.Released is null ? 4 : 16))
            .Select(_ => Task.Factory.StartNew(Work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
        foreach (var same in results.GroupBy(result => result.Verdict, StringComparer.Ordinal))
            output.WriteLine($"{same.Key}: {same.Count()} pairs, with {same.Sum(result => result.Steps)} steps that agreed");
        Assert.DoesNotContain(results, result => result.Verdict == Failed);

        void Work()
        {
            while (seeds.TryDequeue(out var seed))
                results.Add(Compare(seed));
        }
    }

    private static int Setting(string name, int otherwise) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : otherwise;

    /// <summary>A pair ends at its first difference, because later owners depend on earlier ones.</summary>
    private static (string Verdict, int Steps) Compare(int seed)
    {
        var pair = new DrawnPair(seed);
        using PlayedPair keepalived = new(pair), agents = new(pair);
        var (report, story, before) = (agents.Import(), "", "");
        foreach (var (i, step) in pair.Steps.Index())
        {
            agents.Play(step);
            keepalived.Play(step);
            var (expected, actual) = Settled(keepalived, agents, booted: step is { Part: Part.Power, Works: true });
            story += $"{step}: {expected}; ";
            if (expected != actual)
            {
                var verdict = Explanation(pair, report, step, before, expected, actual);
                Console.WriteLine($"seed {seed} {verdict}: {story}but the agents: {actual}" + (verdict != Failed ? ""
                    : $"\n{pair.FileOf(1).Replace('\n', ' ')}\n{pair.FileOf(2).Replace('\n', ' ')}"
                        + $"\n{keepalived.Tails()}\n{agents.Tails()}"));
                return (verdict, i);
            }

            before = expected;
        }

        Console.WriteLine($"seed {seed} same: {story}");
        return ("same", pair.Steps.Count);
    }

    private static (string Keepalived, string Agents) Settled(PlayedPair keepalived, PlayedPair agents, bool booted)
    {
        var (sinceStep, sinceChange, last) = (Stopwatch.StartNew(), Stopwatch.StartNew(), (Keepalived: "", Agents: ""));
        Wait.Until(() =>
        {
            var now = (keepalived.Holders(), agents.Holders());
            if (now != last)
                sinceChange.Restart();
            last = now;
            // After a boot, a VIP that neither side holds may only mean that both are slow.
            var agree = last.Keepalived == last.Agents && !(booted && last.Agents.Contains('-', StringComparison.Ordinal));
            return sinceChange.Elapsed > Quiet / 3 && sinceStep.Elapsed > (agree ? Quiet : Lasting);
        }, () => $"the VIPs keep moving\n{keepalived.Tails()}\n{agents.Tails()}", pauseMs: 500);
        return last;
    }

    /// <summary>A warning explains only the effect that it names, and only for the VIPs of its instance.</summary>
    private static string Explanation(DrawnPair pair, ImportReport report, Step step, string before, string expected, string actual)
    {
        var vips = pair.Vips.Select((vip, i) => (Vip: vip, Before: before.Split(' ').ElementAtOrDefault(i),
            Keepalived: expected.Split(' ')[i], Agents: actual.Split(' ')[i])).Where(one => one.Keepalived != one.Agents).ToList();
        if (!vips.TrueForAll(one => one is { Keepalived: "a" or "b", Agents: "a" or "b" }))
            return Failed;
        if (step is { Part: Part.Eth0, Works: true }
            && vips.TrueForAll(one => one.Before == "ab" && Warned(one.Vip, "healed-split")))
            return "healed-split";
        return vips.TrueForAll(one => one.Before == one.Keepalived && Warned(one.Vip, "uneven-sync"))
            ? "uneven-sync"
            : Failed;

        bool Warned(string vip, string key)
        {
            var group = report.Topology!.Groups.Single(g => g.Resources.Any(resource => resource.Identity == "ip " + vip)).Name;
            var words = key == "healed-split" ? $"both nodes hold {group}." : $"The instances of {group} differ";
            return report.Lines.Any(l => l.Outcome == ImportOutcome.Warning && l.Message.Contains(words, StringComparison.Ordinal));
        }
    }
}
