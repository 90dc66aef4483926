using ClusterPortal.Client.Tests.Fakes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Tests;

public sealed class ClusterJudgeTests
{
    private static string Word(ClusterStatus status, DateTimeOffset? now = null) => ClusterJudge.Verdict(status, now ?? Samples.Now).Word;

    private static ClusterStatus With(ClusterStatus status, Func<NodeStatus, NodeStatus> change) => status with { Nodes = [.. status.Nodes.Select(change)] };

    private static ClusterStatus Calm() => Real(With(Samples.Healthy(), n => n with { Report = n.Report! with { Checks = [] } }));

    private static ClusterStatus Real(ClusterStatus status) =>
        With(status, n => n with { Report = n.Report! with { Table = n.Report.Table with { Kind = TableKind.Kernel } } });

    [Fact]
    public void A_failing_condition_is_named_also_on_a_standby()
    {
        var failing = new ConditionReport { Group = "lvs", Name = "haproxy", Kind = "script", State = ConditionState.Failing };
        var status = With(Calm(), n => n.Name == "lvs-backup" ? n with { Report = n.Report! with { Conditions = [failing] } } : n);
        var verdict = ClusterJudge.Verdict(status, Samples.Now);
        Assert.Equal(("warn", "condition", "haproxy", "lvs-backup"),
            (verdict.Grade, verdict.Data["reason"], verdict.Data["what"], verdict.Data["nodes"]));
    }

    [Fact]
    public void A_simulated_table_is_never_healthy_and_never_serves_clients()
    {
        var calm = ClusterJudge.Verdict(With(Samples.Healthy(), n => n with { Report = n.Report! with { Checks = [] } }), Samples.Now);
        Assert.Equal(("warn", "not-balanced", "lvs-master"), (calm.Grade, calm.Word, calm.Data["node"]));
        Assert.Equal("not-balanced", ClusterJudge.Verdict(Samples.FailedOver(), Samples.Now).Data["reason"]);
    }

    [Theory]
    [InlineData(50, "degraded")]
    [InlineData(1, "node-lost")]
    public void A_server_on_a_lost_node_counts_as_serving_only_after_a_newer_check(int checkAgeSeconds, string word)
    {
        const string server = "192.168.2.250:80"; // on lvs-master, last heard 41 s ago
        var check = new CheckReport
        {
            Service = "http",
            RealServer = server,
            State = CheckState.Up,
            At = Samples.Now.AddSeconds(-checkAgeSeconds),
        };
        var destination = new DestinationReport { Remote = server, Forward = "Route", Weight = 1 };
        Assert.Equal(word, Word(With(Real(Samples.FailedOver()), n => n with
        {
            Report = n.Report! with
            {
                Checks = [check],
                Table =
                    n.Report.Table with { Services = [.. n.Report.Table.Services.Select(s => s with { Destinations = [destination] })] },
            },
        })));
    }

    [Fact]
    public void All_well_is_healthy_and_names_the_owner()
    {
        var verdict = ClusterJudge.Verdict(Calm(), Samples.Now);
        Assert.Equal(("good", "healthy", "lvs-master"), (verdict.Grade, verdict.Word, verdict.Data["node"]));
    }

    [Fact]
    public void A_lost_preferred_node_is_named()
    {
        var verdict = ClusterJudge.Verdict(Samples.FailedOver(), Samples.Now);
        Assert.Equal(("node-lost", "lvs-master"), (verdict.Word, verdict.Data["nodes"]));
    }

    [Fact]
    public void A_node_cut_off_is_a_split() => Assert.Equal("split", Word(Samples.Split()));

    [Fact]
    public void Two_owners_are_worse_than_all_else() =>
        Assert.Equal("address-twice", Word(With(Samples.Split(), n => n with { Report = n.Report! with { Addresses = [new() { Address = Samples.Vip, Set = true, GateOpen = true }] } })));

