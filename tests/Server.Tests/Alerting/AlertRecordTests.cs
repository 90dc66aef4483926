using System.Text.Json;
using ClusterPortal.Agent.Host.Daemon.Alerting;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Server.Tests.Availability;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>The record by which the agents go on with each other's alerts.</summary>
public sealed class AlertRecordTests
{
    [Fact]
    public void What_a_node_has_only_queued_while_it_was_cut_off_is_dropped()
    {
        var cutOff = Queued("lb2").AsNextEdition().AsNextEdition();
        var told = Sent(Queued("lb1"), by: "lb2");

        Assert.Same(told, cutOff.MergedWith(told));
        Assert.Same(told, told.MergedWith(cutOff));
    }

    [Fact]
    public void What_both_halves_have_told_stays_open_until_its_end_is_told()
    {
        var (first, second) = (Sent(Queued("lb2"), by: "lb1"), Sent(Queued("lb1"), by: "lb2"));

        var both = first.MergedWith(second);
        Assert.Equal(["node-lost:lb2", "node-lost:lb1"], both.Problems);
        Assert.Same(both, second.MergedWith(both));

        var ended = both.WithOpen([]).AsNextEdition();
        Assert.Empty(second.MergedWith(ended).Open);
    }

    [Fact]
    public void A_problem_that_the_previous_release_has_told_gets_its_end()
    {
        const string json = """{"sequence":3,"problems":["node-lost:lb2","node-standby:lb1","critical"]}""";
        var stored = JsonSerializer.Deserialize(json, StateJson.Default.AlertRecord);
        var record = AlertRecord.None.MergedWith(stored);
        var alerts = new MemberAlerts(new(_ => new(StringComparer.Ordinal)));
        List<Notice> told = [];
        for (var look = 0; look < 30; look++)
        {
            if (alerts.Look(ClusterView.Of(PlayedCluster.Served), record) is not { } news)
                continue;
            record = record.WithOpen(news.Open);
            told.AddRange(news.Messages.SelectMany(message => message));
        }

        Assert.Equal((Notice.Resolved, "node-lost", "lb2"), (Assert.Single(told).State, told[0].Kind, told[0].Subject));
        Assert.Empty(record.Problems);
    }

    [Fact]
    public void A_move_that_the_losing_half_has_told_stays_told()
    {
        var winner = Sent(Queued("lb2"), by: "lb1").AsNextEdition() with { ToldMoves = Told(4) };
        var loser = Sent(Queued("lb1"), by: "lb2") with { ToldMoves = Told(9) };

        Assert.Equal(Told(9), winner.MergedWith(loser).ToldMoves);
    }

    [Fact]
    public void An_agent_of_the_previous_release_takes_no_waiting_message_away()
    {
        var own = Queued("lb2") with { ToldMoves = Told(4) };

        var merged = own.MergedWith(new(Sequence: 1, ["node-lost:lb1"]));

        Assert.Equal((own.Messages, own.ToldMoves, "node-lost:lb1"), (merged.Messages, merged.ToldMoves, Assert.Single(merged.Problems)));
    }

    [Fact]
    public void A_recipient_stays_unreached_while_the_next_message_has_its_first_attempts()
    {
        var first = Queued("lb2").Messages[0] with { State = AlertDelivery.Failed, Attempts = 6, Error = "HTTP 404" };
        var next = first with { Id = 2, State = AlertDelivery.Pending, Attempts = 1 };

        Assert.Single((AlertRecord.None with { Messages = [first, next] }).Undelivered());
        Assert.Empty((AlertRecord.None with { Messages = [first, next with { State = AlertDelivery.Delivered }] }).Undelivered());
    }

    [Fact]
    public void A_waiting_message_is_stored_whole()
    {
        var record = Queued("lb2");
        var json = JsonSerializer.Serialize(record, StateJson.Default.AlertRecord);

        var read = JsonSerializer.Deserialize(json, StateJson.Default.AlertRecord)!;

        Assert.Equal(record.Messages[0].Notices, Assert.Single(read.Due(Pictures.Now)).Notices);
        Assert.Equal("node-lost:lb2", Assert.Single(read.Open).Key);
    }

    private static Dictionary<string, long> Told(long sequence) => new(StringComparer.Ordinal) { ["lb2"] = sequence };

    private static AlertRecord Queued(string lost)
    {
        var notice = new Notice(lost, Notice.Firing, "node-lost", Notice.Warning, lost, "", Pictures.Now);
        return AlertRecord.None.WithOpen([new("node-lost", lost, Pictures.Now, new Dictionary<string, string>(StringComparer.Ordinal))])
            .Queue([new(Webhook: null)], [notice], "", Pictures.Now).AsNextEdition();
    }

    private static AlertRecord Sent(AlertRecord record, string by) =>
        record.After(record.Messages[0] with { State = AlertDelivery.Delivered }, by).AsNextEdition();
}
