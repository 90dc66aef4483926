using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

/// <summary>The released agent reads no page from the disk in a takeover, even if the kernel has evicted all that it may.</summary>
public sealed class ColdTakeoverTests : IDisposable
{
    private const int Cold = 2;

    private static readonly IpResource Vip = new() { Name = "ip", Address = $"{AgentCluster.Vip}" };

    private readonly ColdProgram _copy =
        new(AgentProgram.Released ?? throw new InvalidOperationException("Run this with ./portal test NAME."));

    private readonly AgentCluster _cluster = new(hosts: 3);

    private int Agent => _cluster[Cold].Id;

    [RootFact]
    public void The_takeover_of_a_VIP_has_no_major_fault()
    {
        var before = StartAndEvict(Vip);

        _cluster.Network.Isolate(1);
        _cluster.WaitForOwner(Cold);

        Assert.Equal(0, ColdProgram.MajorFaults(Agent) - before);
        AssertOnlyPackedTablesAreAbsent();
    }

    [RootFact]
    public void A_move_of_an_OCF_resource_and_back_has_no_major_fault_in_the_agent()
    {
        foreach (var host in _cluster.Network.Hosts)
        {
            ExecutableFile.Write(_cluster.PathOf($"ocf{host}/resource.d/heartbeat/Flag"), """
                #!/bin/sh
                case $1 in
                  start) touch "$OCF_ROOT/runs" ;;
                  stop) rm -f "$OCF_ROOT/runs" ;;
                  monitor) [ -e "$OCF_ROOT/runs" ] || exit 7 ;;
                esac
                """);
        }

        var before = StartAndEvict(new OcfResource { Name = "flag", Type = "Flag" }, Vip);

        _cluster.Order(1, "standby");
        _cluster.WaitForOwner(Cold);
        _cluster.Order(1, "online");
        _cluster.WaitForOwner(1);

        Assert.Equal(0, ColdProgram.MajorFaults(Agent) - before);
        AssertOnlyPackedTablesAreAbsent();
    }

    public void Dispose()
    {
        using (_copy)
            _cluster.Dispose();
    }

    /// <returns>The major faults of the cold agent so far.</returns>
    private long StartAndEvict(params Resource[] resources)
    {
        _cluster.Wrapper = host => ["env", $"OCF_ROOT={_cluster.PathOf($"ocf{host}")}", .. host == Cold ? _copy.Wrapper : []];
        _cluster.StartAll(new ClusterTopology
        {
            Name = "lab",
            Timing = new Timing { InitdeadMs = 60_000 },
            Failback = new Failback { Mode = FailbackMode.On },
            Nodes = [.. _cluster.Network.Hosts.Select(AgentCluster.NodeOf)],
            Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast, Interface = "eth1" }],
            Groups = [new Group { Name = "web", Resources = resources }],
        });
        _cluster.WaitForStatus(1, "partition   a b c (");
        _cluster.WaitForOwner(1);
        _copy.Evict(Agent);
        var faults = ColdProgram.MajorFaults(Agent);
        Assert.True(faults > 0, "The start was not cold: the copy of the agent must be on a disk.");
        return faults;
    }

    /// <summary>One takeover can be lucky in the pages that it uses. This covers every other one.</summary>
    private void AssertOnlyPackedTablesAreAbsent()
    {
        var mappings = _copy.MappedBy(Agent);
        Assert.Contains(mappings, mapping => mapping.Path.Contains("/libcrypto.", StringComparison.Ordinal));
        Assert.All(mappings, mapping => Assert.True(mapping.IsLocked));
        var constants = Assert.Single(mappings, mapping => mapping.Resident < mapping.Size);
        Assert.Equal(("clusterportal-agent", "r--p"), (Path.GetFileName(constants.Path), constants.Access));
        var absentShare = (double)(constants.Size - constants.Resident) / new FileInfo(constants.Path).Length;
        Assert.InRange(absentShare, 0.1, 0.3); // the packed type tables are a fifth of the file
    }
}
