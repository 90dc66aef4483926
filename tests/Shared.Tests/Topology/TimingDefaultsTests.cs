using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Topology;

public sealed class TimingDefaultsTests
{
    [Theory]
    [InlineData("keepaliveMs: 2000, deadtimeMs: 15000", 4_000, 15_000, 30_000)]
    [InlineData("keepaliveMs: 3000", 6_000, 12_000, 24_000)]
    [InlineData("deadtimeMs: 9000", 1_000, 9_000, 10_000)]
    [InlineData("deadtimeMs: 3600000", 1_000, 3_600_000, 3_600_000)]
    [InlineData("keepaliveMs: 2000, warntimeMs: 1000, deadtimeMs: 15000, initdeadMs: 10000", 1_000, 15_000, 10_000)]
    public void Times_that_are_left_out_follow_the_others(string set, int warntime, int deadtime, int initdead)
    {
        var topology = CanonicalJson.Read(Yaml.ToJsonOnSameLines($"name: a\ntiming: {{ {set} }}\n"));
        Assert.Equal((warntime, deadtime, initdead), (topology.Timing.WarntimeMs, topology.Timing.DeadtimeMs, topology.Timing.InitdeadMs));
        Assert.Equal(topology.Timing, CanonicalJson.Read(SparseJson.Write(topology)).Timing);
    }
}
