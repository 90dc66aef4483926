using ClusterPortal.Server.Alerts;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Tests.Alerting;

/// <summary>Every warning of a node becomes a problem, and every problem above info an alert.</summary>
public sealed class NodeWarningTests
{
    private const string WebCopy = "unordered-copy app, disk of web runs here, but the cluster did not start it.";
    private const string MailCopy = "unordered-copy smtp of mail runs here, but the cluster did not start it.";

    private static readonly ClusterStatus Healthy = Pictures.Healthy(Samples.Topology("web"), "lb1").With("lb1", r => r.Serving());

    [Theory]
    [InlineData("gate-refused Operation not permitted")]
    [InlineData("forwarding net.ipv4.ip_forward cannot be read")]
    [InlineData("sync a sync daemon in the kernel differs from the topology")]
    [InlineData("report-trimmed")]
    [InlineData("from-a-newer-agent something is wrong")]
    [InlineData("condition-failed has the name of a problem")]
    [InlineData("group-down too")]
    public void A_warning_that_costs_redundancy_or_is_unknown_is_not_healthy(string warning)
    {
        Assert.Equal("warn", ClusterView.Of(Warning(warning)).Verdict.Grade);
        Assert.Equal(warning, Assert.Single(Alerts(Warning(warning))).Data["warning"]);
    }

    [Theory]
    [InlineData(WebCopy, MailCopy)]
    [InlineData("replica-frozen r0 accepts no writes.", "replica-frozen r1 accepts no writes.")]
    [InlineData("left-over app: timed out", "left-over smtp: timed out")]
    [InlineData("duplicate-address fd00::1: 02:00:00:00:00:01", "duplicate-address fd00::2: 02:00:00:00:00:01")]
    [InlineData("foreign-address eth0: 192.0.2.1", "foreign-address eth0: 192.0.2.2")]
    public void Each_thing_that_a_node_warns_of_is_a_problem_and_an_alert(string first, string second)
    {
        var status = Warning(first, second);
        var problems = ClusterView.Of(status).Problems;
        Assert.Equal([("lb2", first), ("lb2", second)], problems.Select(p => (p.Subject, p.Data["warning"])));
        Assert.NotEqual(problems[0].Key, problems[1].Key, StringComparer.Ordinal);

        var timers = new AlertTimers(silenceSeconds: 1, holdSeconds: 0);
        var opened = timers.Look(status, Pictures.Now).Select(change => change.Alert).ToList();
        Assert.Equal([("lb2", first), ("lb2", second)], opened.Select(a => (a.Subject, a.Data["warning"])));
        var ended = Assert.Single(timers.Look(Warning(second) with { Alerts = new(opened, []) }, Pictures.Now));
        Assert.Equal((first, false), (ended.Alert.Data["warning"], ended.Open));
    }

    [Theory]
    [InlineData("failover-delayed lb1 is unresponsive. A failover waits for another {0} s.")]
    [InlineData("disk-low /var/lib/clusterportal: {0} MB free")]
    [InlineData("unordered-copy r{0} of web runs here, but the cluster did not start it.")]
    [InlineData("from-a-newer-agent {0} s are left")]
    public void A_problem_keeps_its_key_while_its_details_change(string warning) =>
        Assert.Equal(KeyOf(warning.Replace("{0}", "9", StringComparison.Ordinal)),
            KeyOf(warning.Replace("{0}", "8", StringComparison.Ordinal)));

    [Fact]
    public void The_first_problem_of_a_node_has_the_released_key_and_each_keeps_its_own()
    {
        var status = Healthy;
        Assert.Equal(["unordered-copy:lb2"], Keys(MailCopy));
        Assert.Equal(["unordered-copy:lb2/web", "unordered-copy:lb2"], Keys(WebCopy, MailCopy));
        Assert.Equal(["unordered-copy:lb2/web"], Keys(WebCopy));

        List<string> Keys(params string[] warnings)
        {
            var problems = ClusterView.Of(Warning(warnings) with { Problems = status.Problems }).Problems;
            status = status with { Problems = problems };
            return [.. problems.Select(problem => problem.Key)];
        }
    }

    [Fact]
    public void Warnings_that_cannot_be_told_apart_are_all_in_one_problem() => Assert.Equal("newer one; two",
        Assert.Single(ClusterView.Of(Warning("newer one", "newer two", "newer one")).Problems).Data["warning"]);

    private static string KeyOf(string warning) => ClusterView.Of(Warning(warning)).Problems.Single(p => p.Subject == "lb2").Key;

    private static ClusterStatus Warning(params string[] warnings) => Healthy.With("lb2", r => r with { Warnings = warnings });

    private static IReadOnlyList<ClusterAlert> Alerts(ClusterStatus status) => AlertConditions.Of(status, Pictures.Now, 45);
}
