using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests;

/// <summary>What the status says about a virtual service, its real servers and the owner's firewall. lb1 owns the VIP.</summary>
public sealed class ServedServiceTests
{
    private const string Vip = "192.0.2.100";
    private const string Web2 = "192.0.2.22:80";

    private static readonly VirtualService Http = new()
    {
        Name = "http",
        Group = "vip",
        Address = Vip,
        Port = 80,
        RealServers = [new() { Address = "192.0.2.21" }, new() { Name = "second", Address = "192.0.2.22" }],
    };

    private static readonly ClusterTopology Lvs = Samples.Topology("web") with { VirtualServices = [Http] };
    private static readonly TrafficReport Port = new("vip", Vip, 80);
    private static readonly VipObservation Ping = new("vip", ClientTest.Echo, ObservationState.Answered) { Addresses = [Vip] };

    [Fact]
    public void A_service_whose_clients_keep_connecting_in_vain_is_not_served()
    {
        var view = Directing([Port with { Stalls = true }, Port with { Stalls = true, RealServer = Web2 }]);
        var problem = Assert.Single(view.Problems);
        Assert.Equal((ProblemCode.NotServed, ProblemSeverity.Critical, "http"), (problem.Code, problem.Severity, problem.Subject));
        Assert.Contains("conntrack", problem.Remedy.Message, StringComparison.Ordinal);
        Assert.Equal(("not-served", "stalls", "http"), (view.Verdict.Word, view.Verdict.Data["reason"], view.Verdict.Data["what"]));
    }

