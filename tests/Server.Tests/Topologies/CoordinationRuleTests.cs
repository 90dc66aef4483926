using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Topologies;

public sealed class CoordinationRuleTests
{
    [Theory]
    [InlineData("postgresql-paf", "coordinated: true", "", "agent-unsupported")]
    [InlineData("postgresql-paf", "promotable: true", "", "coordinated-not-promotable")]
    [InlineData("postgresql-paf", "witness: db3 }", "witness: db3, noQuorum: freeze }", "coordinated-without-majority")]
    [InlineData("postgresql-paf", "type: pgsqlms", "type: redis", "commit-alone")]
    [InlineData("galera", "notifyTimeoutMs: 0", "notifyTimeoutMs: -1", "notify-timeout")]
    [InlineData("galera", "coordinated: true", "", "primary-not-exclusive")]
    [InlineData("galera", "type: galera", "type: pgsql", "primary-not-exclusive")]
    public void An_edit_that_cannot_work_is_named(string example, string from, string to, string code)
    {
        Assert.Empty(Codes(Examples.Text(example)));
        Assert.Contains(code, Codes(Examples.Text(example).Replace(from, to, StringComparison.Ordinal)), StringComparer.Ordinal);
    }

    private static IEnumerable<string> Codes(string yaml) =>
        TopologyRules.Check(CanonicalJson.Read(Yaml.ToJson(yaml))).Select(p => p.Code);
}