    [Fact]
    public void A_closed_gate_is_no_owner() =>
        Assert.Equal("address-nowhere", Word(With(Calm(), n => n with { Report = n.Report! with { Addresses = [.. n.Report.Addresses.Select(a => a with { GateOpen = false })] } })));

    [Theory]
    [InlineData(true, false, false)]
    [InlineData(true, true, true)]
    [InlineData(false, false, true)]
    public void A_VIP_that_a_rollout_has_yet_to_deliver_is_no_outage(bool isRollingOut, bool ownerKnowsIt, bool isOutage)
    {
        var status = With(Calm(), n => n with
        {
            Report = n.Report! with
            {
                RevisionNumber = n.Report.RevisionNumber - 1,
                Addresses = ownerKnowsIt ? [new() { Address = Samples.Vip }] : [],
            },
        });
        var rollout = new ClusterOperation
        {
            Id = Guid.NewGuid(),
            Kind = OperationKind.Apply,
            Subject = "",
            By = "admin",
            StartedAt = DateTimeOffset.UnixEpoch,
            State = OperationState.Running,
        };
        Assert.Equal(isOutage, Word(status with { Operations = isRollingOut ? [rollout] : [] }) == "address-nowhere");
    }

    [Fact]
    public void Nobody_quorate_is_no_quorum() =>
        Assert.Equal("no-quorum", Word(With(Samples.Healthy(), n => Samples.Node(n.Name, [n.Name], owner: null))));

    [Fact]
    public void Nothing_ever_heard_waits_for_agents() =>
        Assert.Equal("waiting-for-agents", Word(With(Samples.Healthy(), n => n with { Report = null, ReportedAt = null, Connected = false })));

    [Fact]
    public void Old_words_prove_nothing() => Assert.Equal("blind", Word(Samples.Healthy(), Samples.Now + Freshness.ReportBound));

    [Fact]
    public void A_real_server_that_fails_its_check_degrades() =>
        Assert.Equal("server-down", ClusterJudge.Verdict(Samples.Healthy(), Samples.Now).Data["reason"]);

    [Fact]
    public void A_service_without_an_answering_server_is_worse_than_running_on_the_standby()
    {
        var verdict = ClusterJudge.Verdict(With(Samples.FailedOver(), n => n with { Report = n.Report! with { Checks = [.. n.Report.Checks.Select(c => c with { State = CheckState.Down })] } }), Samples.Now);
        Assert.Equal(("bad", "service-dead", "http"), (verdict.Grade, verdict.Word, verdict.Data["service"]));
    }

    [Fact]
    public void A_fallback_server_is_not_the_service() =>
        Assert.Equal("service-dead", Word(With(Samples.Healthy(), n => n with
        {
            Report = n.Report! with
            {
                Checks = [.. n.Report.Checks.Select(c => c with { State = CheckState.Down })],
                Table = n.Report.Table with { Services = [.. n.Report.Table.Services.Select(s => s with { Destinations = [new() { Remote = "127.0.0.1:80", Forward = "Local", Fallback = true }] })] },
            },
        })));

    [Fact]
    public void A_group_that_no_node_may_run_is_said()
    {
        var verdict = ClusterJudge.Verdict(With(Calm(), n => n with { Report = n.Report! with { Placement = [new PlacementReport { Group = "lvs", WaitingFor = "no-candidate" }] } }), Samples.Now);
        Assert.Equal(("bad", "group-nowhere"), (verdict.Grade, verdict.Data["reason"]));
    }

    [Fact]
    public void The_summary_counts_who_is_up_connected_and_current()
    {
        var summary = ClusterJudge.Summary(Samples.FailedOver(), Samples.Now);
        Assert.Equal((4, 3, 3, 3), (summary.NodesTotal, summary.NodesUp, summary.AgentsConnected, summary.AgentsOnRevision));
        Assert.Equal([new AddressOwner(Samples.Vip, "lvs-backup")], summary.Addresses);
    }
}
