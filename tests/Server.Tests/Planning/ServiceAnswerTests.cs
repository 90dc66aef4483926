using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.Readiness;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Planning;

/// <summary>Status, plans and predictions judge a virtual service by the director that gets its clients.</summary>
public sealed class ServiceAnswerTests
{
    private const string Web1 = "192.0.2.21:80";
    private const string Web2 = "192.0.2.22:80";

    private static readonly ClusterTopology Sample = Samples.Topology("c");
    private static readonly VirtualService Http = Sample.VirtualServices[0];
    private static readonly VirtualService Sorry = Http with { Fallback = new("127.0.0.1", 80) };

    [Fact]
    public void What_only_a_standby_cannot_reach_is_the_standbys_problem()
    {
        var problem = Assert.Single(ClusterView.Of(Status(Http, owner: [], standby: [Web1, Web2])).Problems);
        Assert.Equal(("servers-unreachable", "lb2", ProblemSeverity.Warning), (problem.Code, problem.Subject, problem.Severity));
        Assert.Equal(["server-down:" + Web1], ClusterView.Of(Status(Http, owner: [Web1], standby: [Web1])).Problems.Select(p => p.Key));
        Assert.Equal(["server-down:" + Web1], ClusterView.Of(Status(Http, owner: [Web1], standby: [])).Problems.Select(p => p.Key));
    }

    [Fact]
    public void A_plan_announces_the_stop_of_a_service_that_only_the_standby_cannot_reach()
    {
        var status = Status(Http, owner: [], standby: [Web1, Web2]);
        Assert.Equal("http stop", Effects(status, status.Topology with { VirtualServices = [] }));
        Assert.Equal("http stop", Effects(status, With(Weightless(Http))));
    }

    [Fact]
    public void A_service_that_gets_another_port_stops_only_at_the_old_one()
    {
        var status = Status(Http, owner: [], standby: []);

        var impacts = new Forecast(status, new(status.Topology, With(Http with { Port = 81 })), null, new()).Predict().Outlook.Impacts;

        Assert.Equal(ImpactEffect.Stop, Assert.Single(impacts).Effect);
        Assert.Equal("Virtual service http stops at 192.0.2.100:80. Its clients must use 192.0.2.100:81 instead.", impacts[0].Message);
    }

    [Fact]
    public void A_move_to_a_director_that_reaches_no_real_server_stops_the_service()
    {
        OperationRequest standby = new(OperationKind.Standby, "lb1");
        Assert.Equal("http stop, 192.0.2.100 move", Effects(Status(Http, owner: [], standby: [Web1, Web2]), Sample, standby));
        Assert.Equal("192.0.2.100 move, http move", Effects(Status(Http, owner: [], standby: [Web1]), Sample, standby));
    }

    [Theory]
    [InlineData(false, false, "are reset, because the group has no syncDaemon")]
    [InlineData(true, false, "are kept")]
    [InlineData(true, true, "may be reset, because their synchronisation does not work")]
    public void The_plan_of_a_move_says_what_becomes_of_the_connections(bool hasSync, bool isFaulty, string fate)
    {
        var group = Sample.Groups[0];
        DirectorResource director = new() { Name = "table", SyncDaemon = hasSync ? new() { Interface = "eth0" } : null };
        var topology = Sample with { Groups = [group with { Resources = [group.Resources[0], director] }] };
        var status = (Status(Http, owner: [], standby: []) with { Topology = topology })
            .With("lb2", report => report with { Warnings = isFaulty ? ["sync it differs"] : [] })
            .With("lb1", report => report with { Table = report.Table with { Services = [.. report.Table.Services.Select(Busy)] } });

        var impacts = new Forecast(status, new(topology, topology), new(OperationKind.Standby, "lb1"), new()).Predict().Outlook.Impacts;
        Assert.EndsWith($"of downtime. Its connections (now 14) {fate}.", impacts.Single(i => i.Subject == "http").Message,
            StringComparison.Ordinal);

        static ServiceReport Busy(ServiceReport row) =>
            row with { Destinations = [.. row.Destinations.Select(server => server with { ActiveConnections = 7 })] };
    }

