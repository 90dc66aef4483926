using System.Globalization;
using ClusterPortal.Agent.Operations.History;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live.Availability;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>The properties of the record of downtime, for one fault at a random moment of a random cluster.</summary>
[Trait("Work", "simulation")]
public sealed class RecordPropertyTests
{
    private const string Fenced = "fence device for host1, host2, host3";

    private static readonly string[] Clusters =
    [
        "2 nodes\nquorum as two nodes\ntwo halves may run\ngroup web of 192.0.2.1",
        "3 nodes\ngroup web of 192.0.2.1",
        "3 nodes\nkeepalive 100 ms\ndeadtime 400 ms\ngroup web of 192.0.2.1, 192.0.2.2",
        $"3 nodes\n{Fenced}\ngroup web of 192.0.2.1, service httpd",
        $"3 nodes\n{Fenced}\ngroup web of service httpd, 192.0.2.1",
    ];

    private static readonly string[] Moves = ["standby host1", "move web to host2", "stop the agent on host1", "restart web"];

    private static readonly string[] Faults =
    [
        "power off host1",
        "kill the agent on host1",
        "freeze the agent on host1",
        "the cables of host1 are pulled",
        "the link goes down on host1",
        "cut host1 from OTHERS",
        "192.0.2.1 fails on host1",
        "kill the agent on host1\nafter 100 ms\nstart the agent on host1",
        "power off host1, OTHERS\nafter 61 s\npower on host1, OTHERS",
        "kill the agent on host1, OTHERS\nafter 61 s\nstart the agent on host1, OTHERS",
    ];

    [Fact]
    public void They_hold_for_each_cluster_and_fault() => AssertProperties(1, Clusters.Length * (Moves.Length + Faults.Length));

    /// <summary>PORTAL_CASES multiplies the seeds.</summary>
    [Fact]
    [Trait("Suite", "extended")]
    public void They_hold_in_a_thousand_seeds() =>
        AssertProperties(100, 1_000 * int.Parse(Environment.GetEnvironmentVariable("PORTAL_CASES") ?? "1", CultureInfo.InvariantCulture));

    [Fact]
    public void A_group_that_is_disabled_for_a_while_has_no_outage()
    {
        var history = WatchedHistory.Of("A stop on purpose.\n3 nodes\ngroup web of 192.0.2.1\nstart\nafter 20 s\n"
            + "revise: web is disabled\nafter 60 s\nrevise: web is enabled\nafter 10 s\npower off host1\nafter 10 s");

        var outage = Assert.Single(OutagesOf(history, history.Facts));
        Assert.InRange(outage.Downtime.HighMs!.Value, 1_000, 3_000);
    }

    private static void AssertProperties(int first, int count)
    {
        var wrong = Enumerable.Range(first, count).SelectMany(seed => Violations(seed).Select(what => $"seed {seed}: {what}")).ToList();
        Assert.True(wrong.Count == 0, $"{wrong.Count} violations:\n{string.Join('\n', wrong.Take(30))}");
    }

    private static IEnumerable<string> Violations(int seed)
    {
        var random = new Random(seed);
        var cluster = Clusters[seed % Clusters.Length];
        var fault = Moves.Concat(Faults).ElementAt(seed / Clusters.Length % (Moves.Length + Faults.Length));
        var others = cluster.StartsWith('2') ? "host2" : "host2, host3";
        var history = WatchedHistory.Of($"One fault.\neverything takes its time by seed {seed}\n{cluster}\nfailback off\n"
            + $"power on host1, {others}\nafter {random.Next(20_000, 40_000)} ms\nrestart the agent on host1\n"
            + $"after {random.Next(2_000, 70_000)} ms\n{fault.Replace("OTHERS", others, StringComparison.Ordinal)}\nafter 50 s");
        var outages = OutagesOf(history, history.Facts);
        var found = Contains(history, outages).Concat(IsNarrow(history, outages, fault))
            .Concat(IgnoresOrderAndWallClocks(history, outages, random)).Concat(ReadersAgree(history));
        return found.Select(what => $"{cluster} / {fault}: {what}".ReplaceLineEndings("; "));
    }

    private static IReadOnlyList<RecordedOutage> OutagesOf(WatchedHistory history, List<ClusterEvent> facts) =>
        new OutageRecord(facts, history.Topology).Of(history.Topology.Groups[0]);

