using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>PostgreSQL on DRBD goes from Pacemaker to the agents and back, by an import of the live CIB, while a client writes.</summary>
public sealed class DatabaseTakeOverTests : IDisposable
{
    private const string Server = "head -n 1 /srv/data/pg/postmaster.pid";

    private const string Drbd = """
        cat >/etc/drbd.d/data.res <<'END'
        resource data {
          protocol C;
          disk { fencing resource-and-stonith; c-plan-ahead 0; c-min-rate 0; resync-rate 100M; al-extents 7; }
          handlers { fence-peer "/usr/sbin/clusterportal-agent drbd-fence-peer disks"; }
          device /dev/drbd0;
          disk /dev/ubdb;
          meta-disk internal;
          on db1 { address 10.77.1.1:7789; }
          on db2 { address 10.77.1.2:7789; }
        }
        END
        drbdadm create-md data
        drbdadm up data
        """;

    private const string Database = """
        drbdadm wait-connect data
        drbdadm new-current-uuid --clear-bitmap data/0
        drbdadm primary data
        mkfs.ext4 -q /dev/drbd0
        mount /dev/drbd0 /mnt
        install -d -o postgres -m 700 /mnt/pg
        cd /
        runuser -u postgres -- /usr/lib/postgresql/15/bin/initdb --no-sync --wal-segsize=1 --auth=trust /mnt/pg
        printf "listen_addresses='*'\nshared_buffers=8MB\nmin_wal_size=2MB\nmax_wal_size=8MB\n" >>/mnt/pg/postgresql.conf
        echo 'host all all 192.0.2.0/24 trust' >>/mnt/pg/pg_hba.conf
        echo 'create table rows (n int primary key)' | runuser -u postgres -- /usr/lib/postgresql/15/bin/postgres --single -D /mnt/pg
        umount /mnt
        drbdadm secondary data
        sync
        """;

    private readonly DatabaseCluster _database;

    public DatabaseTakeOverTests(ITestOutputHelper output)
    {
        Cluster = new(ExampleCluster.Example("drbd-postgresql"), output, packages: Predecessors.Packages, kernels: 2);
        _database = new(Cluster);
    }

    private ExampleCluster Cluster { get; }

    private static string Cib => $"""
        <configuration><resources>
          {Primitive("power", "class='stonith' type='fence_machines'", "pcmk_host_map=db1:1;db2:2")}
          <clone id='disks'>{Pairs("meta_attributes", "clone", "promotable=true", "notify=true", "clone-max=2")}
            {Primitive("disk", "class='ocf' provider='linbit' type='drbd'", "drbd_resource=data")}</clone>
          <group id='database'>
            {Ocf("Filesystem", "device=/dev/drbd0", "directory=/srv/data", "fstype=ext4")}
            {Ocf("pgsql", "pgctl=/usr/lib/postgresql/15/bin/pg_ctl", "pgdata=/srv/data/pg", "socketdir=/var/run/postgresql")}
            {Ocf("IPaddr2", "ip=" + DatabaseCluster.Vip, "cidr_netmask=24")}</group>
        </resources><constraints>
          <rsc_colocation id='with' rsc='database' with-rsc='disks' with-rsc-role='Promoted' score='INFINITY'/>
          <rsc_order id='after' first='disks' first-action='promote' then='database' then-action='start'/>
        </constraints>
        <rsc_defaults>{Pairs("meta_attributes", "resources", "resource-stickiness=100")}</rsc_defaults>
        <op_defaults>{Pairs("meta_attributes", "operations", "timeout=300s")}</op_defaults></configuration>
        """;

    [RootFact]
    public async Task A_running_DRBD_cluster_is_taken_over_fails_over_and_is_handed_back()
    {
        StartPacemaker();
        _database.Watch();
        Cluster.Lab.Until(() => _database.Writer.Steady is not null && _database.IsInSync(), "Pacemaker does not serve");
        var first = _database.Writer.Answers[^1];
        var findings = new List<string>();
        var (second, server) = (DatabaseCluster.PeerOf(first), Cluster.Run(first, Server));
        Cluster.Observe(Import());
        var nodes = new CutOverNodes((node, step) => Cluster.Lab.CutOverAsync(Cluster.GuestOf(node), step), TimeProvider.System, default)
        {
            Progress = (phase, state) => Cluster.Say($"{phase}: {state}"),
            Found = found =>
            {
                findings.Add(string.Join('\n', found));
                Cluster.Say(findings[^1]);
            },
        };
        await new TakeOver(Cluster.Topology, revision: 1, nodes).CheckAsync();
        var handler = findings.SelectMany(text => text.Split('"')).First(part => part.Contains("drbd-fence-peer", StringComparison.Ordinal));
        Parallel.ForEach(DatabaseCluster.Copies, node => Cluster.Run(node, SetHandler(handler)));
        CutReplication(first, () => Cluster.Try(first, "cibadmin --query | grep drbd-fence-by-handler") is not null);

        await KeepsServingAsync(first, server, new TakeOver(Cluster.Topology, revision: 1, nodes).RunAsync);
        Cluster.WaitUntilWhole();
        CutReplication(first, () => Cluster.Warns(first, NodeWarning.ReplicaDegraded));
        Cluster.Cause(Fault.PowerCut, first);
        Cluster.Lab.Until(() => _database.Writer.Steady == second, $"{second} has not taken over");
        Cluster.Repair(Fault.PowerCut, first);
        Cluster.WaitUntilWhole();
        Cluster.Lab.Until(() => _database.IsInSync(), "DRBD is not in sync");

        await KeepsServingAsync(second, Cluster.Run(second, Server), new HandBack(Cluster.Topology, nodes).RunAsync);
        Assert.Contains(second, Cluster.Run(first, "crm_resource --locate --resource pgsql"), StringComparison.Ordinal);
        Assert.Equal([first, second], _database.Mounts.Turns);
    }

