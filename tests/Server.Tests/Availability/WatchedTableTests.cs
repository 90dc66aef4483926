using ClusterPortal.Server.Monitoring;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Availability;

/// <summary>The record of a pair that heartbeat runs. Only the owner's ldirectord has a table.</summary>
public sealed class WatchedTableTests
{
    private static readonly ClusterTopology Pair = Samples.Topology("web") with
    {
        Nodes = [.. Samples.Topology("web").Nodes.Take(2)],
        Timing = new() { KeepaliveMs = 2_000, WarntimeMs = 10_000, DeadtimeMs = 30_000 },
    };

    private readonly PlayedCluster _web = new();

    [Fact]
    public void A_move_is_one_incident_from_the_old_table_to_the_new_one()
    {
        _web.Play(Watched(owner: "lb1", director: "lb1"), 60);
        _web.Play(Watched(owner: "lb1", director: null), 6);
        _web.Play(Watched(owner: null, director: null, isChanging: true), 10);
        _web.Play(Watched(owner: "lb2", director: null, isChanging: true), 14);
        _web.Play(Watched(owner: "lb2", director: "lb2"), 60);

        var incident = Assert.Single(_web.Incidents());
        Assert.Equal("Group vip moved from lb1 to lb2.", incident.Cause.Message);
        Assert.InRange(incident.DowntimeLowMs!.Value, 25_000, 30_000);
        Assert.InRange(incident.DowntimeHighMs!.Value, 30_000, 35_000);
    }

    [Fact]
    public void A_move_is_listed_and_counted_as_a_failover_of_its_incident()
    {
        var tally = new FailoverTally();
        var status = Watched(owner: "lb1", director: "lb1");
        _web.Play(status, 60);
        Assert.Equal(0, tally.Count(status with { Version = 1, Failovers = _web.History.Failovers(20, _web.Now) }));
        _web.Play(Watched(owner: null, director: null, isChanging: true), 3);
        _web.Play(Watched(owner: "lb2", director: "lb2"), 60);

        var move = Assert.Single(_web.History.Failovers(20, _web.Now));
        Assert.Equal(("lb1", "lb2", "watched", true), (move.From, move.To, move.Cause, move.Finished));
        Assert.InRange(3_000, move.DowntimeLowMs!.Value, move.DowntimeHighMs!.Value);
        Assert.Equal(move.Id, Assert.Single(_web.Incidents()).FailoverId);
        Assert.Equal(1, tally.Count(status with { Version = 2, Failovers = [move] }));
    }

    [Fact]
    public void A_move_does_not_explain_a_table_that_was_empty_long_before()
    {
        _web.Play(Watched(owner: "lb1", director: "lb1"), 60);
        _web.Play(Watched(owner: "lb1", director: null), 60);
        _web.Play(Watched(owner: null, director: null, isChanging: true), 10);
        _web.Play(Watched(owner: "lb2", director: "lb2"), 60);

        Assert.Equal([OutageCause.Failover, ProblemCode.ServiceDead], _web.Incidents().Select(one => one.Cause.Code));
    }

    [Fact]
    public void The_empty_table_of_a_standby_does_not_count_after_a_take_over()
    {
        _web.Play(Watched(owner: "lb1", director: "lb1"), 60);
        _web.Play(Pictures.Healthy(Pair, "lb1").With("lb1", report => report.Serving()), 10);
        Assert.Empty(_web.Incidents());

        _web.Leave("lb1", -200, -100);
        _web.Start("lb2", 0);
        _web.Play(Pictures.Healthy(Pair, "lb2").With("lb2", report => report.Serving()), 60);
        Assert.Equal(200, Assert.Single(_web.Incidents()).DowntimeHighMs);
    }

    private static ClusterStatus Watched(string? owner, string? director, bool isChanging = false)
    {
        return Pictures.Healthy(Pair, "lb1").With("lb1", Observer).With("lb2", Observer);

        NodeReport Observer(NodeReport report)
        {
            var isOwner = report.Node == owner;
            var state = isOwner ? GroupState.Started : GroupState.Stopped;
            var empty = report with { Table = new() { Kind = TableKind.Kernel }, Checks = [] };
            return (report.Node == director ? report.Directing(Pair.VirtualServices[0]) : empty) with
            {
                Membership = new(),
                Peers = [],
                Groups = [],
                Addresses = [new() { Address = "192.0.2.100", Set = isOwner, GateOpen = isOwner }],
                CutOver = new()
                {
                    Observing = true,
                    Predecessors = ["heartbeat"],
                    Watch = new() { Groups = [new() { Group = "vip", State = state }], Changing = isChanging ? ["vip"] : [] },
                },
            };
        }
    }
}
