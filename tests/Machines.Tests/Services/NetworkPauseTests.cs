using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>The guides' clusters come through pauses of their networks without a restart, a move, a fencing or a lost row.</summary>
public sealed class NetworkPauseTests(ITestOutputHelper output)
{
    private const int Lan = 0, Backup = 1;
    private const int RebootSeconds = 30;

    /// <summary>The writer outwaits every pause, so only the cluster can end its connection.</summary>
    private const int CommitSeconds = 120;

    private const string Postmaster = "pgrep --oldest --exact postgres";

    [RootFact]
    public void Replicated_PostgreSQL_runs_on_through_short_pauses_and_switch_reboots()
    {
        var cluster = new GuideCluster("postgresql", output);
        using var database = new DatabaseCluster(cluster) { CommitSeconds = CommitSeconds };
        cluster.Start();
        var primary = cluster.Topology.Nodes.Single(node => cluster.Runs(node.Name, "database")).Name;
        AdmitWriter(cluster, primary);
        database.Watch();

        Suffer("the primary's LAN carrier", () => cluster.LoseCarriers(0.3, $"{primary}-{Lan}"));
        Suffer("all LAN carriers", () => cluster.LoseCarriers(5, cluster.Cables(Lan)));
        Suffer("silence on both networks", () => cluster.Silence(2.5, cluster.Cables(Lan, Backup)));
        Suffer("the LAN switch reboots", () => cluster.LoseCarriers(RebootSeconds, cluster.Cables(Lan)));
        Suffer("both switches reboot", () => cluster.LoseCarriers(RebootSeconds, cluster.Cables(Lan, Backup)));

        void Suffer(string name, Action pause) => AssertWritesResume(cluster, database, name, pause, BothStandbysReplicate);

        bool BothStandbysReplicate() => cluster.Try(primary, $"{GuestCluster.Unit} status | grep -c replicating$") == "2";
    }

    [RootFact]
    public void PostgreSQL_on_DRBD_runs_on_through_switch_reboots()
    {
        using var database = new GuideDatabase(output) { CommitSeconds = CommitSeconds };
        database.Start();
        var cluster = database.Cluster;

        Suffer("the LAN switch reboots", () => cluster.LoseCarriers(RebootSeconds, cluster.Cables(Lan)));
        Suffer("both switches reboot", () => cluster.LoseCarriers(RebootSeconds, cluster.Cables(Lan, Backup)));

        void Suffer(string name, Action pause) => AssertWritesResume(cluster, database, name, pause, () => database.IsInSync());
    }

    [RootFact]
    public void A_virtual_machine_runs_on_through_switch_reboots()
    {
        using var cluster = new GuideCluster("virtual-machine", output);
        using var machine = VirtualMachineTests.Start(cluster);

        Suffer("the LAN switch reboots", () => cluster.LoseCarriers(RebootSeconds, cluster.Cables(Lan)));
        Suffer("both switches reboot", () => cluster.LoseCarriers(RebootSeconds, cluster.Cables(Lan, Backup)));

        void Suffer(string name, Action pause)
        {
            VirtualMachineTests.WaitForMachine(cluster, machine);
            AssertRunsOn(cluster, machine, "pgrep qemu-system", name, pause);
        }
    }

    /// <summary>The writer reads its server's host name, which only a superuser may.</summary>
    private static void AdmitWriter(GuideCluster cluster, string primary)
    {
        foreach (var node in cluster.Topology.Nodes)
        {
            cluster.Run(node.Name, """
                echo 'host postgres postgres 172.16.0.0/24 scram-sha-256' >>/etc/postgresql/15/main/pg_hba.conf
                echo 'select pg_reload_conf()' | su - postgres -c psql
                """);
        }

        cluster.Run(primary, """
            echo "alter user postgres password 'change-me'; drop table if exists rows; create table rows (n int primary key)" |
              su - postgres -c psql
            """);
    }

    private static void AssertWritesResume(
        GuideCluster cluster, DatabaseCluster database, string name, Action pause, Func<bool> replicates)
    {
        cluster.Until(() => database.Writer.Steady is not null && replicates(), "the database does not replicate");
        var failures = database.Failures;

        AssertRunsOn(cluster, database.Writer, Postmaster, name, pause);

        database.AssertNoRowIsLost();
        Assert.Equal(failures, database.Failures);
        cluster.Until(replicates, $"replication does not resume ({name})");
    }

    /// <param name="findProcess">Prints the process ID of the service.</param>
    private static void AssertRunsOn(GuideCluster cluster, Client client, string findProcess, string name, Action pause)
    {
        var before = DescribeNodes(cluster, findProcess);
        client.Restart();

        pause();
        Thread.Sleep(PauseLab.Aftermath);
        cluster.WaitUntilWhole();
        var answers = client.Answers.Count;
        cluster.Until(() => client.Answers.Count > answers, $"the service does not return ({name})");

        cluster.Say($"{name}: down for {client.LongestGap.TotalSeconds:F1} s");
        Assert.Equal(before, DescribeNodes(cluster, findProcess));
        Assert.Single(client.Turns);
    }

    /// <summary>Changes when a node boots, starts its service anew or tries to fence another one.</summary>
    private static string DescribeNodes(GuideCluster cluster, string findProcess)
    {
        var describe = $"""
            echo "$(hostname): boot $(cat /proc/sys/kernel/random/boot_id), process $({findProcess})"
            journalctl --boot --identifier {GuestCluster.Unit} | grep -w {EventKind.NodeFencing} || true
            """;
        return string.Join('\n', cluster.Topology.Nodes.Select(node => cluster.Run(node.Name, describe)));
    }
}
