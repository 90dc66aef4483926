using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.History;
using ClusterPortal.Client.Model.Live;
using ClusterPortal.Client.Text;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Live.Availability;
using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Server.Tests.WhatIf;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>What an administrator is told during and after a pause of the network, from the words of simulated agents.</summary>
[Trait("Work", "simulation")]
public sealed class PauseTests
{
    private const string Trio = """
        Groups with a VIP, a service, and both.
        3 nodes
        group vip of 192.0.2.1
        group web of 192.0.2.2, service httpd
        group batch of service cron
        power on host1, host2, host3
        after 30 s

        """;

    [Theory]
    [InlineData("web")]
    [InlineData("batch")]
    public void An_isolated_node_shows_its_hold_and_the_time_left(string group)
    {
        var simulated = After("the switch stops forwarding\nafter 12 s");
        var view = ClusterView.Of(MemberStatus.Of(simulated.Topology, [simulated.Reports[0] with { At = Pictures.Now }]));

        Assert.Null(view.OwnerOf(group));
        var problem = Assert.Single(view.Problems, one => one.Subject == group);
        Assert.Matches("held on host1: they keep running for up to (49|50) s more", problem.Message);
    }

    [Fact]
    public void The_headline_of_a_pause_has_the_hold_and_blames_no_node()
    {
        var status = After("the switch reboots\nafter 12 s").Status;
        var unfinished = new FailoverStory { Id = 1, Group = "vip", From = "host1", Cause = "node-lost", StartedAt = status.At };
        var view = ClusterView.Of(status with { Failovers = [unfinished] });

        var headline = Headline.Of(view, status.At, new TextBook<Strings>());
        Assert.Matches("so no VIP answers. The services of web, batch are held: they keep running for up to (49|50) s more", headline.Text);
        Assert.Null(headline.Move);
        Assert.StartsWith("No node hears any other.", headline.Cause!.Next.Remedy.Message, StringComparison.Ordinal);
        var failure = Assert.Single(view.Problems, problem => problem.Code == ProblemCode.GroupFailed);
        Assert.Equal(new("Restore the link of host1. The failure then clears by itself.", null), failure.Remedy);
        var alerts = AlertConditions.Of(status, status.At, silenceSeconds: 45);
        Assert.Equal([ProblemCode.GroupDown, ProblemCode.NoQuorum], alerts.Select(alert => alert.Kind).Distinct().Order());
    }

    [Fact]
    public void With_a_delayed_failback_a_flapping_link_moves_a_vip_once()
    {
        const string flap = "the link goes down on host1\nafter 1 s\nthe link is back on host1\nafter 6 s\n";
        const string calm = "A flap.\n3 nodes\nfailback after 60 s\ngroup vip of 192.0.2.1\nvip prefers host1\nstart\nafter 90 s\n";
        var simulated = new SimulatedCluster(calm + flap + flap);
        simulated.Actions.ToList().ForEach(simulated.Do);
        Assert.Equal(["host2"], simulated.Cluster.Owners("vip"));

        simulated.Do("after 90 s");
        Assert.Equal(["host1"], simulated.Cluster.Owners("vip"));
    }

