using Bunit;
using ClusterPortal.Client.Pages;
using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests;

/// <summary>Who did what, when and why.</summary>
public sealed class TeamPageTests : Circuit
{
    private static readonly DateTimeOffset Earlier = Samples.Now.AddMinutes(-5);
    private static readonly ClusterAlert Lost =
        new("node-lost", "web1", Earlier, new Dictionary<string, string> { ["reason"] = "node-lost" });

    [Fact]
    public void An_operator_acknowledges_an_alert_with_a_note_and_a_viewer_cannot()
    {
        Portal.Status = Portal.Status with { Alerts = new([Lost], []) };
        var page = Render<AlertsPage>();
        page.Find("ul[aria-label='Open alerts'] button").Click();
        page.Find("[name=note]").Input(" new disk ");
        page.FindAll("dialog button").Single(button => button.TextContent.Trim() == "Acknowledge").Click();
        Assert.Equal(["acknowledge web-pair node-lost:web1 new disk"], Portal.Calls);

        Portal.User = new("bob", Roles.Viewer);
        Assert.Empty(Render<AlertsPage>().FindAll("ul[aria-label='Open alerts'] button, [name=default-recipient]"));
    }

    [Fact]
    public void Status_shows_acknowledgements_and_silences()
    {
        var alerts = new ClusterAlerts([Lost with { Acknowledgement = new("ada", Earlier, "<b>new disk</b>") }], [])
        {
            Silences = [new("web1", Samples.Now.AddHours(1), "bob", "repair") { Since = Earlier }],
        };
        Portal.Status = Portal.Status with { Alerts = alerts };

        Assert.Matches("(?s)Acknowledged by ada 5 min.*<b>new disk</b>.*bob.*5 min.*repair", Visit().Find("#team").TextContent);
    }

    [Fact]
    public void A_drained_server_names_who_drained_it()
    {
        Portal.Drains["192.168.2.250:80"] = new(12, Earlier, "bob", "kernel update", "", 1);

        Assert.Matches("(?s)Drained by bob 5 min.*kernel update", Visit("services/http").Find("#servers .attribution").TextContent);
    }

    [Theory]
    [InlineData("lvs-master", "(?s)Pinned to lvs-master by bob 5 min.*new switch")]
    [InlineData("lvs-backup", "Pinned to lvs-master by a move")]
    public void A_pin_names_the_newest_move_if_that_led_there(string target, string said)
    {
        var move = new ClusterOperation
        {
            Id = Guid.NewGuid(),
            Kind = OperationKind.Move,
            Subject = "lvs",
            By = "bob",
            Why = "new switch",
            StartedAt = Earlier,
            State = OperationState.Done,
            Request = new(OperationKind.Move, Group: "lvs", Target: target),
        };
        var plan = new PlacementReport { Group = "lvs", Target = "lvs-master", PinnedTo = "lvs-master" };
        Portal.Status = Portal.Status.WithPlan(plan) with { Operations = [move] };

        Assert.Matches(said, Visit("groups").Find(".pin").TextContent);
    }

    [Fact]
    public void An_admin_adds_a_default_recipient_and_chooses_Chinese()
    {
        var page = Render<AlertsPage>();
        page.Find("[name=default-recipient]").Input("ops@example.net");
        page.Find("form:has([name=default-recipient])").Submit();
        page.Find("[name=alert-language]").Change("zh-Hans");

        Assert.Equal(["add default ops@example.net", "chinese True"], Portal.Calls);
        Assert.Contains("ops@example.net", page.Find("section:has([name=default-recipient]) .named").TextContent, StringComparison.Ordinal);
    }

    [Fact]
    public void An_incident_and_the_old_address_of_its_failover_show_cause_downtime_timeline_and_deeds()
    {
        var story = Samples.Story();
        var incident = SamplesServed.Incidents(new(Limit: 1), Samples.Now).Incidents[0];
        var note = new AuditEntry(1, Samples.Now, "ada", AuditAction.AcknowledgeAlert, Cluster: null, "on my way", "ok");
        Portal.Record = new(incident, story) { Notes = [note] };

        Assert.All([$"incidents/{story.StartedAt.ToUnixTimeMilliseconds()}", $"failover/{story.Id}"], section =>
        {
            var page = Visit(section);
            Assert.Matches("(?s)lvs-master.*Downtime.*312 ms.*What people did.*ada.*on my way", page.Markup);
            Assert.Single(page.FindAll("#story"));
        });
    }
}
