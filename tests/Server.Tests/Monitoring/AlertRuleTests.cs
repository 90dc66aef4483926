using ClusterPortal.Agent.Host.Daemon.Monitoring;
using ClusterPortal.Server.Monitoring;
using ClusterPortal.Server.Tests.Manual;
using ClusterPortal.Shared.Monitoring;

namespace ClusterPortal.Server.Tests.Monitoring;

public sealed class AlertRuleTests
{
    private static readonly string Cases = Path.Combine(ManualPage.Root, "tests/Server.Tests/Monitoring/alerts.test.yml");

    [FoundFact(Promtool.Program)]
    public async Task The_rules_fire_when_they_should_and_only_then() =>
        Assert.Contains("SUCCESS", await Child.RunAsync(0, Promtool.Program, "test", "rules", Cases), StringComparison.Ordinal);

    [FoundFact(Promtool.Program)]
    public async Task The_example_configuration_is_valid() => Assert.Contains("SUCCESS",
        await Child.RunAsync(0, Promtool.Program, "check", "config", "--syntax-only", Promtool.Shipped("prometheus.yml")),
        StringComparison.Ordinal);

    [Fact]
    public void Every_rule_has_a_case()
    {
        var rules = File.ReadLines(Promtool.Shipped("alerts.yml")).Select(line => line.Split("- alert: ClusterPortal"))
            .Where(parts => parts.Length == 2).Select(parts => parts[1]).Order(StringComparer.Ordinal).ToList();
        Assert.NotEmpty(rules);
        Assert.All(rules, rule => Assert.Contains($"\"ClusterPortal{rule}\"", File.ReadAllText(Cases), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("alerts.yml")]
    [InlineData("grafana-dashboard.json")]
    public void Only_metrics_that_exist_and_are_not_deprecated_are_used(string file)
    {
        string[] known =
        [
            .. PortalMetrics.Own.Select(m => m.Name), .. ClusterMetrics.All.Select(m => m.Name), .. NodeMetrics.All.Select(m => m.Name),
            .. AgentMetrics.Own.Select(m => m.Name), MetricText.OmittedName,
        ];
        var used = Promtool.MetricNames(File.ReadAllText(Promtool.Shipped(file))).ToList();
        Assert.NotEmpty(used);
        Assert.Empty(used.Except(known, StringComparer.Ordinal));
    }
}
