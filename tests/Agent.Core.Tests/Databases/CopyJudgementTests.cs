using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Promotion;

namespace ClusterPortal.Agent.Core.Tests.Databases;

[Trait("Proves", "safety")]
public sealed class CopyJudgementTests
{
    private const string OnFirstTimeline = "db1 2 shop s-p- 0 0 1/64";
    private const string ForkedAt100 = "db1 2 shop s-p- 0 0 2/64 1/64";

    private static readonly string[] Nodes = ["db1", "db2", "db3"];
    private static readonly DataFiles Files = new("/data", Stamp: 1, FullFolder: null);

    [Theory]
    [InlineData(ForkedAt100, 100, null)]
    [InlineData(ForkedAt100, 90, CopyFault.Diverged)]
    [InlineData(ForkedAt100, 110, CopyFault.Diverged)]
    [InlineData("db1 1 shop s-p- 0 100 1/64", 100, null)]
    [InlineData("db1 1 shop s-p- 0 100 1/64", 90, CopyFault.Diverged)]
    public void A_timeline_is_known_by_its_number_and_its_beginning(string record, ulong fork, CopyFault? expected) =>
        Assert.Equal(expected, View(record).FaultOf("db3", Forked(fork)));

    [Theory]
    [InlineData(ForkedAt100, true)]
    [InlineData("db1 0 shop s-p- 0 0 2/0 1/64", true)]
    [InlineData("db3 0 shop s-p- 0 0 2/0 1/64", false)]
    public void A_noted_divergence_ends_only_when_that_copy_is_accepted(string later, bool isHeld)
    {
        var hold = new CopyHold("db3");
        hold.Examine(Files, View(OnFirstTimeline), Forked(100));
        Assert.Equal(Divergence.OtherHistory, hold.Unnoted);

        hold.Review(Files with { Divergence = hold.Unnoted }, View(later), reading: null);

        Assert.Equal(isHeld, hold.NeedsRebuild);
    }

    [Theory]
    [InlineData(OnFirstTimeline, false)]
    [InlineData("db2 2 shop s-p- 0 0 2/64 1/64", true)]
    public void A_primary_whose_history_another_has_left_is_stray_and_keeps_no_record(string record, bool isStray)
    {
        var tracker = new CopyTracker("db1");

        var writes = tracker.Take(View(record), new("shop", new("1", 500)) { IsPrimary = true }, holdsRole: true, new(0));

        Assert.Equal(isStray, tracker.IsStray);
        Assert.Equal(isStray, writes.Count == 0);
    }

    [Theory]
    [InlineData("db2 2 shop s-p- 0 0 2/64 1/64", Divergence.Overrun)]
    [InlineData("db2 2 shop s-p- 0 0 2/50 1/50", Divergence.LostWrites)]
    public void A_former_primary_knows_whether_its_successor_began_below_its_floor(string successor, Divergence expected)
    {
        var hold = new CopyHold("db1");
        hold.Follow(View(OnFirstTimeline).Record);
        hold.Follow(View(successor).Record);

        hold.Examine(Files, View(successor), new("shop", new("1", 500)));

        Assert.Equal(expected, hold.Unnoted);
        var afterRestart = new CopyHold("db1");
        afterRestart.Examine(Files with { Divergence = expected }, View(successor), new("shop", new("1", 500)));
        Assert.Equal(expected == Divergence.LostWrites, afterRestart.Reason!.ToString()!.Contains("acknowledged rows"));
    }

    [Theory]
    [InlineData("db1 2 shop s-p-a100 0 0 1/ffffffffffffffff", "db2", true)]
    [InlineData("db1 2 shop s-p-a100 0 0 1/ffffffffffffffff", "db1", false)]
    [InlineData(OnFirstTimeline, "db2", false)]
    public void A_standby_of_a_lone_primary_is_known_to_be_stale(string record, string node, bool isStale) =>
        Assert.Equal(isStale, View(record).IsKnownStale(node));

    /// <summary>"2 1 100 - 0" is a comparable copy as 0.5.0 publishes it, and "6 - 0 - 0" one that needs a rebuild.</summary>
    [Theory]
    [InlineData(ComparisonResult.Unrelated, "2 1 100 - 0 shop", "2 1 100 - 0 empty")]
    [InlineData(ComparisonResult.Pending, "2 1 100 - 0 empty", "1 - 0 - 0 -")]
    [InlineData(ComparisonResult.Missing, "2 1 100 - 0 empty", "6 - 0 - 0")]
    [InlineData(ComparisonResult.Unavailable, "2 1 100 - 0 shop", "6 - 0 - 0", "6 - 0 - 0")]
    [InlineData(ComparisonResult.Unavailable, "2 1 100 - 0 shop", "2 1 100 - 0 shop")]
    [InlineData(ComparisonResult.Unavailable, "2 1 100 - 0 shop", "2 1 100 - 0", "2 1 100 - 0")]
    public void Scores_choose_the_first_primary_only_if_there_is_one_database(ComparisonResult expected, params string[] facts)
    {
        var states = facts.Select(one => new CopyState(CopyRole.Secondary) { Facts = one });
        Assert.Equal(expected, View(record: null, [.. states]).Compare(round: null, isLate: false).Result);
    }

    [Theory]
    [InlineData(10, 10, false, CopyPhase.Replicating)]
    [InlineData(0, 0, false, CopyPhase.Replicating)]
    [InlineData(10, 0, false, CopyPhase.Behind)]
    [InlineData(0, 0, true, CopyPhase.Behind)]
    public void A_standby_replicates_only_while_it_replays(ulong receives, ulong replays, bool isPaused, CopyPhase expected)
    {
        var view = View(OnFirstTimeline, new CopyState(CopyRole.Primary) { Facts = new CopyFacts(CopyPhase.Primary).ToText() });
        var tracker = new CopyTracker("db2");
        for (var second = 0U; second < 9; second++)
        {
            var reading = new CopyReading("shop", new("1", 105 + (second * receives)))
            {
                Applied = 100 + (second * replays),
                IsStreaming = true,
                IsReplayPaused = isPaused,
            };
            tracker.Take(view, reading, holdsRole: false, new Instant(0) + TimeSpan.FromSeconds(second));
        }

        Assert.Equal(expected, tracker.Facts.Phase);
    }

    private static CopyReading Forked(ulong offset) => new("shop", new("2", 120)) { Forks = [new("1", offset)] };

    private static CopyComparison View(string? record, params CopyState[] states)
    {
        var table = new AttributeTable([.. Nodes.Select(node => new AttributeMember(node, 1, 1, 1, 0, Refused: false))],
            [.. Nodes.Zip(states, (node, state) => state.ToValue("db", node))]);
        return new(table.With(new(PrimaryRecord.KeyOf("db"), record)), "db", Nodes);
    }
}