    [Fact]
    public void The_remedy_for_NAT_names_the_gateway_and_asks_for_conntrack()
    {
        var nat = Http with { RealServers = [.. Http.RealServers.Select(server => server with { Forwarding = ForwardingMethod.Masq })] };
        var status = Directing([Port with { Stalls = true }]).Status with { Topology = Lvs with { VirtualServices = [nat] } };
        var remedy = Assert.Single(ClusterView.Of(status).Problems).Remedy.Message;
        Assert.Contains("gateway", remedy, StringComparison.Ordinal);
        Assert.Contains("set \"conntrack: true\"", remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void A_real_server_whose_clients_stall_is_named()
    {
        var problem = Assert.Single(Directing([Port with { Completes = true }, Port with { Stalls = true, RealServer = Web2 }]).Problems);
        Assert.Equal(ProblemCode.PartlyServed, problem.Code);
        Assert.Contains($"second ({Web2})", problem.Message, StringComparison.Ordinal);
        Assert.StartsWith($"Drain second ({Web2})", problem.Remedy.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ProblemCode.NotServed, 46)]
    [InlineData(ProblemCode.ServiceDead, 15)]
    public void After_failed_tests_the_alert_partly_served_waits_until_the_observers_have_tested_again(string outage, int sentAfter)
    {
        var status = Directing([Port with { Completes = true }, Port with { Stalls = true, RealServer = Web2 }]).Status;
        ClusterAlert ending = new(outage, "http", Pictures.Now, new Dictionary<string, string>());
        var timers = new AlertTimers(silenceSeconds: 45, holdSeconds: 15);

        var sent = from second in Enumerable.Range(0, 60)
                   let alerts = status.Alerts with { Open = second == 0 ? [ending] : [] }
                   let now = Pictures.Now.AddSeconds(second)
                   from change in timers.Look(status with { Alerts = alerts, At = now }, Pictures.Now)
                   where change.Alert.Kind == ProblemCode.PartlyServed
                   select second;

        Assert.Equal(sentAfter, sent.First());
    }

    [Fact]
    public void The_verdict_names_a_server_that_loses_requests_before_one_that_gets_none()
    {
        TrafficReport[] traffic = [Port with { Completes = true }, Port with { Stalls = true, RealServer = Web2 }];
        var verdict = Directing(traffic, down: "192.0.2.21:80").Verdict;
        Assert.Equal("stalls", verdict.Data["reason"]);
        Assert.Equal($"second ({Web2})", verdict.Data["servers"]);
        Assert.Equal("http", verdict.Data["what"]);
    }

    [Fact]
    public void A_real_server_that_fails_the_self_test_is_one_problem_with_its_own_remedy()
    {
        var status = Directing([Port with { Completes = true }, Port with { Stalls = true, RealServer = Web2 }], down: Web2).Status
            .With("lb1", r => r with { Checks = [r.Checks[0], r.Checks[1] with { FailsSelfTest = true, Detail = "no VIP on lo" }] });
        var problem = Assert.Single(ClusterView.Of(status).Problems);
        Assert.Equal($"Real server {Web2} of http fails the self-test: no VIP on lo", problem.Message);
        Assert.Contains("survives a reboot", problem.Remedy.Message, StringComparison.Ordinal);
        Assert.Equal("server-fails-self-test", ClusterView.Of(status).Verdict.Data["variant"]);
    }

    [Fact]
    public void An_owner_that_alone_reaches_no_server_is_blamed_in_place_of_the_servers()
    {
        var mark = new ConditionReport
        {
            Group = "vip",
            Name = ConditionReport.ServersKind,
            Kind = ConditionReport.ServersKind,
            State = ConditionState.Failing,
            RulesOut = true,
        };
        var group = Lvs.Groups[0] with { Resources = [.. Lvs.Groups[0].Resources, new DirectorResource { Name = "table" }] };
        var status = Directing([], "192.0.2.21:80", Web2).Status.With("lb2", r => r.Directing(Http));
        status = status.With("lb1", r => r with { Conditions = [mark] }) with { Topology = Lvs with { Groups = [group] } };
        var problems = ClusterView.Of(status).Problems;
        Assert.Equal([ProblemCode.ServersUnreachable, ProblemCode.ServiceDead],
            problems.Select(one => one.Code).Order(StringComparer.Ordinal));
        Assert.All(problems, one => Assert.StartsWith("lb1 ", one.Message, StringComparison.Ordinal));
        Assert.All(problems, one => Assert.StartsWith("Check the route from lb1", one.Remedy.Message, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(-600, 0, "Check the route from lb1")]
    [InlineData(-600, -9, "Start the service")] // the standby has not checked since the server failed
    [InlineData(0, 0, "Start the service")] // the owner has not checked since the server returned
    public void A_down_server_that_the_standby_reaches_points_at_the_owners_path(int upSince, int passedAt, string remedy)
    {
        var status = Directing([], Web2).Status
            .With("lb1", report => Checked(report, since: -2, at: -2))
            .With("lb2", report => Checked(report.Directing(Http), upSince, passedAt));

        var problem = Assert.Single(ClusterView.Of(status).Problems, one => one.Code == ProblemCode.ServerDown);
        Assert.StartsWith(remedy, problem.Remedy.Message, StringComparison.Ordinal);

        static NodeReport Checked(NodeReport report, int since, int at) => report with
        {
            Checks = [.. report.Checks.Select(check => check with { Since = report.At.AddSeconds(since), At = report.At.AddSeconds(at) })],
        };
    }

    [Fact]
    public void Only_a_probe_gets_default_checks_that_pass_through_IPVS()
    {
        var topology = Lvs with { Groups = [Lvs.Groups[0] with { Conditions = [HealthPath(80)] }] };
        Assert.False(ClientCheck.IsIn(DefaultClientChecks.Add(topology)));
        Assert.NotNull(Assert.Single(ProbeTargets.Of(1, topology, url: null).Topology.VirtualServices).ClientCheck);
    }

    [Theory]
    [InlineData(80, TestFailure.Unreachable, true, false, true)]
    [InlineData(8080, TestFailure.Unreachable, true, false, true)]
    [InlineData(80, TestFailure.Refused, null, false, true)]
    [InlineData(8404, TestFailure.Refused, null, false, false)]
    [InlineData(80, TestFailure.Unreachable, null, false, false)]
    [InlineData(80, TestFailure.Unreachable, true, true, false)]
    public void A_health_path_that_the_owner_has_always_rejected_at_the_VIP_is_a_warning(
        int port, TestFailure failure, bool? rejected, bool hasClients, bool warns)
    {
        var pair = Lvs with { VirtualServices = [], Groups = [Lvs.Groups[0] with { Conditions = [HealthPath(port)] }] };
        var check = Ping with { Test = ClientTest.Check, State = ObservationState.Failed, Failure = failure, Rejected = rejected };
        var view = ClusterView.Of(Pictures.Healthy(pair, "lb1")
            .With("lb1", r => r.Serving() with { Traffic = hasClients ? [Port with { Completes = true }] : null })
            .With("lb2", r => r with { Observations = [Ping, check with { Port = port }] }));
        string[] expected = warns ? [$"{Vip} may not be served. lb1 rejects connections from lb2 to its port {port}."] : [];
        Assert.Equal(expected, view.Problems.Select(problem => problem.Message));
    }

    private static HttpCondition HealthPath(int port) => new() { Name = "proxy", Port = port, Request = "/health" };

    private static ClusterView Directing(TrafficReport[] traffic, params string[] down) => ClusterView.Of(Pictures.Healthy(Lvs, "lb1")
        .With("lb1", r => r.Serving().Directing(Http, down) with { Traffic = traffic })
        .With("lb2", r => r with { Observations = [Ping] }));
}