    [Theory]
    [InlineData(15, "for up to 70 s more")]
    [InlineData(150, "host1 does not count as fenced yet")]
    public void A_confirmation_is_not_done_before_its_event_and_says_how_long_it_waits(int silentSeconds, string wait)
    {
        var status = After($"power off host1\nafter {silentSeconds} s").Status;

        var plan = new ActionPlanner(new(OperationKind.ConfirmFenced, Target: "host1"), status).Plan().Value!;
        Assert.Contains(wait, plan.WaitsFor(status)?.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("stops forwarding", 4, "Nothing moved", 0)]
    [InlineData("reboots", 4, "Nothing moved", 0)]
    [InlineData("reboots", 30, "Nothing moved", 0)]
    [InlineData("reboots", 90, "Moved or restarted: batch, web", 2)]
    public void A_pause_is_one_incident_and_one_alert(string fault, int seconds, string result, int restarts)
    {
        var history = WatchedHistory.Of(Paused(fault, seconds));
        var (events, topology) = (history.Events, new SimulatedCluster(Trio).Topology);
        var status = Pictures.Healthy(topology, "host1") with { At = events[^1].At, Nodes = [] };
        var held = history.AsHeld(topology);

        var stories = held.Failovers(most: 20, status.At);
        Assert.Equal(restarts, stories.Count(story => story.Cause != OrderCause.FirstStart));
        Assert.All(ComparedMove.Of(history), move => Assert.True(move.IsTrue, move.ToString()));

        var spans = OutageSpans.WithNewest([], held, status).GroupBy(span => span.KindAndName);
        var incident = Assert.Single(Incidents.Shared(spans.SelectMany(own => Incidents.Of(own.Key, own, status.At))));
        Assert.Equal($"The network paused for {seconds} s. {result}.", incident.Cause.Message);
        Assert.False(IncidentService.MayFollowChange(incident.Cause));
        Assert.Equal(restarts > 0, incident.FailoverId is not null);
        Assert.InRange(incident.DowntimeMs!.Value / 1_000.0, seconds - 2, seconds + 1.5);

        var report = Assert.Single(events, e => e.Kind == EventKind.NetworkPaused);
        var returns = events.FindAll(e => e.Kind == EventKind.GroupStarted && new NetworkPause(report).Includes(e));
        Assert.All(held.Arrivals(returns), arrival => Assert.True(AlertingEvents.IsToldByPause(arrival, events)));
        Assert.True(NetworkPause.MayBeReported(events.FindAll(e => e.Id < report.Id), report.Order));
        Assert.False(NetworkPause.MayBeReported(events, report.Order));
    }

    [Theory]
    [InlineData("2 nodes\nquorum as two nodes\ngroup web of 192.0.2.1", "host1 did not run for 5 s. Group web moved from host1 to host2.")]
    [InlineData("3 nodes\ngroup web of 192.0.2.1", "host1 did not run for 5 s. Group web moved from host1 to host2.")]
    [InlineData("3 nodes\ngroup web of 192.0.2.1, service httpd", "host1 did not run for 5 s. Group web started again on host1.")]
    public void The_incident_of_a_stun_names_the_node_and_not_the_network(string cluster, string cause)
    {
        var calm = $"A stun.\n{cluster}\nstart\nafter 30 s\n";
        var history = WatchedHistory.Of(calm + "host1 is stunned for 5 s\nafter 20 s");
        var topology = new SimulatedCluster(calm).Topology;
        var status = Pictures.Healthy(topology, "host1") with { At = history.Events[^1].At, Nodes = [] };

        var spans = OutageSpans.WithNewest([], history.AsHeld(topology), status).GroupBy(span => span.KindAndName);
        var incident = Assert.Single(Incidents.Shared(spans.SelectMany(own => Incidents.Of(own.Key, own, status.At))));
        Assert.Equal((EventKind.NodeStoodStill, cause), (incident.Cause.Code, incident.Cause.Message));
        Assert.DoesNotContain(history.Events, e => e.Kind == EventKind.NetworkPaused);
        Assert.Equal(EventKind.NodeStoodStill, history.AsHeld(topology).Failovers(most: 20, status.At)[0].Cause);
        Assert.Equal(EventKind.NodeStoodStill, MemberFailovers.Of([.. history.Events, .. history.Facts], topology)[0].Cause);
    }

    [Theory]
    [InlineData(false, OrderCause.ResourceFailed)]
    [InlineData(true, null)]
    public void The_lost_carrier_of_only_one_node_of_a_pair_is_its_own_fault(bool hasPeerLostItToo, string? listed)
    {
        var history = WatchedHistory.Of("A pair.\n2 nodes\nquorum as two nodes\ngroup web of 192.0.2.1\nstart\nstandby host2\nafter 30 s\n"
            + "the cables of host1 are pulled\nafter 25 s\nthe cables of host1 are back, and forward after 1 s\nafter 20 s");
        var failure = history.Events.Single(e => e.Kind == EventKind.GroupFailed);
        var end = history.Events[^1].At;
        if (hasPeerLostItToo) // the agent's host code says this event, and the simulator has only its core
            history.Events.Add(failure with { Id = 10_000, Node = "host2", Kind = EventKind.ConditionFailed });

        Assert.Contains(history.Events, e => e.Kind == EventKind.NetworkPaused);
        var stories = history.AsHeld(history.Topology).Failovers(most: 20, end);
        Assert.Equal(listed, stories.SingleOrDefault(story => story.Cause != OrderCause.FirstStart)?.Cause);
    }

    [Theory]
    [InlineData(ProblemCode.NoQuorum)]
    [InlineData(ProblemCode.NodeLost)]
    public void A_pause_that_has_opened_an_alert_is_not_sent_again(string kind)
    {
        var events = WatchedHistory.Of(Paused("reboots", 30)).Events;
        var report = events.Single(e => e.Kind == EventKind.NetworkPaused);
        var data = new Dictionary<string, string>(StringComparer.Ordinal) { ["reason"] = kind };
        var opened = report with { Kind = EventKind.AlertOpened, Order = report.Order - 15_000_000, Data = data };

        Assert.False(AlertingEvents.IsAlertedPause(report, events));
        Assert.True(AlertingEvents.IsAlertedPause(report, [.. events, opened]));
    }

    private static string Paused(string fault, int seconds) =>
        Trio + $"the switch {fault}\nafter {seconds} s\nthe switch forwards for host1, host2, host3\nafter 10 s";

    private static SimulatedCluster After(string actions)
    {
        var simulated = new SimulatedCluster(Trio + actions);
        simulated.Actions.ToList().ForEach(simulated.Do);
        return simulated;
    }
}
