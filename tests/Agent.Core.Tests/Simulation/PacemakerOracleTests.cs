using ClusterPortal.Agent.Simulation;
using ClusterPortal.Agent.Simulation.Oracle;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;

namespace ClusterPortal.Agent.Core.Tests.Simulation;

/// <summary>A sample of what <c>./portal soak pacemaker</c> compares.</summary>
public sealed class PacemakerOracleTests
{
    [Fact]
    public void A_promotion_runs_between_two_members_of_an_imported_group()
    {
        var crm = """
            node n1
            node n2
            primitive disk ocf:pacemaker:Stateful
            ms disks disk
            primitive vip IPaddr2 ip=192.0.2.100 cidr_netmask=24
            primitive data Dummy
            group shop vip data
            colocation c inf: shop disks:Master
            order a inf: vip disks:promote
            order b inf: disks:promote data:start
            """u8.ToArray();
        var topology = Importer.Read(new ImportRequest { Name = "c", AcceptSplitRisk = true, Files = [new("crm.txt", crm)] }).Topology!;
        var events = new List<(string Kind, string Group)>();
        var cluster = new Cluster(topology, 1, paths: topology.Paths.Count)
        {
            Listener = (_, said) => events.Add((said.Kind, said.Data.GetValueOrDefault("group", ""))),
        };
        cluster.PowerOnAll();
        cluster.Run(TimeSpan.FromMinutes(1));
        Assert.Equal(["shop", "disk-primary", "data"],
            events.Where(e => e is (EventKind.GroupStarted, not "disk")).Select(e => e.Group));
    }

    [Fact]
    [Trait("Suite", "extended")]
    public void Imported_clusters_behave_as_under_Pacemaker_or_the_report_warns()
    {
        Assert.True(OracleRun.IsAvailable, "crm_simulate is missing: install pacemaker-cli-utils, as ./portal test all does.");
        var runs = Enumerable.Range(1, 24).Select(seed => OracleRun.Of((ulong)seed)).ToList();
        Assert.All(runs, run =>
            Assert.True(run.Unexplained.Count == 0, $"Seed {run.Seed}:\n{run.Crm}{string.Join('\n', run.Unexplained)}"));
        // A report that warned about everything would pass as well.
        Assert.InRange(runs.Count(run => !run.Warned), 6, runs.Count);
    }
}
