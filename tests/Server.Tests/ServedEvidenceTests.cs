using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Contracts.ObservationState;

namespace ClusterPortal.Server.Tests;

/// <summary>What the status claims, given the tests, the owner's traffic and the routes. lb1 owns the VIP.</summary>
public sealed class ServedEvidenceTests
{
    private const string Vip = "192.0.2.100";
    private static readonly ClusterTopology Plain = Samples.Topology("web") with { VirtualServices = [] };
    private static readonly ClusterTopology Checked = Plain with { Groups = [Plain.Groups[0] with { ClientCheck = new() { Port = 80 } }] };
    private static readonly VipObservation Check = new("vip", ClientTest.Check, Answered) { Addresses = [Vip], Port = 80, Worked = true };
    private static readonly TrafficReport Small = new("vip", Vip, 80) { Completes = true };
    private static readonly RouteReport Link = new("192.0.2.0/24", null), Default = new("0.0.0.0/0", "192.0.2.1") { IsNeeded = true };

    [Theory]
    [InlineData(ServedEvidence.Ping, "ping")]
    [InlineData(ServedEvidence.Port, "port")]
    [InlineData(ServedEvidence.HealthPath, "health-path")]
    [InlineData(ServedEvidence.Check, null)]
    public void The_verdict_keeps_its_value_and_names_weaker_evidence(ServedEvidence shown, string? evidence)
    {
        var data = View(Check with { Shows = shown }).Verdict.Data;
        Assert.Equal(("served", evidence), (data["clients"], data.GetValueOrDefault("evidence")));
    }

    [Fact]
    public void The_verdict_names_the_VIP_that_the_weakest_evidence_is_about()
    {
        const string jobs = "192.0.2.240";
        var second = new Group { Name = "jobs", Resources = [new IpResource { Name = "jobs-vip", Address = jobs }] };
        var ping = new VipObservation("jobs", ClientTest.Echo, Answered) { Addresses = [jobs], Worked = true };
        var status = Pictures.Healthy(Checked with { Groups = [Checked.Groups[0], second] }, "lb1")
            .With("lb1", r => r.Serving())
            .With("lb1", r => r with { Addresses = [r.Addresses[0], r.Addresses[0] with { Address = jobs }] })
            .With("lb2", r => r with { Observations = [Check, ping] });

        Assert.EndsWith($"At {jobs}, ping is answered, but no test reaches the service.",
            Wording.Sentence(ClusterView.Of(status).Verdict), StringComparison.Ordinal);
        Assert.DoesNotContain("evidenceOf", View(Check with { Shows = ServedEvidence.Ping }).Verdict.Data);
    }

    [Theory]
    [InlineData(TestFailure.Unreachable, true, "not-served", "partly-served", "partly-served")]
    [InlineData(TestFailure.Refused, true, "not-served", "partly-served", "partly-served")]
    [InlineData(TestFailure.NoAnswer, true, "not-served", "not-served", "partly-served")]
    [InlineData(TestFailure.Error, true, "not-served", "not-served", "partly-served")]
    [InlineData(TestFailure.Unreachable, false, null, null, null)]
    [InlineData(TestFailure.Refused, false, "partly-served", null, null)]
    [InlineData(TestFailure.NoAnswer, false, null, null, null)]
    [InlineData(TestFailure.Error, false, "partly-served", "partly-served", "partly-served")]
    public void A_failed_check_is_weighed_against_what_clients_get(TestFailure how, bool worked, string? idle, string? small,
        string? pages)
    {
        var failed = Check with { State = Failed, Failure = how, Worked = worked, Detail = "it fails" };
        Assert.Equal([idle, idle, small, pages], new[] { null, Small with { Port = 443 }, Small, Small with { Delivers = true } }
            .Select(traffic => View(failed, traffic).Problems.SingleOrDefault()?.Code));
    }

    [Theory]
    [InlineData(ServedEvidence.Ping, true, "not-served")]
    [InlineData(ServedEvidence.Ping, null, "partly-served")]
    [InlineData(ServedEvidence.Check, true, "partly-served")]
    public void Unanswered_requests_are_an_outage_where_no_test_reaches_the_service(ServedEvidence shown, bool? unanswered, string code)
    {
        var traffic = new TrafficReport("vip", Vip, 80) { Stalls = true, Unanswered = unanswered };

        Assert.Equal(code, Assert.Single(View(Check with { Shows = shown }, traffic).Problems).Code);
    }

