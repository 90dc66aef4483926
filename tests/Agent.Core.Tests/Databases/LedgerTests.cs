using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using Xunit.Sdk;

namespace ClusterPortal.Agent.Core.Tests.Databases;

[Trait("Proves", "safety")]
public sealed class LedgerTests
{
    private static readonly int Seeds =
        int.TryParse(Environment.GetEnvironmentVariable("PORTAL_RUNS"), null, out var seeds) ? seeds : 200;

    private readonly ReplicatedLog _log = new(3);

    private ReplicatedLog.Copy Db1 => _log.Copies[0];

    private ReplicatedLog.Copy Db2 => _log.Copies[1];

    private ReplicatedLog.Copy Db3 => _log.Copies[2];

    [Fact]
    public void No_seed_loses_a_row_and_service_returns_with_the_nodes()
    {
        List<ReplicatedLog> logs = [];
        Assert.All(Enumerable.Range(1, Seeds), seed => logs.Add(Play(seed, value => value)));
        Assert.InRange(logs.Sum(log => log.Promotions), 3 * Seeds, int.MaxValue);
        Assert.InRange(logs.Sum(log => log.Rewinds), Seeds / 4, int.MaxValue);
    }

    [Fact]
    public void No_seed_rewinds_a_row_that_an_operator_has_given_up() =>
        Assert.All(Enumerable.Range(1, Seeds), seed => Play(seed, value => value, accepts: true));

    [Fact]
    public void Seeds_notice_an_acceptance_that_counts_as_a_comparison() =>
        Assert.Contains(Enumerable.Range(1, 3_000), seed => Record.Exception(() => Play(seed, WithEra, accepts: true))
            is XunitException failure && failure.Message.Contains("rewinds acknowledged rows", StringComparison.Ordinal));

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    public void A_former_primary_rewinds_unless_recover_came_before_its_successor(ulong era, int rewinds)
    {
        _log.Write();
        _log.Stop(Db1);
        _log.Era = era;
        Assert.Same(Db2, Elect());
        _log.Settle();
        _log.Rewind(Db1);
        Assert.Equal(rewinds, _log.Rewinds);
    }

    [Theory]
    [InlineData("starts", "without acknowledged rows")]
    [InlineData("floor", "without acknowledged rows")]
    [InlineData("last history", "has diverged")]
    public void Seeds_notice_each_missing_part_of_the_record(string part, string complaint) =>
        Assert.Contains(Enumerable.Range(1, 3_000), seed => Record.Exception(() => Play(seed, value => Without(part, value)))
            is XunitException failure && failure.Message.Contains(complaint, StringComparison.Ordinal));

    [Fact]
    public void A_former_primary_is_not_promoted_over_the_rows_of_its_successor()
    {
        _log.Stop(Db1);
        _log.TryPromote(Db2);
        _log.Settle();
        _log.Stop(Db2);
        _log.Start(Db1);
        Assert.Same(Db3, Elect());
    }

    [Fact]
    public void A_restored_primary_follows_its_standbys_and_is_not_promoted_alone()
    {
        _log.Copies.ForEach(_log.Stop);
        Db1.Log.RemoveAt(Db1.Log.Count - 1);
        _log.Start(Db1);
        Assert.Null(Elect());
        _log.Copies.ForEach(_log.Start);
        Assert.Same(Db2, Elect());
        _log.Settle();
        Assert.Equal(CopyPhase.Replicating, Db1.Tracker.Facts.Phase);
    }

    [Fact]
    public void A_standby_that_stopped_long_ago_is_not_waited_for()
    {
        _log.Stop(Db2);
        _log.Settle();
        _log.Stop(Db1);
        Assert.Same(Db3, Elect());
    }

    [Fact]
    public void A_stale_copy_waits_until_an_operator_accepts_it_and_the_others_then_need_a_rebuild()
    {
        Db2.IsCutOff = true;
        _log.Settle();
        Assert.Equal((CopyPhase.Behind, true), (Db2.Tracker.Facts.Phase, Db2.Tracker.IsUnwell));
        _log.Stop(Db3);
        _log.Settle();
        Assert.True(Db1.Tracker.IsUnwell);
        _log.Stop(Db1);
        Assert.Null(Elect());
        Assert.Equal(["db1", "db3"], _log.View.Compare(round: null, isLate: true).Nodes);
        _log.Accept(Db2);
        Assert.Same(Db2, Elect());
        Assert.Equal(CopyFault.Diverged, _log.View.FaultOf("db3", _log.Read(Db3)));
    }

