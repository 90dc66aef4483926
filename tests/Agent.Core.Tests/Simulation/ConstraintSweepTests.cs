namespace ClusterPortal.Agent.Core.Tests.Simulation;

/// <summary>Three groups in a chain or ring of constraints: a standby empties its node, and every group runs again.</summary>
public sealed class ConstraintSweepTests
{
    [Theory]
    [InlineData("a runs after b; c runs after a")]
    [InlineData("a runs after b; c runs with a")]
    [InlineData("a runs after b; c runs with a; c optionally starts after b")]
    [InlineData("a runs after b; c runs with a; b optionally starts after c")]
    [InlineData("a runs with b; c runs after a; b optionally starts after c")]
    [InlineData("a optionally starts after b; c runs with a; b optionally starts after c")]
    public void A_node_on_standby_is_emptied(string constraints)
    {
        foreach (var (home, standby) in ((int, int)[])[(1, 1), (2, 1), (2, 2)])
        {
            var scenario = new Scenario($"""
                A standby.
                3 nodes
                group a of service a
                group b of service b
                group c of service c
                b prefers host{home}
                {constraints.Replace("; ", "\n", StringComparison.Ordinal)}
                start
                starts and stops take 1 s
                standby host{standby}
                after 15 s
                """);
            var log = string.Join('\n', scenario.Play());
            foreach (var group in (string[])["a", "b", "c"])
                Assert.True(scenario.Stage!.Runners(group).ToList() is [var node] && node != $"host{standby}", $"{group} after:\n{log}");
        }
    }
}
