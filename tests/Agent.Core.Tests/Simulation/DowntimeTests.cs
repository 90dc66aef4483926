using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Tests.Simulation;

public sealed class DowntimeTests
{
    [Fact]
    public void A_hung_owner_serves_until_just_before_the_takeover()
    {
        for (ulong seed = 1; seed <= 10; seed++)
        {
            var cluster = Lab.Start(Lab.Hosts(3), seed);
            cluster.Run(TimeSpan.FromMilliseconds(47 * (int)seed));
            cluster["host1"].Agent!.Pause();
            while (cluster.Owner() == "host1" && cluster.Elapsed < 2 * Lab.Settled)
                cluster.Run(TimeSpan.FromMilliseconds(1));
            Assert.NotNull(cluster.TimeToMove("host1", TimeSpan.FromMilliseconds(100)));
        }
    }

    /// <summary>The simulator throws when two nodes answer.</summary>
    [Fact]
    public void A_fault_at_any_moment_of_a_large_move_leaves_one_owner()
    {
        var vips = Enumerable.Range(1, 40).Select(i => new IpResource { Name = $"vip{i}", Address = $"192.168.2.{i}" });
        var topology = Lab.Hosts(3) with { Groups = [new Group { Name = Lab.Vip, Resources = [.. vips] }] };
        Action<Cluster>[] faults = [c => c["host1"].Agent!.Pause(), c => c["host2"].Agent!.Pause(), c => c.Cut("host1", "host2")];
        for (var seed = 0; seed < 90; seed++)
        {
            var cluster = Lab.Start(topology, (ulong)seed + 1);
            cluster["host1"].Agent!.Enqueue(new Core.Model.MoveRequested(Lab.Vip, "host2"));
            cluster.Run(TimeSpan.FromMicroseconds(5 * seed * seed));
            faults[seed % faults.Length](cluster);
            cluster.Run(Lab.Settled);
            Assert.NotNull(cluster.Owner());
        }
    }
}
