using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.WhatIf;

[Trait("Work", "simulation")]
public sealed class SwitchRebootTests
{
    private const string Harmless = "stops no service, and no node is fenced or reset";
    private const string Trio = "3 nodes\nfence device for host1, host2, host3\n";
    private const string Web = "group web of 192.0.2.1, service httpd\n";
    private const string Pair = "2 nodes\nquorum as two nodes\ntwo halves may run\nfence device for host1, host2\n";
    private const string Database = "group servers of database db\ngroup web of role db-primary, 192.0.2.1\nweb runs with servers";

    [Theory]
    [InlineData(Trio + "group web of 192.0.2.1", 30, Harmless)]
    [InlineData(Trio + "group web of service httpd", 30, Harmless)]
    [InlineData(Trio + Web, 1, Harmless)]
    [InlineData(Trio + Web, 30, Harmless)]
    [InlineData(Trio + Database, 30, Harmless)]
    [InlineData(Trio + Web, 90, "web stop on host1. timing.holdMs limits their hold to 60 s. They start again on host1.")]
    [InlineData(Trio + Web + "web is taken over by timeout", 30, "another node may start them without fencing")]
    [InlineData(Trio + Web + "the fence device is fence_scsi", 30, "storage or network fencing")]
    [InlineData(Trio + Web + "host1 has a watchdog of 11 s", 30, "The watchdog limits their hold to 0 s")]
    [InlineData(Trio + Web + "host1 has a watchdog of 91 s", 30, Harmless)]
    [InlineData(Pair + Web, 30, "its peer may take over")]
    public void The_answer_is_what_the_simulator_does(string declarations, int seconds, string note)
    {
        var simulated = Started(declarations);
        var primary = new CopyReport("db", Primary: true) { NeededStandbys = 1 }; // the simulator's reports have no copies
        var answer = Ask(simulated.Status.With("host1", report => report with { Copies = [primary] }), seconds);
        var hasStopped = false;
        simulated.Cluster.Listener = (_, said) => hasStopped |= said.Kind == EventKind.GroupStopping;
        simulated.Do("the switch reboots");
        simulated.Do($"after {seconds} s");
        simulated.Do("the switch forwards for " + string.Join(", ", simulated.Topology.Nodes.Select(node => node.Name)));
        simulated.Do("after 60 s");

        var web = answer.Groups.Single(group => group.Group == "web");
        Assert.Contains(note, answer.Notes[0], StringComparison.Ordinal);
        Assert.Equal(hasStopped, answer.Timeline.Any(told => told.Kind == EventKind.GroupStopping));
        var timeline = answer.Timeline.Select(told => $"{told.AtMs:0} {told.Node} {told.Kind} {string.Join(' ', told.Data.Values)}");
        Assert.True(Assert.Single(simulated.Cluster.Owners("web")) == web.After, string.Join('\n', timeline));
        Assert.InRange(web.GapMs!.Value / 1_000, seconds, seconds + 1.5);
    }

    [Theory]
    [InlineData(2_000, "The watchdog resets host1 unless", "host1")]
    [InlineData(13_000, "The watchdog resets host1, whose services still run 8 s", "host2")]
    public void The_watchdog_resets_a_node_whose_stop_is_slow(double stopMs, string note, string owner)
    {
        var status = Started("3 nodes\n" + Web + "host1 has a watchdog of 11 s").Status
            .With("host1", report => report with { ResourceTimes = [new("httpd", "web", StartMs: 0, StopMs: stopMs)] });

        var answer = Ask(status, 30);
        Assert.StartsWith(note, answer.Notes[1], StringComparison.Ordinal);
        Assert.Equal(owner, answer.Groups[0].After);
    }

    [Theory]
    [InlineData(30, true)]
    [InlineData(90, false)]
    public void A_group_that_is_held_throughout_is_named(int seconds, bool isNamed)
    {
        var notes = Ask(Started(Trio + Web).Status, seconds).Notes;

        Assert.Equal(isNamed, notes.Any(note => note.StartsWith("The services of web are held", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_primary_without_synchronous_standbys_restarts()
    {
        var status = Started(Trio + Database).Status.With("host1", report => report with { Copies = [new("db", Primary: true)] });

        Assert.Contains("not known to be synchronous is held for only 5 s", Ask(status, 30).Notes[0], StringComparison.Ordinal);
    }

    private static WhatIfAnswer Ask(ClusterStatus status, int seconds) =>
        new Prediction(status, status.Topology).Answer(new WhatIfQuestion { SwitchRebootSeconds = seconds }, draft: null);

    private static SimulatedCluster Started(string declarations)
    {
        var simulated = new SimulatedCluster($"A cluster on one switch.\n{declarations}\nstart\nafter 30 s");
        simulated.Actions.ToList().ForEach(simulated.Do);
        return simulated;
    }
}