    public void Dispose() => _database.Dispose();

    private static string Ocf(string type, params string[] parameters) =>
        Primitive(type.ToLowerInvariant(), $"class='ocf' provider='heartbeat' type='{type}'", parameters);

    private static string Primitive(string id, string agent, params string[] parameters) =>
        $"<primitive id='{id}' {agent}>{Pairs("instance_attributes", id + "-parameters", parameters)}"
        + $"<operations><op id='{id}-monitor' name='monitor' interval='120s'/></operations></primitive>";

    private static string Pairs(string element, string id, params string[] pairs) => $"<{element} id='{id}'>"
        + string.Concat(pairs.Select(pair => pair.Split('=')).Select(p => $"<nvpair id='{id}-{p[0]}' name='{p[0]}' value='{p[1]}'/>"))
        + $"</{element}>";

    private static string SetHandler(string handler) => $$"""
        sed -i '/handlers/c handlers { fence-peer "{{handler}}"; after-resync-target /usr/lib/drbd/crm-unfence-peer.sh; }' \
          /etc/drbd.d/data.res
        sync
        """;

    private void StartPacemaker()
    {
        Cluster.Prepare(node => node == "witness" ? "" : Drbd);
        Cluster.Run("db1", Database);
        _database.InstallBeacons();
        Parallel.ForEach(DatabaseCluster.Copies, node =>
            Cluster.Run(node, $"{SetHandler("/usr/lib/drbd/crm-fence-peer.sh")}\n{Predecessors.PacemakerOn("db", "192.0.2.1")}"));
        Cluster.Lab.Until(() => Cluster.Try("db1", "crm_mon -1 | grep 'Online: . db1 db2'") is not null, "Pacemaker has not started");
        Cluster.Run("db1", $"cibadmin --modify --allow-create --xml-pipe <<'END'\n{Cib}\nEND\ncrm_resource --wait");
    }

    private ClusterTopology Import()
    {
        var report = Importer.Read(new()
        {
            Name = "lab",
            Files = [Collect("cib.xml", "cibadmin --query"), Collect("corosync.conf", "cat /etc/corosync/corosync.conf")],
            Voters = [new("witness", "192.0.2.13")],
        });
        Assert.False(report.Topology is null || TopologyRules.Forbid(report.Problems), string.Join('\n', report.Problems));
        return report.Topology;

        ImportFile Collect(string name, string command) => new(name, Encoding.UTF8.GetBytes(Cluster.Run("db1", command)));
    }

    /// <summary>The primary stays frozen unless the fence-peer handler works with the cluster manager that is in charge.</summary>
    private void CutReplication(string primary, Func<bool> isRecorded)
    {
        Cluster.Plug(primary, "eth1", plugged: false);
        Cluster.Lab.Until(isRecorded, "the stale copy is not recorded");
        WaitForWrites(primary);
        Cluster.Plug(primary, "eth1", plugged: true);
        Cluster.Lab.Until(() => _database.IsInSync() && !isRecorded(), "the copy stays stale");
    }

    private async Task KeepsServingAsync(string primary, string server, Func<Task> change)
    {
        _database.Writer.Restart();
        await change();
        Cluster.Say($"longest pause between two writes: {_database.Writer.LongestGap.TotalSeconds:F1} s");
        WaitForWrites(primary);
        Assert.Equal(server, Cluster.Run(primary, Server));
        Cluster.Say($"all {_database.AssertNoRowIsLost()} acknowledged rows are there");
    }

    private void WaitForWrites(string primary)
    {
        _database.Writer.Restart();
        Cluster.Lab.Until(() => _database.Writer.Steady == primary, $"{primary} does not write");
    }
}
