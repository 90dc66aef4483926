using System.Text.Json;
using ClusterPortal.Agent.Host.Daemon.Succession;
using ClusterPortal.Agent.Host.Health.Verification;

namespace ClusterPortal.Agent.Host.Tests.Verification;

public sealed class OlderYieldTests
{
    [Theory]
    [InlineData("-100000000", 1)]
    [InlineData("-20", 0)]
    public void The_lowest_weight_in_the_handover_of_an_older_agent_is_a_yield(string weight, int marks)
    {
        var handover = JsonSerializer.Deserialize($$"""
            { "leaseEnd": {}, "longestLeaseEnd": {}, "highestTerm": 1, "promises": {}, "peers": [], "wishes": {},
              "groups": [{ "group": "proxy", "eligibility": { "weight": {{weight}} } }] }
            """, HandoverJson.Default.NodeHandover)!;
        Assert.Null(handover.Yields);
        var yields = UnservedGroups.YieldsOfOlderAgent(handover, Examples.Read("haproxy-pair"), DateTimeOffset.UnixEpoch);
        Assert.Equal(marks, yields.Count(one => one is { Group: "proxy", Mark.RulesOut: true }));
    }
}
