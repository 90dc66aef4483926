using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Databases;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Two real servers with their settings in the data directory. PG_BIN selects another version than the system's.</summary>
internal sealed class PostgresSite : IDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public PostgresSite()
    {
        Tool.Run("chown", "nobody", _folder);
        First = Declare("first", "5001");
        Second = Declare("second", "5002");
    }

    public PostgresServer First { get; }

    public PostgresServer Second { get; }

    public static void Until(Func<bool> condition) => Assert.True(Polling.Until(condition, Patience, TimeSpan.FromMilliseconds(100)));

    public static void Set(PostgresServer server, params string[] lines) =>
        File.AppendAllLines(server.Settings + "/postgresql.conf", lines);

    public static void PgCtl(PostgresServer server, params string[] arguments) =>
        Run(server, "pg_ctl", ["-D", server.Settings, "-l", server.Settings + ".log", .. arguments]);

    public void StartFirst(params string[] settings)
    {
        Run(First, "initdb", "-D", First.Settings, "--no-sync", "--locale=C", "--wal-segsize=1");
        Set(First, "listen_addresses = ''", $"unix_socket_directories = '{_folder}'", "fsync = off", "logging_collector = on");
        Set(First, ["wal_keep_size = 64MB", "wal_retrieve_retry_interval = 100ms", .. settings]);
        Set(First, "port = 5001", $"primary_conninfo = 'host={_folder} port=5002'");
        PgCtl(First, "start");
    }

    public void StartSecond()
    {
        Run(Second, "pg_basebackup", "-h", _folder, "-p", "5001", "-D", Second.Settings, "-R", "-c", "fast", "--no-sync");
        Set(Second, "port = 5002");
        PgCtl(Second, "start");
        Until(() => Second.Reader.Read() is { IsStreaming: true });
    }

    public string Query(PostgresServer server, string query) =>
        Run(server, "psql", "-XAtq", "-h", _folder, "-p", server == First ? "5001" : "5002", "-c", query, "postgres");

    public void Dispose()
    {
        First.Processes.End();
        Second.Processes.End();
        Directory.Delete(_folder, recursive: true);
    }

    private static string Run(PostgresServer server, string program, params string[] arguments)
    {
        var end = ProgramRun.Run(server.AsUser([server.Program(program), .. arguments]), Patience);
        Assert.True(end.Ok, end.Said);
        return end.Output.Trim();
    }

    private PostgresServer Declare(string name, string port) => new(new OcfResource
    {
        Name = "db",
        Type = "pgsqlms",
        Parameters = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["bindir"] = Environment.GetEnvironmentVariable("PG_BIN")
                ?? Directory.GetDirectories("/usr/lib/postgresql").Max(StringComparer.Ordinal) + "/bin",
            ["pgdata"] = Path.Combine(_folder, name),
            ["pghost"] = _folder,
            ["pgport"] = port,
            ["system_user"] = "nobody",
        },
    });
}
