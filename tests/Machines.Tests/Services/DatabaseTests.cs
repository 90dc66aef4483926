using System.Collections.Concurrent;
using ClusterPortal.Agent.Linux.Tests.Namespaces;
using Npgsql;
using Xunit.Abstractions;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>examples/drbd-postgresql.yaml, with a client that writes throughout.</summary>
public sealed class DatabaseTests(ITestOutputHelper output) : IDisposable
{
    private const string Vip = "192.0.2.100";
    private const string Connection =
        $"Host={Vip};Username=postgres;SSL Mode=Disable;GSS Encryption Mode=Disable;Pooling=false;Timeout=5;Command Timeout=5;"
        + "Cancellation Timeout=-1;Server Compatibility Mode=NoTypeLoading";

    private const string Drbd = """
        cat >/etc/drbd.d/data.res <<'END'
        resource data {
          protocol C;
          disk { fencing resource-and-stonith; }
          handlers { fence-peer "/usr/sbin/clusterportal-agent drbd-fence-peer disks"; }
          device /dev/drbd0;
          disk /dev/ubdb;
          meta-disk internal;
          on db1 { address 192.0.2.11:7789; }
          on db2 { address 192.0.2.12:7789; }
        }
        END
        cat >/usr/local/bin/beacon <<'END'
        import socket, time
        out = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        while not time.sleep(0.2):
            if " /srv/data " in open("/proc/self/mounts").read():
                out.sendto(b"mounted", ("10.77.2.254", 9999))
        END
        printf '[Unit]\nDefaultDependencies=no\nAfter=network-online.target\n[Service]\nExecStart=python3 /usr/local/bin/beacon\n' \
          >/etc/systemd/system/beacon.service
        systemctl add-wants multi-user.target beacon
        systemctl start beacon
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
        """;

    private readonly ExampleCluster _cluster = new(ExampleCluster.Example("drbd-postgresql"), output);
    private readonly ConcurrentQueue<int> _acknowledged = [];
    private NpgsqlConnection? _connection;
    private int _row;

    [RootFact]
    public void No_fault_loses_a_row_or_mounts_the_disk_twice()
    {
        _cluster.Prepare(node => node == "witness" ? "" : Drbd);
        _cluster.Run("db1", Database);
        using var mounts = Client.OfBeacons(_cluster.Lab, (guest, _) => _cluster.NodeOf(guest));
        _cluster.Start();
        using var writer = new Client(_cluster.Lab, Write, pauseMs: 200);
        foreach (var fault in Enum.GetValues<Fault>())
        {
            _cluster.Lab.Until(() => writer.Steady is not null && IsInSync(), "DRBD is not in sync");
            var (from, to) = writer.Steady == "db1" ? ("db1", "db2") : ("db2", "db1");
            writer.Restart();
            mounts.Restart();
            _cluster.Cause(fault, from);
            _cluster.Lab.Until(() => writer.Steady == to, $"{to} has not taken over ({fault})");
            _cluster.AssertOneOwner(Vip);
            _cluster.Say($"{fault}: down for {writer.LongestGap.TotalSeconds:F1} s");

            _cluster.Repair(fault, from);
            _cluster.WaitUntilWhole();
            Assert.Equal([from, to], mounts.Turns);
            var acknowledged = _acknowledged.ToList();
            Assert.Empty(acknowledged.Except(Rows()));
            _cluster.Say($"all {acknowledged.Count} acknowledged rows are there");
        }

        // DRBD has seen no split-brain. And a primary that loses its secondary goes on alone.
        _cluster.Lab.Until(IsInSync, "DRBD is not in sync");
        var (primary, secondary) = writer.Answers[^1] == "db1" ? ("db1", "db2") : ("db2", "db1");
        _cluster.Cause(Fault.PowerCut, secondary);
        writer.Restart();
        _cluster.Lab.Until(() => writer.Steady == primary, $"{primary} does not write without its secondary");
        _cluster.Say($"loss of the secondary: down for {writer.LongestGap.TotalSeconds:F1} s");
    }

    public void Dispose()
    {
        _connection?.Dispose();
        _cluster.Dispose();
    }

    private bool IsInSync() => _cluster.Try("db1", "drbdadm dstate data") == "UpToDate/UpToDate";

    private string? Write()
    {
        try
        {
            if (_connection is null)
                (_connection = new NpgsqlConnection(Connection)).Open();
            using var insert = new NpgsqlCommand("insert into rows values ($1) returning pg_read_file('/etc/hostname')", _connection);
            insert.Parameters.AddWithValue(++_row);
            var node = ((string)insert.ExecuteScalar()!).Trim();
            _acknowledged.Enqueue(_row);
            return node;
        }
        catch (Exception e) when (e is NpgsqlException or TimeoutException)
        {
            _connection?.Dispose();
            _connection = null;
            return null;
        }
    }

    private List<int> Rows()
    {
        using var inside = new NamespaceThread(_cluster.Lab.Name);
        return inside.Run(() =>
        {
            using var connection = new NpgsqlConnection(Connection + ";Timeout=120;Command Timeout=120");
            connection.Open();
            using var select = new NpgsqlCommand("select n from rows", connection);
            using var reader = select.ExecuteReader();
            return reader.Cast<System.Data.IDataRecord>().Select(row => row.GetInt32(0)).ToList();
        });
    }
}
