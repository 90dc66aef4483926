using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Tests.Operations;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Server.Tests.Operations.Farm;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>A machine that is a real server in five services fails as one thing.</summary>
public sealed class FailedMachineTests
{
    private static readonly ClusterTopology Whole = Farm.Topology;

    [Fact]
    public void It_is_one_problem_and_one_alert_and_the_verdict_names_it_once()
    {
        var status = Status(Whole, App17Ports);

        var problem = Assert.Single(ClusterView.Of(status).Problems);
        Assert.Equal($"server-down:{App17}:8001", problem.Key);
        Assert.Equal("Real server app17 of s1, s2, s3, s4, s5 is down on the ports 8001, 8002, 8003, 8004, 8005: http 503",
            problem.Message);
        Assert.Equal("app17", ClusterView.Of(status).Verdict.Data["what"]);
        Assert.Single(AlertConditions.Of(status, Pictures.Now, 45));
    }

    [Fact]
    public void The_problem_keeps_its_key_while_more_ports_fail()
    {
        var first = ClusterView.Judged(Status(Whole, [App17Ports[2]]), earlier: null);
        var all = ClusterView.Judged(Status(Whole, App17Ports), first.Problems);

        Assert.Equal($"Real server {App17}:8003 of s3 is down: http 503", Assert.Single(first.Problems!).Message);
        Assert.Equal($"server-down:{App17}:8003", Assert.Single(all.Problems!).Key);
    }

    [Fact]
    public void A_restarted_portal_goes_on_with_the_open_alert()
    {
        var status = Status(Whole, App17Ports);
        ClusterAlert open = new(ProblemCode.ServerDown, App17Ports[3], Pictures.Now, new Dictionary<string, string>());

        var alerts = AlertConditions.Of(status with { Alerts = status.Alerts with { Open = [open] } }, Pictures.Now, 45);

        Assert.Equal(open.Subject, Assert.Single(alerts).Subject);
    }

    [Fact]
    public void It_is_the_cause_of_an_outage_on_any_of_its_ports()
    {
        var problems = ClusterView.Of(Status(Whole.WithServers("s5", new RealServer { Address = App17 }), App17Ports)).Problems;

        Assert.Equal([$"server-down:{App17}:8001"], problems.Single(problem => problem.Code == ProblemCode.ServiceDead).Causes);
    }

    [Fact]
    public void Only_the_ports_that_are_not_drained_raise_an_alert()
    {
        var names = App17Ports.Select((server, i) => $"s{i + 1}/{server}").ToList();
        IEnumerable<string> Alerts(IEnumerable<string> drained) =>
            AlertConditions.Of(Status(ServiceEdits.Drain(Whole, drained), App17Ports), Pictures.Now, 45).Select(alert => alert.Subject);

        Assert.Empty(Alerts(names));
        Assert.Equal([App17Ports[3]], Alerts(names.Take(3)));
    }
}
