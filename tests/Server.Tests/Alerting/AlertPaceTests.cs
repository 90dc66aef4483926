using ClusterPortal.Agent.Host.Daemon.Alerting;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>The portal's queue and the agents' hold back the same messages.</summary>
[Collection(PortalCollection.Name)]
public sealed class AlertPaceTests(PortalFixture portal)
{
    private static readonly Notice Lost = new("lost/1", Notice.Firing, "node-lost", Notice.Warning, "lb2", "lb2 is lost.", Pictures.Now);
    private static readonly Notice Outage = Lost with { Id = "down/1", Kind = "group-down", Severity = Notice.Critical };

    /// <summary>A node is lost three times, and then a group goes down twice.</summary>
    private static readonly Notice[] Story =
    [
        .. Enumerable.Range(1, 3).SelectMany(turn => WithEnd(Lost with { Id = $"lost/{turn}" })),
        .. Enumerable.Range(1, 2).SelectMany(turn => WithEnd(Outage with { Id = $"down/{turn}" })),
    ];

    private static readonly string[] Messages =
        ["lost/1", "lost/1", "lost/2 lost/2 lost/3 lost/3", "down/1", "down/1", "down/2", "down/2"];

    [Fact]
    public void The_agents_hold_repeats_for_ten_minutes_or_until_an_outage()
    {
        var repeats = Queued(Story[..6]);
        var summary = repeats with { Messages = [repeats.Messages[^1]] };
        Assert.Empty(summary.Due(Pictures.Now.AddMinutes(9)));
        Assert.Equal("recovered", AlertCourier.EventOf(Assert.Single(summary.Due(Pictures.Now.AddMinutes(10)))));

        var all = Queued(Story).Messages;
        Assert.Equal(Messages, all.Select(message => string.Join(' ', message.Notices.Select(notice => notice.Id))));
        Assert.All(all, message => Assert.Null(message.NextAttempt));
    }

    [Fact]
    public async Task The_portal_holds_the_same_repeats()
    {
        await using var receiver = await Receiver.StartAsync();
        var topology = Samples.Topology(Samples.Name()) with { Alerts = new() { Webhooks = [receiver.Url] } };
        await portal.CreateAsync(topology);
        var databases = portal.Services.GetRequiredService<Microsoft.EntityFrameworkCore.IDbContextFactory<PortalDb>>();
        foreach (var notice in Story)
        {
            await using var db = await databases.CreateDbContextAsync();
            await using var transaction = await db.Database.BeginTransactionAsync();
            await portal.Services.GetRequiredService<DeliveryStore>()
                .QueueAsync(db, portal.Live.Find(topology.Name)!.Head.Id, Recipient.Of(topology), [notice], CancellationToken.None);
            await transaction.CommitAsync();
        }

        await Wait.UntilAsync(() => Task.FromResult(receiver.Alerts.Count == Story.Length), "all has arrived");
        Assert.Equal(Messages, receiver.Requests.Select(one => string.Join(' ', one.Body["alerts"]!.AsArray().Select(a => a!["id"]))));
    }

    [Fact]
    [Trait("Suite", "extended")]
    public async Task A_webhook_that_refuses_is_a_problem_of_its_cluster_until_a_message_arrives()
    {
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = (404, "");
        var topology = Samples.Topology(Samples.Name()) with { Alerts = new() { Webhooks = [receiver.Url] } };
        await portal.CreateAsync(topology);
        using var admin = portal.Admin();

        (await admin.PostAsync($"/api/v1/clusters/{topology.Name}/alerts/test", content: null)).EnsureSuccessStatusCode();
        await portal.UntilAsync(topology.Name, IsUnreached);

        receiver.Answer = (200, "");
        await portal.UntilAsync(topology.Name, status => !IsUnreached(status));

        static bool IsUnreached(ClusterStatus status) => status.Problems!.Any(problem => problem.Code == NodeWarning.AlertUndelivered);
    }

    [Fact]
    public void After_ten_minutes_it_is_news_again()
    {
        var record = Queued(Story[..2]).Queue([new(Webhook: null)], [Story[2]], "", Pictures.Now.AddMinutes(10));
        Assert.Null(record.Messages[^1].NextAttempt);
    }

    [Fact]
    public void Late_moves_share_a_message_that_gives_the_time_cause_and_downtime_of_each()
    {
        Notice[] moves = [Move(minutesAgo: 1), Move(minutesAgo: 20), Move(minutesAgo: 2), Move(minutesAgo: 3_000)];

        var messages = AlertPace.Messages(moves, Pictures.Now).ToList();

        Assert.Equal([[moves[3], moves[1]], [moves[0]], [moves[2]]], messages);
        Assert.Equal("[warning] It moved. (2026-12-16 08:00:00 UTC) Cause: Node failure; Downtime: 2 s\n"
            + "[warning] It moved. (2026-12-18 09:40:00 UTC) Cause: Node failure; Downtime: 2 s",
            Alert.Of("web", Pictures.Now, messages[0]).Text());

        static Notice Move(int minutesAgo) =>
            new($"{minutesAgo}", Notice.Event, "failover", Notice.Warning, "vip", "It moved.", Pictures.Now.AddMinutes(-minutesAgo))
            {
                To = "lb2",
                Cause = "Node failure",
                DowntimeMs = 2_000,
            };
    }

    [Fact]
    public void What_a_node_kept_through_a_long_absence_of_its_portal_is_sent_but_not_what_came_before_its_enrolment()
    {
        var start = TestAgent.Event(1, EventKind.GroupStarted, 0) with { At = DateTimeOffset.UtcNow.AddDays(-12) };

        Assert.True(Server.Alerts.AlertingEvents.IsDue(start, behind: TimeSpan.Zero, enrolledAt: start.At.AddDays(-1)));
        Assert.False(Server.Alerts.AlertingEvents.IsDue(start, behind: TimeSpan.Zero, enrolledAt: start.At.AddDays(1)));
    }

    private static Notice[] WithEnd(Notice start) => [start, start with { State = Notice.Resolved, EndedAt = Pictures.Now }];

    private static AlertRecord Queued(Notice[] notices) =>
        notices.Aggregate(AlertRecord.None, (record, notice) => record.Queue([new(Webhook: null)], [notice], "", Pictures.Now));
}
