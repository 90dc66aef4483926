using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Tests.Databases;

/// <summary>Redis: db1 was the primary, and its best replica had reached offset 100. A server that has restarted has offset 0.</summary>
public sealed class InMemoryComparisonTests
{
    private static readonly string[] Nodes = ["db1", "db2", "db3"];

    [Theory]
    [InlineData("-mp-", CopyPhase.NeedsRebuild)]
    [InlineData("-mpe", CopyPhase.Comparable)]
    [InlineData("-m--", CopyPhase.Comparable)]
    public void A_primary_that_has_lost_its_files_is_no_candidate(string traits, CopyPhase expected)
    {
        var table = new AttributeTable([], [new(PrimaryRecord.KeyOf("db"), $"db1 2 redis {traits} 0 0 recorded/64")]);
        var tracker = new CopyTracker("db1");
        tracker.Take(new(table, "db", Nodes), new("redis", new("new", 0)) { IsInMemory = true, IsEmpty = true }, holdsRole: false, new(0));
        Assert.Equal(expected, tracker.Facts.Phase);
    }

    [Theory]
    [InlineData(false, 0, 120, 120, "Current db2 db3")]
    [InlineData(true, null, 40, 120, "Current db3")]
    [InlineData(true, null, 120, null, "Current db2")]
    [InlineData(true, null, 40, null, "Missing db1 db3")]
    [InlineData(true, 0, 40, 40, "Current db1")]
    [InlineData(false, 0, 40, 40, "Missing")]
    [InlineData(false, 0, 0, 0, "Current db1")]
    [InlineData(true, null, 0, 0, "Missing db1")]
    public void An_empty_or_stale_server_never_overwrites_a_better_one(bool isPersistent, int? db1, int? db2, int? db3, string expected)
    {
        var table = new AttributeTable([.. Nodes.Select(node => new AttributeMember(node, 1, 1, 1, 0, Refused: false))],
            [new(PrimaryRecord.KeyOf("db"), $"db1 2 redis -m{(isPersistent ? 'p' : '-')} 0 0 recorded/64")]);
        foreach (var (node, offset) in Nodes.Zip([db1, db2, db3]).Where(copy => copy.Second is not null))
        {
            var facts = new CopyFacts(CopyPhase.Comparable, new(offset == 0 ? "new-" + node : "recorded", (ulong)offset!));
            table = table.With(new CopyState(CopyRole.Secondary) { Facts = facts.ToText() }.ToValue("db", node));
        }

        var (result, nodes) = new CopyComparison(table, "db", Nodes).Compare(round: null, isLate: false);

        Assert.Equal(expected, string.Join(' ', nodes.Prepend(result.ToString())));
    }

    [Theory]
    [InlineData("empty empty keys", "Unchosen db3")]
    [InlineData("keys keys keys", "Unchosen db1 db2 db3")]
    [InlineData("keys absent absent", "Unchosen db1")]
    [InlineData("empty empty absent", "Missing db3")]
    [InlineData("empty empty loading", "Missing db3")]
    [InlineData("empty empty empty", "Unavailable")]
    public void The_first_promotion_needs_an_operator_unless_every_copy_is_known_to_be_empty(string servers, string expected)
    {
        var table = new AttributeTable([.. Nodes.Select(node => new AttributeMember(node, 1, 1, 1, 0, Refused: false))], []);
        foreach (var (node, server) in Nodes.Zip(servers.Split(' ')).Where(copy => copy.Second != "absent"))
        {
            var tracker = new CopyTracker(node);
            var reading = new CopyReading("redis", new("new-" + node, 0))
            {
                IsInMemory = true,
                IsEmpty = server != "keys",
                IsRecovering = server == "loading",
            };
            tracker.Take(new(table, "db", Nodes), reading, holdsRole: false, new(0));
            table = table.With(new CopyState(CopyRole.Secondary) { Facts = tracker.Facts.ToText() }.ToValue("db", node));
        }

        var copies = new CopyComparison(table, "db", Nodes);
        var (result, nodes) = copies.Compare(round: null, isLate: true);

        Assert.Equal(expected, string.Join(' ', nodes.Prepend(result.ToString())));
        Assert.Equal(result == ComparisonResult.Unchosen ? nodes : [], copies.FilledCopies);
        var rating = CopyRatings.Of(copies, "db1", CopyPhase.Comparable, score: 1, round: null, isLate: true);
        Assert.Equal(result == ComparisonResult.Unavailable, rating.Veto is null);
    }
}
