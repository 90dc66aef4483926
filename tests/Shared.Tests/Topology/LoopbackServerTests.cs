using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Topology;

public class LoopbackServerTests
{
    [Theory]
    [InlineData("192.0.2.100", "127.0.0.1", "masq", 2)]
    [InlineData("2001:db8::100", "::1", "masq", 2)]
    [InlineData("192.0.2.100", "127.0.0.1", "gate", 0)]
    [InlineData("192.0.2.100", "192.0.2.21", "masq", 0)]
    public void Nat_to_loopback_is_a_warning_for_a_real_server_and_a_fallback(string vip, string address, string forwarding, int warnings)
    {
        var server = $$"""{"address": "{{address}}", "port": 80, "forwarding": "{{forwarding}}"}""";
        var topology = CanonicalJson.Parse($$"""
            {"name": "c", "nodes": [{"name": "a"}],
             "virtualServices": [{"name": "web", "address": "{{vip}}", "port": 80, "realServers": [{{server}}], "fallback": {{server}} }]}
            """).Topology!;

        var found = TopologyRules.Check(topology).Where(problem => problem.Pointer.EndsWith("/forwarding", StringComparison.Ordinal));

        Assert.Equal(Enumerable.Repeat("warning", warnings), found.Select(problem => problem.Severity));
    }
}
