using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Contracts.ObservationState;

namespace ClusterPortal.Server.Tests;

/// <summary>What the portal makes of the nodes' client tests. lb1 owns the VIP.</summary>
public sealed class ServedTests
{
    private const string Vip = "192.0.2.100";

    private static readonly ClusterTopology Plain = Samples.Topology("web");
    private static readonly ClusterStatus Healthy = Pictures.Healthy(Plain, "lb1").With("lb1", r => r.Serving());
    private static readonly VipObservation Lost = Echo(Failed);

    [Fact]
    public void A_test_that_worked_and_fails_is_critical_and_opens_one_alert_until_an_answer_is_seen()
    {
        var status = ClusterView.Judged(Seen(("lb2", Lost), ("web1", Lost)), earlier: null);
        var problem = Assert.Single(status.Problems!);
        Assert.Equal(("not-served:vip", "192.0.2.100 is not served. It no longer answers lb2, web1: no echo reply."),
            (problem.Key, problem.Message));
        Assert.Equal(("bad", "not-served"), (status.Verdict!.Grade, status.Verdict.Word));
        Assert.Equal([(null, ServedState.NotServed), ("http", ServedState.NotServed)],
            status.Served!.Select(one => (one.Service, one.State)));

        var alert = Assert.Single(AlertConditions.Of(status, Pictures.Now, 45));
        Assert.False(AlertRecovery.IsShown(alert, Seen(("lb2", Lost with { LinkSilent = true })), Pictures.Now));
        Assert.False(AlertRecovery.IsShown(alert, Healthy.WithNode("lb2", n => n with { Connected = false }), Pictures.Now));
        Assert.True(AlertRecovery.IsShown(alert, Seen(("lb2", Echo(Answered))), Pictures.Now));
    }

    [Fact]
    public void Lost_ping_with_working_ARP_is_a_warning()
    {
        var arp = Echo(Answered) with { Test = ClientTest.Neighbour };
        var status = Seen(("lb2", Lost), ("lb2", arp));
        var problem = Assert.Single(ClusterView.Of(status).Problems);
        Assert.Equal(("partly-served:vip", ProblemSeverity.Warning), (problem.Key, problem.Severity));
        Assert.All(ClusterView.Of(status).Clients, one => Assert.Equal(ServedState.Unverified, one.State));
        Assert.False(StatusCheck.Passes(ClusterView.Of(status).Verdict));
        Assert.False(StatusCheck.Passes(ClusterView.Of(Seen(("lb2", Lost))).Verdict));
        Assert.Equal("not-served", Word(Seen(("lb2", Lost), ("lb2", arp), ("lb2", Lost with { Test = ClientTest.Check }))));
    }

    [Fact]
    public void An_answer_names_who_saw_it_and_says_nothing_about_a_service()
    {
        var served = ClusterView.Of(Seen(("lb1", Echo(Local)), ("lb2", Echo(Answered)))).Served;
        Assert.Equal((ServedState.Served, "lb2", Pictures.Now),
            (served.All[0].State, Assert.Single(served.All[0].AnsweredFor), served.All[0].At));
        Assert.Equal(ServedState.Unverified, served.OfService("http")!.State);
    }