    [Fact]
    public void The_plan_of_a_move_is_silent_about_connections_that_do_not_exist()
    {
        var status = Status(Http, owner: [], standby: []);

        var impacts = new Forecast(status, new(Sample, Sample), new(OperationKind.Standby, "lb1"), new()).Predict().Outlook.Impacts;

        Assert.EndsWith("of downtime.", impacts.Single(i => i.Subject == "http").Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(null, 0)]
    public void Overruling_a_self_test_is_a_warning_only_while_that_test_fails(bool? failsSelfTest, int warnings)
    {
        var status = Status(Http, owner: [Web2], standby: [])
            .With("lb1", report => report with { Checks = [report.Checks[0], report.Checks[1] with { FailsSelfTest = failsSelfTest }] });
        var overruled = With(Http with { RealServers = [.. Http.RealServers.Select(server => server with { SelfTest = false })] });

        var found = OverruledSelfTests.Warnings(ClusterView.Of(status), overruled).ToList();

        Assert.Equal(warnings, found.Count);
        Assert.All(found, one => Assert.Equal(("/virtualServices/0/realServers/1/selfTest", "warning"), (one.Pointer, one.Severity)));
        Assert.Empty(OverruledSelfTests.Warnings(ClusterView.Of(status), Sample));
        Assert.Equal("", Effects(status, overruled));
    }

    [Fact]
    public void The_list_of_real_servers_names_them_and_tells_a_failed_self_test_from_a_failed_check()
    {
        var status = Status(Http, owner: [Web1, Web2], standby: [])
            .With("lb1", report => report with { Checks = [report.Checks[0], report.Checks[1] with { FailsSelfTest = true }] });

        var rows = new StatusRows(ClusterView.Of(status)).RealServers();

        Assert.All(rows, row => Assert.Equal("down", (string?)row!["check"]));
        Assert.Collection(Listing.RealServers.Lines(rows),
            heading => Assert.Matches("^SERVICE +SERVER +DRAINED +CHECK +SERVING +NAME$", heading),
            first => Assert.Matches(" down +false +web1$", first),
            second => Assert.Matches(" fails-self-test +false +web2$", second));
    }

    [Fact]
    public void A_server_without_an_agent_that_is_out_of_service_is_to_be_returned()
    {
        var service = Http with { RealServers = [Http.RealServers[0], new() { Name = "app5", Address = "192.0.2.55", Drain = true }] };

        var problem = Assert.Single(ClusterView.Of(Status(service, owner: ["192.0.2.55:80"], standby: [])).Problems);

        Assert.StartsWith("When the work on app5 is done, return it to service.", problem.Remedy.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(80, new[] { Web2 }, "http stop")]
    [InlineData(80, new[] { Web1 }, "")]
    [InlineData(80, new[] { Web1, Web2 }, "")]
    [InlineData(443, new[] { Web2 }, "")]
    public void Draining_the_last_server_whose_clients_do_not_stall_stops_the_service(int port, string[] stalled, string effects)
    {
        var traffic = stalled.Select(server => new TrafficReport("vip", "192.0.2.100", port) { RealServer = server, Stalls = true });
        var status = Status(Http, owner: [], standby: []).With("lb1", report => report with { Traffic = [.. traffic] });
        var withoutWeb1 = Http with { RealServers = [Http.RealServers[0] with { Drain = true }, Http.RealServers[1]] };

        Assert.Equal(effects, Effects(status, With(withoutWeb1)));
    }

    [Theory]
    [InlineData(new string[0], true)]
    [InlineData(new[] { Web2 }, false)]
    public void The_plan_of_a_move_names_a_faulty_server_that_the_next_director_could_not_test(string[] standby, bool isNamed)
    {
        var status = Status(Http, owner: [Web2], standby)
            .With("lb1", report => report with { Checks = [report.Checks[0], report.Checks[1] with { FailsSelfTest = true }] });

        var impacts = new Forecast(status, new(Sample, Sample), new(OperationKind.Standby, "lb1"), new()).Predict().Outlook.Impacts;

        Assert.Equal(isNamed, impacts.Single(i => i.Subject == "http").Message.Contains($"Drain {Web2} first", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(ForwardingMethod.Masq, false, 1)]
    [InlineData(ForwardingMethod.Masq, null, 1)]
    [InlineData(ForwardingMethod.Masq, true, 0)]
    [InlineData(ForwardingMethod.Gate, false, 0)]
    public void A_plan_that_takes_conntrack_from_NAT_says_so(ForwardingMethod method, bool? conntrack, int notes)
    {
        var topology = With(Http with { RealServers = [Http.RealServers[0] with { Forwarding = method }] });

        Assert.Equal(notes, ConntrackNotes.Of(Tracking(isOn: true), Tracking(conntrack)).Count());

        ClusterTopology Tracking(bool? isOn) =>
            topology with { Groups = [Sample.Groups[0] with { Resources = [new DirectorResource { Name = "table", Conntrack = isOn }] }] };
    }

    [Fact]
    public void Neither_a_standby_nor_a_silent_node_makes_a_real_server_the_last_one()
    {
        var status = Status(Http, owner: [], standby: [Web1]);
        Assert.Empty(LastServers.Of(status, Sample));
        Assert.Equal([("web2", "http")], LastServers.Of(Status(Http, owner: [Web1], standby: []), Sample));

        var silent = status.WithNode("lb2", node => node with { Connected = false, ReportedAt = Pictures.Now.AddHours(-1) });
        var answer = new Prediction(silent, Sample).Answer(new WhatIfQuestion { ServersLost = ["http/" + Web2] }, draft: null);
        Assert.Equal([Web1], Assert.Single(answer.Services).Left);
    }

    [Fact]
    public void A_fallback_is_not_the_service()
    {
        var view = ClusterView.Of(Status(Sorry, owner: [Web1, Web2], standby: [Web1, Web2]));
        var dead = Assert.Single(view.Problems, problem => problem.Severity == ProblemSeverity.Critical);
        Assert.Equal("No real server of http takes connections, so its clients get the fallback 127.0.0.1:80.", dead.Message);
        Assert.Equal(["server-down:" + Web1, "server-down:" + Web2], dead.Causes);
        Assert.Equal(("bad", "service-dead"), (view.Verdict.Grade, view.Verdict.Word));
    }

    [Fact]
    public void A_plan_that_leaves_only_the_fallback_or_removes_it_stops_the_service()
    {
        Assert.Equal("http stop", Effects(Status(Sorry, owner: [], standby: []), With(Weightless(Sorry))));
        Assert.Equal("http stop", Effects(Status(Sorry, owner: [Web1, Web2], standby: []), With(Http)));
        Assert.Equal("", Effects(Status(Sorry, owner: [Web1, Web2], standby: []), With(Weightless(Sorry))));
    }

    [Fact]
    public void A_fallback_that_is_a_working_real_server_or_the_only_server_declared_is_no_outage()
    {
        var shared = Http with { Fallback = new("192.0.2.21", 80) };
        Assert.Equal("warn", ClusterView.Of(Status(shared, owner: [Web2], standby: [Web2])).Verdict.Grade);
        Assert.Equal("bad", ClusterView.Of(Status(shared, owner: [Web1, Web2], standby: [Web1, Web2])).Verdict.Grade);
        Assert.Equal("good", ClusterView.Of(Status(Sorry with { RealServers = [] }, owner: [], standby: [])).Verdict.Grade);
    }

    [Fact]
    public void Any_node_can_be_preferred_if_none_is_a_director() => Assert.Equal("lb1", ClusterJudge.Preferred(
        Sample with { Nodes = [.. Sample.Nodes.Select(node => node with { Roles = [NodeRole.Member] })] }, Sample.Groups[0]));

    private static VirtualService Weightless(VirtualService service) =>
        service with { RealServers = [.. service.RealServers.Select(server => server with { Weight = 0 })] };

    private static ClusterTopology With(VirtualService service) => Sample with { VirtualServices = [service] };

    /// <param name="owner">The real servers that fail the checks of lb1.</param>
    /// <param name="standby">Those that fail the checks of lb2.</param>
    private static ClusterStatus Status(VirtualService service, string[] owner, string[] standby) => Pictures.Healthy(With(service), "lb1")
        .With("lb1", report => report.Serving().Directing(service, owner)).With("lb2", report => report.Directing(service, standby));

    private static string Effects(ClusterStatus status, ClusterTopology draft, OperationRequest? action = null) => string.Join(", ",
        new Forecast(status, new(status.Topology, draft), action, new()).Predict().Outlook.Impacts.Select(i => $"{i.Subject} {i.Effect}"));
}