    [Fact]
    public void Traffic_verifies_a_VIP_that_every_node_has_and_outweighs_a_passing_check()
    {
        Assert.Equal("traffic", View(Check with { State = Local }, Small).Verdict.Data["evidence"]);
        Assert.Equal("stalls", View(Check, Small with { Stalls = true }).Verdict.Data["reason"]);
        var lost = Small with { LostRoute = Default.Network };
        Assert.Equal("warn", View(Check, lost).Verdict.Grade);
        var verdict = View(Check, lost with { Completes = false }).Verdict;
        Assert.Equal(("not-served", "no-route"), (verdict.Word, verdict.Data["reason"]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_standby_helps_only_if_it_has_the_route_that_the_owner_has_lost(bool hasIt)
    {
        var view = ClusterView.Of(View(Check, Small with { LostRoute = "10.0.0.0/8" }).Status
            .With("lb2", r => r with { Routes = hasIt ? [Link, Default] : [Link] }));
        Assert.Equal(hasIt, RouteComparison.ReachesClients(view, view.Group("vip")!, "lb2"));
    }

    [Theory]
    [InlineData(Vip, "no-route")]
    [InlineData(null, "routes-differ")]
    public void A_new_owner_without_the_route_of_the_previous_owners_clients_does_not_serve(string? usedBy, string reason)
    {
        var status = View(Check).Status.With("lb1", r => r with { Routes = [Link] })
            .With("lb2", r => r with { Routes = [Link, Default with { UsedBy = usedBy }] });
        Assert.Equal(reason, ClusterView.Of(status).Verdict.Data["reason"]);
    }

    [Fact]
    public void A_director_whose_way_to_the_clients_differs_is_a_problem_also_as_a_standby()
    {
        var office = Default with { Network = "10.0.0.0/8" };
        Assert.Equal("lb2 has no default route, unlike lb1. It cannot answer clients in other networks.", Problem([Default], []));
        Assert.StartsWith("lb1 has no default route", Problem([], [Default]), StringComparison.Ordinal);
        Assert.Equal("lb2 has no route to 10.0.0.0/8, unlike lb1. It cannot answer clients there.", Problem([office], []));
        Assert.Equal("lb2 routes 0.0.0.0/0 via 192.0.2.9, but lb1 via 192.0.2.1.",
            Problem([Default], [Default with { Gateway = "192.0.2.9" }]));
        Assert.NotNull(Problem([Default, office], [Default, new(office.Network, null) { Blocks = true }]));
        Assert.Null(Problem([Default, office], [Default]));
        Assert.Null(Problem([office with { IsNeeded = false }, Default with { Network = "::/0" }], []));
        Assert.Null(Problem([Default with { Gateway = "203.0.113.1" }], [Default]));

        static string? Problem(RouteReport[] owner, RouteReport[] standby) => ClusterView.Of(View(Check).Status
            .With("lb1", r => r with { Routes = [Link, .. owner] }).With("lb2", r => r with { Routes = [Link, .. standby] })
            .With("web1", r => r with { Routes = [] })).Problems.SingleOrDefault()?.Message;
    }

    [Theory]
    [InlineData(Local, 1, false, ServedState.NotServed)]
    [InlineData(Pending, 5, false, ServedState.NotServed)]
    [InlineData(Answered, 5, true, ServedState.Served)]
    [InlineData(Pending, 5, true, ServedState.Unverified)]
    [InlineData(Pending, 3_600, false, ServedState.Unverified)]
    public void A_yield_does_not_end_the_alarm_before_an_answer(ObservationState test, int secondsAgo, bool wasAnswered, ServedState state)
    {
        var mark = new ConditionReport { Group = "vip", Name = "served", Kind = "served", State = ConditionState.Failing };
        var view = ClusterView.Of(View(Check).Status.With("lb2", r => r with
        {
            Observations = [Check with { State = test, Since = wasAnswered ? r.At : null }],
            Conditions = [mark with { RulesOut = true, Since = r.At.AddSeconds(-secondsAgo) }],
        }));
        Assert.Equal(state, view.Served.OfGroup("vip")!.State);
        Assert.Equal(state == ServedState.NotServed, view.Problems.Any(problem => problem.Severity == ProblemSeverity.Critical));
    }

    [Theory]
    [InlineData("lb1")]
    [InlineData("lb2")]
    [InlineData(null)]
    public void A_node_that_is_about_to_rejoin_is_no_worse_than_a_lost_one(string? asker)
    {
        var status = View(Check).Status.With("lb2", r => r with { Membership = r.Membership with { Quorate = false } });
        List<NodeReport> reports = [.. status.Nodes.OrderBy(node => node.Name != asker).Select(node => node.Report!)];
        var problems = ClusterView.Of(asker is null ? status : MemberStatus.Of(status.Topology, reports)).Problems;
        Assert.Equal(ProblemSeverity.Warning, problems.Single(problem => problem.Code == ProblemCode.NodePartitioned).Severity);
    }

    private static ClusterView View(VipObservation seen, TrafficReport? traffic = null) => ClusterView.Of(Pictures.Healthy(Checked, "lb1")
        .With("lb1", r => r.Serving() with { Traffic = traffic is null ? null : [traffic] })
            .With("lb2", r => r with { Observations = [seen] }));
}
