using System.Reflection;
using ClusterPortal.Agent.Host.Daemon.Monitoring;
using ClusterPortal.Server.Monitoring;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Monitoring;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Tests.Manual;

/// <summary>The manual lists exactly the events, warnings, problems and metrics that the product has.</summary>
public sealed class CoverageTests
{
    [Fact]
    public void Every_event_kind_is_documented() => AssertSame(Constants(typeof(EventKind)), new ManualPage("docs/events.md").Entries());

    [Fact]
    public void Every_warning_code_is_documented() =>
        AssertSame(Constants(typeof(NodeWarning)), new ManualPage("docs/troubleshooting.md").Entries("Node warnings"));

    [Fact]
    public void Every_warning_code_has_a_descriptor() =>
        Assert.All(Constants(typeof(NodeWarning)), code => Assert.NotNull(Shared.Remedies.WarningDescriptors.Find(code)));

    [Fact]
    public void Every_problem_code_is_documented() =>
        AssertSame(Constants(typeof(ProblemCode)), new ManualPage("docs/troubleshooting.md").Entries("Problem codes"));

    [Fact]
    public void Every_warning_that_changes_the_verdict_is_documented()
    {
        var status = Pictures.Healthy(Samples.Topology("web"), "lb1")
            .With("lb2", r => r with { Warnings = [.. Constants(typeof(NodeWarning)).Where(code => code != NodeWarning.NoIpvs)] });
        AssertSame(ClusterView.Of(status).Problems.Where(p => p.Subject == "lb2" && p.Severity > ProblemSeverity.Info).Select(p => p.Code),
            new ManualPage("docs/troubleshooting.md").Entries("Warnings that change the verdict"));
    }

    [Fact]
    public void Every_metric_is_documented()
    {
        var page = new ManualPage("docs/metrics.md");
        AssertSame(PortalMetrics.Own.Select(m => m.Name).Concat(ClusterMetrics.All.Select(m => m.Name)), page.Entries("Portal metrics"));
        AssertSame(NodeMetrics.All.Select(m => m.Name), page.Entries("Node metrics"));
        AssertSame(AgentMetrics.Own.Select(m => m.Name), page.Entries("The agent's endpoint"));
        AssertSame([MetricText.OmittedName], page.Entries("Limits"));
        Assert.Contains(ClusterMetrics.Lateness.Name, page.Entries("Deprecated"));
    }

    private static IEnumerable<string> Constants(Type type) =>
        type.GetFields(BindingFlags.Public | BindingFlags.Static).Where(f => f.IsLiteral).Select(f => (string)f.GetRawConstantValue()!);

    private static void AssertSame(IEnumerable<string> product, IReadOnlyList<string> manual) =>
        Assert.Equal(product.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal), manual);
}
