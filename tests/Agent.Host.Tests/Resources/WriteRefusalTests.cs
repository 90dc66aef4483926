using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Databases;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Real servers that refuse all writes. A refusal is only reported, while an obstacle would cause a failover.</summary>
public sealed class WriteRefusalTests
{
    private const string Micromamba = "/usr/local/bin/micromamba";
    private const string Sleepers = "select count(*) from pg_stat_activity where wait_event = 'PgSleep'";

    [FoundFact(Micromamba)]
    [Trait("Suite", "soak")]
    public async Task Redis_says_why_it_refuses_and_is_never_written_to()
    {
        var folder = Directory.CreateTempSubdirectory().FullName;
        var socket = folder + "/redis.sock";
        var bin = folder + "/redis/bin";
        await Child.RunAsync(0, Micromamba, "create", "-yq", "-p", folder + "/redis", "--override-channels", "-c", "conda-forge",
            "redis-server");
        using var process = new Child(bin + "/redis-server", "--port", "0", "--unixsocket", socket, "--dir", folder, "--save", "");
        var parameters = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["rundir"] = folder,
            ["config"] = "/dev/null",
            ["client_bin"] = bin + "/redis-cli",
        };
        var server = new RedisServer(new OcfResource { Name = "db", Type = "redis", Parameters = parameters });
        await Wait.UntilAsync(() => Task.FromResult(server.Read() is not null), "Redis answers");

        Assert.Null(server.Read()!.WriteRefusal);
        Assert.Contains("rdb_changes_since_last_save:0", Send("info persistence"), StringComparison.Ordinal);
        Refuses("OOM command not allowed", after: "config set maxmemory 1", until: "config set maxmemory 0");
        Refuses("NOREPLICAS", after: "config set min-replicas-to-write 1", until: "config set min-replicas-to-write 0");
        Refuses("READONLY", after: $"replicaof {Loopback.Next()} 1", until: "replicaof no one");
        Assert.Equal("0", Send("dbsize"));

        Send("client pause 3000 write");
        Assert.Equal(ServerCondition.Primary, server.Ask(PostgresSite.Patience).Condition);
        Assert.True(server.Read() is { IsPrimary: true, WriteRefusal: null });

        Directory.CreateDirectory(folder + "/dump.rdb");
        Send("config set save \"3600 1\"\nbgsave");
        PostgresSite.Until(() => server.Read()?.WriteRefusal?.StartsWith("MISCONF", StringComparison.Ordinal) == true);
        Send("shutdown nosave");
        Directory.Delete(folder, recursive: true);

        string Send(string commands) => Tool.Feed(commands + "\n", bin + "/redis-cli", "-s", socket).Trim();

        void Refuses(string words, string after, string until)
        {
            Send(after);
            PostgresSite.Until(() => server.Read()?.WriteRefusal?.StartsWith(words, StringComparison.Ordinal) == true);
            Assert.Null(server.Read()!.WriteObstacle);
            Send(until);
            Assert.Null(server.Read()!.WriteRefusal);
        }
    }

    [RootFact]
    [Trait("Suite", "extended")]
    public void PostgreSQL_refuses_only_if_the_whole_server_is_read_only()
    {
        using var site = new PostgresSite();
        var server = site.First;
        site.StartFirst("autovacuum = off");
        site.Query(server, "create role shop; alter role nobody set default_transaction_read_only = on");
        var nextId = NextTransaction();
        Assert.Null(server.Reader.Read()!.WriteRefusal);

        PostgresSite.Set(server, "default_transaction_read_only = on");
        PostgresSite.PgCtl(server, "restart");
        Assert.Equal(nextId, NextTransaction());
        site.Query(server, "begin read write; alter role nobody reset all; commit");
        var reading = server.Reader.Read()!;
        Assert.Equal("cannot execute CREATE TABLE in a read-only transaction", reading.WriteRefusal);
        Assert.Null(reading.WriteObstacle);

        site.Query(server, "begin read write; alter role shop set default_transaction_read_only = off; commit");
        Assert.Null(server.Reader.Read()!.WriteRefusal);

        string NextTransaction() => site.Query(server, "select txid_snapshot_xmax(txid_current_snapshot())");
    }

    [RootFact]
    [Trait("Suite", "extended")]
    public void PostgreSQL_turns_clients_away_when_only_its_reserved_connections_are_left()
    {
        using var site = new PostgresSite();
        var server = site.First;
        site.StartFirst("max_connections = 5", "superuser_reserved_connections = 3");
        site.Query(server, "create role shop login");
        using var first = Session();
        PostgresSite.Until(() => site.Query(server, Sleepers) == "1");
        PostgresSite.Until(() => server.Reader.Read() is { TurnsClientsAway: false });
        PostgresSite.Until(() => Connect().Ok);

        using var second = Session();
        PostgresSite.Until(() => site.Query(server, Sleepers) == "2");
        PostgresSite.Until(() => server.Reader.Read() is { TurnsClientsAway: true });
        Assert.Contains("remaining connection slots", Connect().Errors, StringComparison.Ordinal);

        ProgramEnd Connect() => server.RunQuery(server.Port, "select", PostgresSite.Patience, login: "user=shop");

        // The backend of a query that has just ended may still count.
        Child Session() => new(["sh", "-c", "until \"$@\"; do :; done", "sh", server.Program("psql"), .. server.Address(server.Port),
            "-c", "select pg_sleep(120)", "dbname=postgres user=shop"]);
    }

    [RootFact]
    [Trait("Suite", "extended")]
    public void PostgreSQL_tells_of_its_protection_against_wraparound()
    {
        using var site = new PostgresSite();
        var server = site.First;
        site.StartFirst();
        site.Query(server, "create database stuck");
        var stuck = site.Query(server, "select oid from pg_database where datname = 'stuck'");
        PostgresSite.PgCtl(server, "stop");
        File.Delete($"{server.Settings}/base/{stuck}/PG_VERSION"); // or else autovacuum would end the protection at once
        var reset = server.AsUser(server.Program("pg_resetwal"), "-x", "2146959360", server.Settings);
        Assert.Null(ProgramRun.Run(reset, PostgresSite.Patience).Failure);
        PostgresSite.PgCtl(server, "start");

        var reading = server.Reader.Read()!;
        Assert.Contains("to avoid wraparound data loss", reading.WriteRefusal, StringComparison.Ordinal);
        Assert.Null(reading.WriteObstacle);
    }
}
