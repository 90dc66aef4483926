using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Agent.Host.Health.Verification;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>Which ports of a standby are tested, how often, and when a failure counts.</summary>
public sealed class PortTrialTests
{
    private const string Vip = "{ kind: ip, name: vip, address: 192.0.2.100 }";
    private const string Page = "conditions: [{ kind: http, name: page, request: /health }]";
    private const string Secure = "clientCheck: { type: negotiate, service: https, request: /shop }";
    private const string Hook = "notify: [{ 'on': start, command: [/bin/true] }]";
    private const string Table = "{ kind: director, name: table }";

    private static readonly CheckOutcome Pass = new(Ok: true, $"", TimeSpan.Zero);
    private static readonly CheckOutcome Dropped = Pass with { Ok = false, Failure = TestFailure.Unreachable };
    private static readonly CheckOutcome Refused = Pass with { Ok = false, Failure = TestFailure.Refused };

    [Theory]
    [InlineData($"resources: [{Vip}], {Page}", "Service 80 /health")]
    [InlineData($"resources: [{Vip}], {Page}, {Hook}", "FirewallOnceOpen 80 ")]
    [InlineData($"resources: [{Vip}], {Page}, {Secure}", "Service 443 /shop, Service 80 /health")]
    [InlineData($"resources: [{Vip}], conditions: [{{ kind: http, name: stats, port: 8404 }}], {Secure}", "Service 443 /shop")]
    [InlineData($"resources: [{Vip}, {Table}]", "Firewall 443 ")]
    [InlineData($"resources: [{Vip}, {{ kind: ocf, name: site, type: apache }}]", "FirewallOnceOpen 80 ")]
    [InlineData($"resources: [{Vip}]", "")]
    [InlineData($"resources: [{Vip}, {Table}], clientCheck: {{ type: ping }}", "")]
    [InlineData($"resources: [{Vip}], {Page}, clientCheck: {{ type: 'off' }}", "")]
    public void The_group_decides_what_a_standby_must_show(string group, string expected) =>
        Assert.Equal(expected, string.Join(", ", Checks(group).Select(one => $"{one.Scope} {one.Port} {one.Client.Check.Request}")));

    [Fact]
    public void A_failure_counts_after_the_owner_has_been_tested_again_and_ends_with_one_pass()
    {
        var trial = Standby($"resources: [{Vip}], {Page}");

        Assert.Null(After(trial, Refused, 0, 25));
        Assert.Equal(TestFailure.Refused, After(trial, Refused, 30)?.Failure);
        Assert.Equal(new PortTest("web", "b", 80), After(trial, Pass, 35));
    }

    [Fact]
    public void An_owner_that_has_failed_is_no_yardstick_until_the_standby_has_been_tested_again()
    {
        var trial = new PortTrial(Checks($"resources: [{Vip}], {Page}").Single(), "a", isOfStandby: false);

        Assert.NotNull(After(trial, Pass, 0));
        Assert.Null(After(trial, Dropped, 20, 40, 60));
        Assert.Null(After(trial, Pass, 80));
        Assert.Equal(new PortTest("web", "a", 80), After(trial, Pass, 100));
    }

    [Fact]
    public void A_pass_reports_the_certificate_that_the_standby_has_shown()
    {
        var shown = Pass with { Certificate = new(Begins: null, DateTimeOffset.UnixEpoch) };

        Assert.Equal(DateTimeOffset.UnixEpoch, After(Standby($"resources: [{Vip}], {Secure}"), shown, 0)?.CertificateEnds);
    }

    [Fact]
    public void A_director_that_refuses_the_connection_has_an_open_firewall()
    {
        var trial = Standby($"resources: [{Vip}, {Table}]");

        Assert.Equal(new PortTest("web", "b", 443), After(trial, Refused, 0, 60));
        Assert.Equal(TestFailure.Unreachable, After(trial, Dropped, 80, 110)?.Failure);
    }

    [Fact]
    public void A_port_that_a_hook_may_open_counts_only_if_it_was_open_before()
    {
        var trial = Standby($"resources: [{Vip}], {Page}, {Hook}");

        Assert.Null(After(trial, Dropped, 0, 600));
        Assert.True(trial.Result(wasOpen: true)?.MayOpenLater);
    }

    [Fact]
    public void A_failing_test_is_repeated_no_oftener_than_the_client_check()
    {
        var trial = Standby($"resources: [{Vip}], clientCheck: {{ type: connect, port: 80, intervalMs: 60000 }}");
        After(trial, Dropped, 0);

        Assert.False(trial.IsDue(At(59)));
        Assert.True(trial.IsDue(At(60)));
    }

    private static Instant At(int second) => new Instant(0) + TimeSpan.FromSeconds(second);

    private static PortTrial Standby(string group) => new(Checks(group).Single(), "b", isOfStandby: true);

    private static PortTest? After(PortTrial trial, CheckOutcome outcome, params int[] seconds)
    {
        foreach (var second in seconds)
            trial.Note(outcome, At(second));
        return trial.Result(wasOpen: false);
    }

    private static IEnumerable<TargetCheck> Checks(string group) => TargetCheck.Of(TruthSite.Read($$"""
        name: c
        groups: [{ name: web, {{group}} }]
        virtualServices: [{ name: tls, address: 192.0.2.100, port: 443 }, { name: ssh, address: 192.0.2.100, port: 22 }]
        """));
}
