using System.Collections.Concurrent;
using Npgsql;
using Xunit.Abstractions;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>examples/drbd-postgresql.yaml on guests, with DRBD on eth1 and a client that writes throughout.</summary>
internal sealed class DatabaseCluster(ITestOutputHelper output, (string, string)? image = null) : IDisposable
{
    public const string Vip = "192.0.2.100";
    private const string Connection =
        $"Host={Vip};Username=postgres;SSL Mode=Disable;GSS Encryption Mode=Disable;Pooling=false;Timeout=5;Command Timeout=5;"
        + "Cancellation Timeout=-1;Server Compatibility Mode=NoTypeLoading";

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
        sync
        """;

    private readonly ConcurrentQueue<(int Row, DateTimeOffset At)> _acknowledged = [];
    private readonly HashSet<int> _givenUp = [];
    private readonly Dictionary<string, byte[]> _snapshots = new(StringComparer.Ordinal);
    private NpgsqlConnection? _connection;
    private int _row;

    public ExampleCluster Cluster { get; } = new(ExampleCluster.Example("drbd-postgresql"), output, image: image);

    public Client Writer { get; private set; } = null!;

    /// <summary>Hears from each node that has the disk mounted.</summary>
    public Client Mounts { get; private set; } = null!;

    public int Acknowledged => _acknowledged.Count;

    public int GivenUp => _givenUp.Count;

    public static string PeerOf(string node) => node == "db1" ? "db2" : "db1";

    /// <param name="predecessor">Starts another cluster manager instead of the agents.</param>
    public void Start(Action? predecessor = null)
    {
        Cluster.Prepare(node => node == "witness" ? "" : Drbd);
        Cluster.Run("db1", Database);
        foreach (var node in (string[])["db1", "db2"])
            _snapshots[node] = File.ReadAllBytes(Cluster.Lab.OwnDisk(Cluster.GuestOf(node)));
        Mounts = Client.OfBeacons(Cluster.Lab, (guest, _) => Cluster.NodeOf(guest));
        (predecessor ?? Cluster.Start)();
        Writer = new Client(Cluster.Lab, Write, pauseMs: 200);
    }

    public bool IsInSync(string seenFrom = "db1") =>
        Cluster.Try(seenFrom, "cat /proc/drbd")?.Contains("ds:UpToDate/UpToDate", StringComparison.Ordinal) == true;

    /// <returns>How many rows were acknowledged so far.</returns>
    public int AssertNoRowIsLost()
    {
        var acknowledged = _acknowledged.Select(write => write.Row).ToList();
        Assert.Empty(acknowledged.Except(_givenUp).Except(Rows()));
        return acknowledged.Count;
    }

    /// <summary>After drbd-accept-copy: the rows that are missing now, and were acknowledged after this time, need not come back.</summary>
    /// <returns>When each was acknowledged.</returns>
    public List<DateTimeOffset> GiveUpRowsAfter(DateTimeOffset time)
    {
        var later = _acknowledged.Where(write => write.At > time).ToList();
        var rows = Rows().ToHashSet();
        return [.. later.Where(write => !rows.Contains(write.Row) && _givenUp.Add(write.Row)).Select(write => write.At)];
    }

    /// <summary>Puts the disk of a node that is off back to the empty database.</summary>
    public void RestoreFirstSnapshot(string node) => File.WriteAllBytes(Cluster.Lab.OwnDisk(Cluster.GuestOf(node)), _snapshots[node]);

    public void Dispose()
    {
        Writer?.Dispose();
        Mounts?.Dispose();
        _connection?.Dispose();
        Cluster.Dispose();
    }

    private string? Write()
    {
        try
        {
            if (_connection is null)
                (_connection = new NpgsqlConnection(Connection)).Open();
            using var insert = new NpgsqlCommand("insert into rows values ($1) returning pg_read_file('/etc/hostname')", _connection);
            insert.Parameters.AddWithValue(++_row);
            var node = ((string)insert.ExecuteScalar()!).Trim();
            _acknowledged.Enqueue((_row, DateTimeOffset.UtcNow));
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
        using var inside = new NamespaceThread(Cluster.Lab.Name);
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
