using System.Collections.Concurrent;
using Npgsql;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>Judges PostgreSQL: a client writes throughout, and nodes with DRBD say when they have the disk mounted.</summary>
internal class DatabaseCluster(ServiceCluster cluster) : IDisposable
{
    public const string Vip = "192.0.2.100";
    private const string Connection =
        $"Host={Vip};Username=postgres;SSL Mode=Disable;GSS Encryption Mode=Disable;Pooling=false;Timeout=5;Command Timeout=5;"
        + "Password=change-me;Cancellation Timeout=-1;Server Compatibility Mode=NoTypeLoading";

    private readonly ConcurrentQueue<(int Row, DateTimeOffset At)> _acknowledged = [];
    private readonly HashSet<int> _givenUp = [];
    private NpgsqlConnection? _connection;
    private int _row;

    public static IReadOnlyList<string> Copies { get; } = ["db1", "db2"];

    public Client Writer { get; private set; } = null!;

    /// <summary>Hears from each node that has the disk mounted.</summary>
    public Client Mounts { get; private set; } = null!;

    /// <summary>How long the writer waits for a commit before it gives its connection up.</summary>
    public int CommitSeconds { get; init; } = 5;

    public int Acknowledged => _acknowledged.Count;

    /// <summary>How often the writer has lost its connection, or could not make one.</summary>
    public int Failures { get; private set; }

    public int GivenUp => _givenUp.Count;

    public static string PeerOf(string node) => node == "db1" ? "db2" : "db1";

    /// <summary>Before anything can mount the disk.</summary>
    public void InstallBeacons() => Parallel.ForEach(Copies, node => cluster.Run(node, $"""
        cat >/usr/local/bin/beacon <<'END'
        import socket, time
        out = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        while not time.sleep(0.2):
            if " /srv/data " in open("/proc/self/mounts").read():
                out.sendto(b"mounted", ("{cluster.BeaconAddress}", {Client.BeaconPort}))
        END
        printf '[Unit]\nDefaultDependencies=no\nAfter=network-online.target\n[Service]\nExecStart=python3 /usr/local/bin/beacon\n' \
          >/etc/systemd/system/beacon.service
        systemctl add-wants multi-user.target beacon
        systemctl start beacon
        sync
        """));

    /// <summary>The database needs an empty table "rows".</summary>
    public void Watch()
    {
        Mounts = Client.OfBeacons(cluster, (node, _) => node);
        Writer = new Client(cluster.ClientNetwork, Write, pauseMs: 200);
    }

    public bool IsInSync(string seenFrom = "db1") =>
        cluster.Try(seenFrom, "cat /proc/drbd")?.Contains("ds:UpToDate/UpToDate", StringComparison.Ordinal) == true;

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

    public void Dispose()
    {
        Writer?.Dispose();
        Mounts?.Dispose();
        _connection?.Dispose();
        cluster.Dispose();
    }

    private string? Write()
    {
        try
        {
            if (_connection is null)
                (_connection = new NpgsqlConnection(Connection)).Open();
            using var insert = new NpgsqlCommand("insert into rows values ($1) returning pg_read_file('/etc/hostname')", _connection);
            insert.CommandTimeout = CommitSeconds;
            insert.Parameters.AddWithValue(++_row);
            var node = ((string)insert.ExecuteScalar()!).Trim();
            _acknowledged.Enqueue((_row, DateTimeOffset.UtcNow));
            return node;
        }
        catch (Exception e) when (e is NpgsqlException or TimeoutException)
        {
            _connection?.Dispose();
            _connection = null;
            Failures++;
            return null;
        }
    }

    private List<int> Rows()
    {
        using var inside = new NamespaceThread(cluster.ClientNetwork);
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
