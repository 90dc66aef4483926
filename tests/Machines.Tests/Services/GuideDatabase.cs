using Xunit.Abstractions;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>The database of docs/guides/drbd.md.</summary>
internal sealed class GuideDatabase : DatabaseCluster
{
    public const int ReplicationPort = 7789;

    public GuideDatabase(ITestOutputHelper output)
        : this(new GuideCluster("drbd", output))
    {
    }

    private GuideDatabase(GuideCluster cluster)
        : base(cluster) => Cluster = cluster;

    public GuideCluster Cluster { get; }

    public void Start()
    {
        Cluster.Start(() =>
        {
            // The snapshot needs the table: otherwise the writer would not notice if it were promoted.
            Cluster.Run("db1", """
                drbdadm primary data
                mount /dev/drbd0 /srv/data
                echo 'create table rows (n int primary key)' |
                  runuser -l postgres -c '/usr/lib/postgresql/15/bin/postgres --single -D /srv/data/pg'
                umount /srv/data
                drbdadm secondary data
                """);
            InstallBeacons();
            foreach (var disk in Copies.Select(Cluster.DiskOf))
                Tool.Run("cp", disk, disk + ".first");
        });
        Cluster.Run("client", $"psql postgresql://postgres:change-me@{Vip} -c 'truncate rows'"); // for a kept lab
        Watch();
    }

    /// <summary>Puts the disk of a node that is off back to the empty database.</summary>
    public void RestoreFirstSnapshot(string node) => Tool.Run("cp", Cluster.DiskOf(node) + ".first", Cluster.DiskOf(node));
}