    private static double LostMs(WatchedHistory history) => history.Tenures.SelectMany(one => one.Gaps).Sum(gap => gap.ToMs - gap.FromMs);

    /// <summary>All outages together contain all that the client lost, so the restart in place before the fault adds nothing.</summary>
    private static IEnumerable<string> Contains(WatchedHistory history, IReadOnlyList<RecordedOutage> outages)
    {
        var failedMs = history.Tenures.SelectMany(one => one.Gaps).Sum(gap => gap.FailedMs);
        var ranges = outages.Select(outage => outage.DowntimeUntil(history.Events[^1].At.AddMinutes(1))).ToList();
        var low = outages.Sum(outage => outage.Downtime.LowMs);
        var high = ranges.Sum(range => range.HighMs ?? double.PositiveInfinity);
        if (low > LostMs(history) + 2 || high < failedMs - 2 || double.IsInfinity(high))
            yield return $"{low} to {high} ms, but the client lost {failedMs:0} to {LostMs(history):0} ms";
        if (outages.Count > 1)
            yield return $"{outages.Count} outages";
    }

    private static IEnumerable<string> IsNarrow(WatchedHistory history, IReadOnlyList<RecordedOutage> outages, string fault)
    {
        var isBare = history.Topology.Groups[0].Resources.All(resource => resource.EndsWithLease);
        if (outages is not [{ Downtime: var range }])
            yield break;
        if (Moves.Contains(fault) && isBare && range.HighMs - range.LowMs > 50)
            yield return $"a planned move has {range}";
        if (fault.Contains("100 ms", StringComparison.Ordinal) && range.HighMs - LostMs(history) >= 2_000)
            yield return $"a crash of {LostMs(history):0} ms has {range}";
        if (fault == Faults[0] && range.HighMs - LostMs(history) >= 1_000)
            yield return $"a power loss of {LostMs(history):0} ms has {range}";
    }

    private static IEnumerable<string> IgnoresOrderAndWallClocks(
        WatchedHistory history, IReadOnlyList<RecordedOutage> outages, Random random)
    {
        var repeated = history.Facts.Concat(history.Facts.Where(_ => random.Next(3) == 0)).ToArray();
        random.Shuffle(repeated);
        var stepped = repeated.Select((e, i) =>
            e with { Id = i, Order = random.NextInt64(1, 1L << 50), At = e.At.AddHours(random.Next(9)) });
        var again = OutagesOf(history, [.. stepped]).Select(outage => outage.Downtime);
        if (!again.SequenceEqual(outages.Select(outage => outage.Downtime)))
            yield return $"reordered, it has {string.Join(' ', again)}";
    }

    private static IEnumerable<string> ReadersAgree(WatchedHistory history)
    {
        var held = history.AsHeld(history.Topology);
        var now = history.Events[^1].At.AddMinutes(1);
        var outages = new OutageSpans(held, Pictures.Healthy(history.Topology, "host1") with { At = now });
        var spans = OutageSpans.All(held.Record).SelectMany(outages.Of).ToList();
        if (spans.Exists(span => span.IsOpen))
            yield break;
        var watched = new AvailabilitySpan(default, "group:web", 1, ServedState.Served, DateTimeOffset.UnixEpoch, now);
        var range = new TimeRange(DateTimeOffset.UnixEpoch, now);
        var subject = (SubjectKind.Group, "web");
        var incidents = Incidents.Of(subject, CountedSpans.Of([watched, .. spans], range, isDown: false), now);
        var listed = incidents.ConvertAll(one => (one.DowntimeLowMs, one.DowntimeHighMs));
        var moves = held.Failovers(most: 20, now).Where(story => story.Cause != OrderCause.FirstStart);
        var withoutPortal = MemberFailovers.Of([.. history.Events, .. history.Facts], history.Topology);
        foreach (var story in moves.Concat(withoutPortal).Where(one => listed.Count > 0))
        {
            if (!listed.Contains((story.DowntimeLowMs, story.DowntimeHighMs)))
                yield return $"a failover has {story.DowntimeLowMs} to {story.DowntimeHighMs} ms, unlike {string.Join(' ', listed)}";
        }

        if (AvailabilitySum.Of(subject, [watched, .. spans], range, isDown: false).Total.OutageMs != incidents.Sum(one => one.DowntimeMs))
            yield return "the incidents do not add up to the availability";
    }
}
