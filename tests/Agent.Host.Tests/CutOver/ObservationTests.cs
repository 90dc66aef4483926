using ClusterPortal.Agent.Host.Inspection.CutOver;
using ClusterPortal.Agent.Host.Resources.Kinds;

namespace ClusterPortal.Agent.Host.Tests.CutOver;

public sealed class ObservationTests
{
    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 0)]
    public void A_replicated_database_under_Pacemaker_prevents_a_take_over_until_it_is_disabled(bool disabled, int obstacles)
    {
        var example = Examples.Read("postgresql-paf");
        var topology = example with { Groups = [.. example.Groups.Select(group => group with { Disabled = disabled })] };
        var around = new KindSurroundings(new MemoryKernel(TimeProvider.System), "db1", 3);
        var host = new HostFindings(topology, around, hasPacemaker: true, default);
        var report = new Observation("db1", host, []).Report(standby: false, ipvsObstacle: null);
        Assert.Equal(topology.Groups, host.Unprobed);
        Assert.Equal(obstacles, report.Obstacles.Count(line => line.Contains("replicated database", StringComparison.Ordinal)));
    }
}