    [Fact]
    public void What_proves_nothing_is_unverified_with_its_reason_and_no_alarm()
    {
        (ClusterStatus Status, string Reason)[] cases =
        [
            (Healthy, "No node has reported a test"),
            (Seen(("lb1", Echo(Local))), "none has reported a test yet"),
            (Seen(("lb1", Echo(Local)), ("lb2", Echo(Local))), "lb2 has not tested it since it held the VIP"),
            (Seen(("lb2", Lost with { Worked = false })), "never succeeded on lb2"),
            (Seen(("lb2", Lost with { Worked = false }), ("lb2", Echo(Answered) with { Test = ClientTest.Neighbour })), "never succeeded"),
            (Seen(("lb1", Echo(Local)), ("web1", Lost with { Worked = false })), "never succeeded on web1"),
            (Seen(("lb2", Echo(Unable) with { Detail = "eth0 has no carrier" })), "lb2 cannot test it: eth0 has no carrier"),
            (Seen(("lb2", Echo(Pending))), "waiting"),
        ];
        Assert.All(cases, one =>
        {
            var view = ClusterView.Of(one.Status);
            Assert.Equal((ServedState.Unverified, "healthy"), (view.Served.All[0].State, view.Verdict.Word));
            Assert.Equal(("unverified", Vip + ", http"), (view.Verdict.Data["clients"], view.Verdict.Data["unverified"]));
            Assert.Contains(one.Reason, view.Served.All[0].Message, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void An_owner_without_observers_says_why_it_has_none()
    {
        var status = Seen(("lb1", Echo(Local)));
        var alone = status with { Topology = Plain with { Nodes = [Plain.Nodes[0]] }, Nodes = [status.Nodes[0]] };
        var peerNeverJoined = alone with { Topology = Plain with { Nodes = [.. Plain.Nodes.Take(2)] } };

        Assert.Equal("Only a node without the VIP can test it, and there is no report from lb2.", Reason(peerNeverJoined));
        Assert.EndsWith("each has the VIP itself.", Reason(alone), StringComparison.Ordinal);

        static string Reason(ClusterStatus status) => ClusterView.Of(status).Served.All[0].Message;
    }

    [Fact]
    public void An_observer_with_a_silent_link_proves_no_outage_and_is_a_problem_itself()
    {
        var view = ClusterView.Of(Seen(("lb1", Echo(Local)), ("lb2", Lost with { LinkSilent = true })));
        Assert.Equal((ServedState.Unverified, "link-silent:lb2", "warn"),
            (view.Served.All[0].State, Assert.Single(view.Problems).Key, view.Verdict.Grade));
    }

    [Fact]
    public void Probes_outweigh_nodes_while_they_report_and_agree()
    {
        var status = Seen(("lb2", Echo(Answered)));
        var outage = Assert.Single(ClusterView.Of(status with { Probes = [Probe("office", Lost)] }).Problems);
        Assert.Equal("192.0.2.100 is not served. It answers lb2, but no longer office: no echo reply.", outage.Message);
        Assert.Equal("degraded", Word(status with { Probes = [Probe("office", Lost), Probe("shop", Echo(Answered))] }));
        Assert.Equal("healthy", Word(status with { Probes = [Probe("office", Lost with { Worked = false })] }));
        Assert.Equal("healthy", Word(status with { Probes = [Probe("office", Lost) with { ReportedAt = Pictures.Now.AddMinutes(-1) }] }));

        static NodeStatus Probe(string name, VipObservation seen) =>
            Healthy.Nodes[0] with { Name = name, Report = TestAgent.Report(name, 1) with { Observations = [seen] } };
    }

    [Fact]
    public void A_probe_gets_the_checks_without_secrets_or_commands_and_its_own_URL_if_that_leads_to_a_VIP()
    {
        Assert.Equal([("http", 80, null)], Checks(Checked(new())));
        Assert.Equal([("http", 80, "/a?b")], Checks(Checked(new()), $"http://{Vip}/a?b"));
        Assert.Equal([(null, 81, "/"), ("http", 80, null)], Checks(Checked(new()), $"http://{Vip}:81"));
        Assert.Equal([("http", 80, null)], Checks(Plain, "http://192.0.2.9/"));
        Assert.Empty(Checks(Checked(new() { Password = "hunter2" })));
        Assert.Empty(Checks(OfGroup(new() { Port = 80, Request = "/?token=hunter2" })));
        Assert.Empty(Checks(OfGroup(new() { Type = CheckType.Command, Command = ["/bin/true"] })));

        static List<(string?, int, string?)> Checks(ClusterTopology topology, string? url = null)
        {
            var given = ProbeTargets.Of(1, topology, url is null ? null : new(url)).Topology;
            Assert.Empty(given.Nodes);
            Assert.DoesNotContain("hunter2", CanonicalJson.Write(given), StringComparison.Ordinal);
            return [.. ClientCheck.Of(given, given.Groups[0]).Select(one => (one.Service?.Name, one.Port, one.Check.Request))];
        }
    }

    [Fact]
    public void A_former_owner_relies_on_the_new_one_and_a_silent_link_counts_if_the_owners_is_silent_too()
    {
        Assert.Equal("not-served", Word(Seen(("lb1", Echo(Local)), ("lb2", Lost with { Worked = false }))));
        Assert.Equal("not-served", Word(Seen(("lb1", Echo(Local) with { LinkSilent = true }), ("lb2", Lost with { LinkSilent = true }))));
    }

    [Fact]
    public void A_disagreement_is_a_warning_that_names_who_gets_no_answer()
    {
        var problem = Assert.Single(ClusterView.Of(Seen(("lb2", Echo(Answered)), ("web1", Lost))).Problems);
        Assert.Equal(("partly-served", ProblemSeverity.Warning, "web1"), (problem.Code, problem.Severity, Assert.Single(problem.Nodes)));
    }

    [Fact]
    public void A_known_cause_comes_first_and_keeps_its_verdict_and_its_one_alert()
    {
        var status = Seen(("lb2", Lost)).With("lb1", r => r with { Addresses = [] });
        Assert.Equal("address-nowhere", Word(status));
        Assert.Equal(["address-nowhere:vip"], ClusterView.Of(status).Problems.Single(p => p.Code == "not-served").Causes);
        Assert.Equal("address-nowhere", Assert.Single(AlertConditions.Of(status, Pictures.Now, 45)).Kind);
    }

    [Fact]
    public void A_group_that_is_stopped_on_purpose_or_not_tested_raises_nothing()
    {
        var status = Seen(("lb2", Lost));
        foreach (var group in new[] { Plain.Groups[0] with { Disabled = true },
            Plain.Groups[0] with { ClientCheck = new() { Type = CheckType.Off } } })
            Assert.Empty(ClusterView.Of(status with { Topology = Plain with { Groups = [group] } }).Problems);
    }

    [Fact]
    public void A_services_check_decides_about_the_service_and_outweighs_ping()
    {
        var check = Echo(Answered) with { Test = ClientTest.Check, Service = "http" };
        Assert.All(ClusterView.Of(Seen(("lb2", Lost), ("web1", check)) with { Topology = Checked(new()) }).Served.All,
            one => Assert.Equal((ServedState.Served, 0), (one.State, one.FailsFor.Count)));
        var refused = Seen(("lb2", Echo(Answered)), ("web1", check with { State = Failed, Detail = "connection refused" }));
        Assert.Equal("not-served:http", Assert.Single(ClusterView.Of(refused with { Topology = Checked(new()) }).Problems).Key);
    }

    [Fact]
    public void A_move_waits_for_an_answer_from_the_new_owner_unless_the_VIP_is_unverified()
    {
        var move = new Relocation(ClusterView.Of(Seen(("web1", Echo(Answered)))), ["vip"]) { Destination = ("vip", "lb2") };
        Assert.Contains("new node yet", Wait(0, Echo(Answered) with { AnsweredAt = Pictures.Now.AddSeconds(-1) }),
            StringComparison.Ordinal);
        Assert.Contains("new node yet", Wait(3, Echo(Pending)), StringComparison.Ordinal);
        Assert.Contains("is not served", Wait(3, Lost), StringComparison.Ordinal);
        Assert.Null(Wait(3, Echo(Answered) with { AnsweredAt = Pictures.Now }));
        Assert.Null(Wait(3, Echo(Unable)));

        move = new Relocation(ClusterView.Of(Healthy), ["vip"]) { Destination = ("vip", "lb2") };
        Assert.Null(Wait(0, Echo(Pending)));

        string? Wait(int seconds, VipObservation seen) => move.WaitsFor(Pictures.Healthy(Plain, "lb2").With("lb2", r => r.Serving())
            .With("web1", r => r with { Observations = [seen] }) with
        { At = Pictures.Now.AddSeconds(seconds) })?.ToString();
    }

    [Fact]
    public void A_groups_check_rests_while_one_of_its_resources_is_disabled()
    {
        var group = OfGroup(new() { Port = 80 }).Groups[0];
        Assert.NotNull(EnabledResources.Of(group).ClientCheck);
        Assert.Null(EnabledResources.Of(group with { Resources = [group.Resources[0], group.Resources[1] with { Disabled = true }] })
            .ClientCheck);
    }

    [Fact]
    public void A_client_check_goes_only_to_its_own_VIP_and_needs_a_port()
    {
        Assert.Equal(TopologyRules.Check(Plain).Count, TopologyRules.Check(Checked(new())).Count);
        Assert.Equal("/virtualServices/0/clientCheck/address", Error(Checked(new() { Address = "192.0.2.9" })));
        Assert.Equal("/virtualServices/0/clientCheck/type", Error(Checked(new() { Type = CheckType.On })));
        Assert.Equal("/groups/0/clientCheck/port", Error(OfGroup(new())));
        Assert.Equal("/groups/0/clientCheck/address", Error(OfGroup(new() { Address = "192.0.2.9", Port = 80 })));
        Assert.Contains(TopologyRules.Check(Checked(new() { IntervalMs = 7 })), p =>
            p.Pointer.EndsWith("/intervalMs", StringComparison.Ordinal));

        static string Error(ClusterTopology topology) => Assert.Single(TopologyRules.Check(topology), p => p.Severity == "error").Pointer;
    }

    [Fact]
    public void A_client_check_is_absent_unless_set_and_keeps_its_secrets()
    {
        Assert.DoesNotContain("clientCheck", CanonicalJson.Write(Plain), StringComparison.Ordinal);
        var check = new HealthCheck { Port = 21, Password = "hunter2-hunter2" };
        Assert.All([Checked(check), OfGroup(check)], topology =>
            Assert.EndsWith("/clientCheck/password", Assert.Single(SecretPlaces.In(topology)).Place, StringComparison.Ordinal));
        var report = Healthy.Nodes[0].Report! with { Observations = [Lost with { Detail = "bad hunter2-hunter2" }] };
        Assert.DoesNotContain("hunter2", Redactor.Of(OfGroup(check)).Clean(report).Observations![0].Detail, StringComparison.Ordinal);
    }

    private static VipObservation Echo(ObservationState state) => new("vip", ClientTest.Echo, state)
    { Addresses = [Vip], Worked = true, OnLink = true, Detail = state == Failed ? "no echo reply" : null };

    private static ClusterStatus Seen(params (string Node, VipObservation Result)[] results) => results.Aggregate(Healthy,
        (status, one) => status.With(one.Node, r => r with { Observations = [.. r.Observations ?? [], one.Result] }));

    private static string Word(ClusterStatus status) => ClusterView.Of(status).Verdict.Word;

    private static ClusterTopology Checked(HealthCheck check) =>
        Plain with { VirtualServices = [Plain.VirtualServices[0] with { ClientCheck = check }] };

    private static ClusterTopology OfGroup(HealthCheck check) => Plain with { Groups = [Plain.Groups[0] with { ClientCheck = check }] };
}
