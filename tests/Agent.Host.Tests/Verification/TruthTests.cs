using System.Globalization;
using Xunit.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>The status claims no more than a client gets, and the nodes' tests harm no working site.</summary>
[Trait("Suite", "extended")]
public sealed class TruthTests(ITestOutputHelper output)
{
    /// <summary>Without PORTAL_RUNS: changes that bite at once, and whose outcome does not depend on the machine's speed.</summary>
    private static readonly (string Site, string Draw)[] ShortRun =
    [
        ("floating-ip", "ping is dropped"),
        ("haproxy-pair", "the owner loses its default route"),
        ("stored-pair", "HAProxy routes by Host"),
        ("init-ipv4", "the port is limited"),
        ("init-ipv6", "a firewall on the owner"),
        ("import-web", "a firewall on the owner"),
    ];

    [RootFact]
    public async Task The_status_follows_the_client_and_the_tests_do_no_harm()
    {
        var (count, seed) = (Setting("PORTAL_RUNS", 0), Setting("PORTAL_SEED", 1));
        var random = new Random(seed);
        var plan = count > 0
            ? Deal(count, random, () => TruthFaults.All(Pick)).Concat(Deal(count, random, () => TruthHarmlessChanges.All(Pick)))
                .OrderBy(_ => random.Next())
            : ShortRun.Select(one => (Site: TruthSite.All.Single(site => site.Name == one.Site), Draw: TruthFaults.All(Pick)
                .Concat(TruthHarmlessChanges.All(Pick)).Single(draw => draw.Name.StartsWith(one.Draw, StringComparison.Ordinal))));
        var bySite = await Task.WhenAll(plan.GroupBy(one => one.Site, one => one.Draw).Select(draws => Task.Factory.StartNew(
            () => Play(draws.Key, new(draws), isShortRun: count == 0),
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));

        var scores = bySite.SelectMany(some => some).OrderBy(one => one.Site.Name, StringComparer.Ordinal).ToList();
        output.WriteLine(TruthScore.Table(seed, scores));
        Assert.True(scores.Count > 0, "TRUTH_ONLY matches no \"site: draw\".");
        Assert.True(scores.Exists(one => one.IsOutage) || scores.TrueForAll(one => one.Draw.SeenBy is null), "No fault was an outage.");
        Assert.True(scores.TrueForAll(one => one.Failures is []), string.Join('\n', scores.Where(one => one.Failures is not [])));

        string Pick(string[] choices) => choices[random.Next(choices.Length)];
    }

    private static int Setting(string name, int usual) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : usual;

    /// <summary>To the sites in turn. Each gets the kind that it has had least, and among those the one that all have had least.</summary>
    private static List<(TruthSite Site, TruthDraw Draw)> Deal(int count, Random random, Func<List<TruthDraw>> deck)
    {
        var only = (Environment.GetEnvironmentVariable("TRUTH_ONLY") ?? "").Split('|');
        var dealt = new List<(TruthSite Site, int Kind, TruthDraw Draw)>();

        // The filter may name a detail that few decks have, or nothing at all.
        for (var turn = 0; dealt.Count < count && turn < count * 500; turn++)
        {
            var site = TruthSite.All[turn % TruthSite.All.Count];
            var (kind, draw) = deck().Index().Where(one => one.Item.Fits(site)
                    && only.Any(text => $"{site.Name}: {one.Item.Name}".Contains(text, StringComparison.OrdinalIgnoreCase)))
                .OrderBy(one => (dealt.Count(had => had.Kind == one.Index && had.Site == site), dealt.Count(had => had.Kind == one.Index),
                    random.Next())).FirstOrDefault();
            if (draw is not null)
                dealt.Add((site, kind, draw));
        }

        return dealt.ConvertAll(one => (one.Site, one.Draw));
    }

    /// <summary>A site that does not recover fails its draw and is built again, so that it does not spoil the next ones.</summary>
    private List<TruthScore> Play(TruthSite site, Queue<TruthDraw> draws, bool isShortRun)
    {
        var scores = new List<TruthScore>();
        while (draws.Count > 0)
        {
            try
            {
                using var cluster = new TruthCluster(site);
                using var judge = new TruthJudge(cluster, slack: isShortRun ? 3 : 0) { AwaitsStandbyTests = !isShortRun };
                if (!judge.Settles(patience: 90))
                    throw new TimeoutException($"The new site is not healthy and served.\n{cluster.Status()}\n{cluster.Logs()}");
                for (var isCalm = true; isCalm && draws.Count > 0;)
                {
                    var score = judge.Try(draws.Peek());
                    var said = cluster.Command(cluster.Reader, $"cleanup {cluster.Topology.Groups[0].Name}", exitCode: null);
                    isCalm = judge.Settles(patience: 40);
                    if (!isCalm)
                        score.Failures.Add(("not healthy and served 40 s after cleanup", said + cluster.Status()));
                    Record(score);
                }
            }
            catch (Exception e) when (draws.Count > 0)
            {
                Record(new(site, draws.Peek()) { Failures = [("it could not be played", e.ToString())] });
            }
        }

        return scores;

        void Record(TruthScore score)
        {
            draws.Dequeue();
            scores.Add(score);
            output.WriteLine(score + string.Concat(score.Failures.Select(one => $"\n-- {one.Rule}:\n{one.Status}")));
        }
    }
}