    [Fact]
    public void Beside_an_older_agent_the_scores_decide_and_its_promotion_ends_the_record()
    {
        _log.Tamper = value => value.Key is { Scope: AttributeScope.Copy, Node: "db1" } ? value with { Value = "2 0 0 0" } : value;
        _log.Stop(Db1);
        Assert.Equal(ComparisonResult.Unavailable, _log.View.Compare(round: null, isLate: false).Result);
        _log.Settle();
        Assert.Null(_log.View.Record);
    }

    [Fact]
    public void No_other_copy_is_eligible_while_one_is_being_promoted()
    {
        _log.Stop(Db1);
        _log.Tamper = value => value.Key is { Scope: AttributeScope.Copy, Node: "db2" }
            ? (CopyState.Parse(value.Value)! with { Wants = CopyAction.Promote }).ToValue("db", "db2")
            : value;
        _log.Settle();
        Assert.Equal([Db2], _log.Copies[1..].Where(copy =>
            CopyRatings.Of(_log.View, copy.Node, copy.Tracker.Facts.Phase, 1, round: null, isLate: false).Veto is null));
    }

    [Fact]
    public void A_promotion_by_hand_is_not_rolled_back()
    {
        _log.Copies.ForEach(_log.Stop);
        Db2.Forks = [_log.Read(Db2).Position];
        Db2.Log.Add(-1);
        _log.Copies.ForEach(_log.Start);
        Assert.Null(Elect());
        _log.Accept(Db2);
        _log.Start(Db2);
        Assert.Same(Db2, Elect());
    }

    [Fact]
    public void A_standby_that_confirms_no_commits_is_not_waited_for()
    {
        Db3.IsAsynchronous = true;
        _log.Settle();
        _log.Stop(Db3);
        _log.Stop(Db1);
        Assert.Same(Db2, Elect());
    }

    private static AttributeValue Without(string part, AttributeValue value) => (part, value.Key.Name, value.Value?.Split(' ')) switch
    {
        ("starts", "#cp-starts-db", _) => value with { Value = null },
        ("last history", "#cp-mark-db", [var starts, var covered, _, ..]) => value with { Value = $"{starts} {covered} -" },
        ("floor", "#cp-primary-db", { } words) =>
            value with { Value = string.Join(' ', [.. words[..6], words[6].Split('/')[0] + "/0", .. words[7..]]) },
        _ => value,
    };

    private static AttributeValue WithEra(AttributeValue value) =>
        value.Key.Name == "#cp-primary-db" && PrimaryRecord.In(new([], [value]), "db") is { } record
            ? (record with { Era = 0 }).ToValue("db")
            : value;

    /// <summary>The other copies are off, which is when operators do that.</summary>
    private static void Accept(ReplicatedLog log, ReplicatedLog.Copy copy)
    {
        if (log.Primary is not null || copy.Role != CopyRole.Secondary)
            return;
        log.Copies.FindAll(other => other != copy).ForEach(log.Stop);
        log.Accept(copy);
        log.TryPromote(copy);
    }

    private static ReplicatedLog Play(int seed, Func<AttributeValue, AttributeValue> tamper, bool accepts = false)
    {
        var (random, log) = (new Random(seed), new ReplicatedLog(2 + (seed % 4)) { Tamper = tamper });
        for (var step = 0; step < 600; step++)
        {
            var copy = log.Copies[random.Next(log.Copies.Count)];
            Action action = random.Next(100) switch
            {
                < 15 => log.Write,
                < 35 => () => log.Replicate(copy, random.Next(1, 9)),
                < 65 => () => log.Watch(copy),
                < 70 => () => log.Stop(copy),
                < 72 => () => log.Stop(log.Primary ?? copy),
                < 82 => () => log.Start(copy),
                < 85 => () => copy.IsCutOff = random.Next(3) == 0,
                < 87 => () => log.Rebuild(copy),
                < 90 => () => log.Rewind(copy),
                < 92 when accepts => () => Accept(log, copy),
                _ => () => log.TryPromote(copy, random.Next(16), fails: random.Next(6) == 0),
            };
            action();
        }

        log.Copies.ForEach(copy => copy.IsCutOff = false);
        Array.ForEach<Action<ReplicatedLog.Copy>>([log.Start, copy => log.TryPromote(copy), log.Rebuild, log.Start], log.Copies.ForEach);
        var before = log.Acknowledged;
        log.Settle();
        Assert.True(log.Acknowledged > before, "service does not return");
        Assert.Equal(log.Copies.Count - 1, log.Copies.Count(copy => copy.Tracker.Facts.Phase == CopyPhase.Replicating));
        return log;
    }

    private ReplicatedLog.Copy? Elect()
    {
        _log.Copies.ForEach(copy => _log.TryPromote(copy));
        return _log.Primary;
    }
}
