using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Server.Tests.Conditions.CheckedPair;

namespace ClusterPortal.Server.Tests.Conditions;

/// <summary>A check that passes on the owner lb1, but has never passed for lb2 at the VIP.</summary>
public sealed class LocalOnlyTests
{
    private const string Dns = "dns://127.0.0.1/router.lan";
    private const string Web = "http://127.0.0.1/health";

    private static readonly VipObservation Ping =
        new("vip", ClientTest.Echo, ObservationState.Answered) { Addresses = [Vip], Worked = true };
    private static readonly VipObservation Silent = new("vip", ClientTest.Check, ObservationState.Failed)
    {
        Addresses = [Vip],
        Failure = TestFailure.Unreachable,
        Detail = "no answer",
    };

    [Fact]
    public void It_is_a_warning_that_leaves_the_served_state_alone()
    {
        var view = ClusterView.Of(Seen(Checking(Dns), Silent));

        Assert.Equal($"{Vip} may not be served. lb1 passes its condition check, but the check of the VIP's port 53 has never passed "
            + "on lb2: no answer.", Assert.Single(view.Problems).Message);
        Assert.Equal(("warn", "only-local"), (view.Verdict.Grade, view.Verdict.Data["reason"]));
        Assert.Empty(view.Served.OfGroup("vip")!.FailsFor);
    }

    [Fact]
    public void The_VIP_is_shown_as_unverified_but_moves_and_rollbacks_still_follow_its_ping()
    {
        var status = ClusterView.Judged(Seen(Checking(Dns), Silent), earlier: null);
        var view = ClusterView.Of(status);

        var shown = Assert.Single(view.Clients);
        Assert.Equal(ServedState.Unverified, shown.State);
        Assert.Equal("It answers ping from lb2. But the check of its service has never passed on lb2.", shown.Message);
        Assert.Equal(ServedState.Unverified, Assert.Single(status.Served!).State);
        Assert.Equal("unverified", view.Evidence["clients"]);

        var withoutWarning = ClusterView.Of(Status(Checking(Dns)).With("lb2", report => report with { Observations = [Ping] }));
        Assert.Equivalent(withoutWarning.Served.All, view.Served.All, strict: true);
    }

    [Theory]
    [InlineData(Dns, TestFailure.Error, true)]
    [InlineData("dns://127.0.0.1:5353", TestFailure.Refused, true)]
    [InlineData("tcp://127.0.0.1:53", TestFailure.Refused, true)]
    [InlineData(Web, TestFailure.Unreachable, true)]
    [InlineData(Web, TestFailure.Error, false)]
    [InlineData(Web, TestFailure.NoAnswer, false)]
    [InlineData("http://127.0.0.1:8404/health", TestFailure.Unreachable, false)]
    [InlineData("tcp://127.0.0.1:9000", TestFailure.Refused, false)]
    public void A_page_or_port_that_may_be_meant_only_for_the_node_is_quiet(string url, TestFailure failure, bool warns) =>
        Assert.Equal(warns, Warns(Seen(Checking(url), Silent with { Failure = failure })));

    [Theory]
    [InlineData(53, true)]
    [InlineData(853, false)]
    public void A_declared_client_check_counts_if_a_condition_passes_on_its_port(int port, bool warns)
    {
        var pair = Checking("tcp://127.0.0.1:53");
        var check = new HealthCheck { Type = CheckType.Negotiate, Service = "dns", Port = port };

        Assert.Equal(warns, Warns(Seen(pair with { Groups = [pair.Groups[0] with { ClientCheck = check }] }, Silent)));
    }

    [Theory]
    [InlineData(Web, false)]
    [InlineData(Dns, true)]
    public void The_connections_of_clients_speak_only_for_a_TCP_service(string url, bool warns)
    {
        var status = Seen(Checking(url), Silent).With("lb1", r => r with { Traffic = [new("vip", Vip, 443) { Completes = true }] });

        Assert.Equal(warns, Warns(status));
    }

    [Fact]
    public void It_needs_a_passing_condition_and_ends_with_any_answer_or_a_dismissal()
    {
        var (pair, answered) = (Checking(Dns), Silent with { State = ObservationState.Answered, Failure = null, Worked = true });

        Assert.False(Warns(Seen(pair, Silent).With("lb1", r => r with { Conditions = [Passing with { State = ConditionState.Pending }] })));
        Assert.False(Warns(Seen(pair, Silent).With("web1", r => r with { Observations = [answered] })));
        Assert.False(Warns(Seen(pair, Silent with { State = ObservationState.Unable })));
        Assert.False(Warns(Seen(pair, Silent with { LinkSilent = true })));
    }

    private static ClusterStatus Seen(ClusterTopology topology, VipObservation check) =>
        Status(topology).With("lb2", report => report with { Observations = [Ping, check] });

    private static bool Warns(ClusterStatus status) => ClusterView.Of(status).Problems.Any(p => p.Code == ProblemCode.PartlyServed);
}
