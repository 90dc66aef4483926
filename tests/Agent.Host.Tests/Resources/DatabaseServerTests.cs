using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Databases;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

public sealed class DatabaseServerTests
{
    /// <summary>Lines from Redis 7.0, after a promotion.</summary>
    private const string RedisInfo = """
        role:master
        connected_slaves:1
        slave0:ip=192.0.2.13,port=6379,state=online,offset=7856,lag=1
        master_replid:c9ddba3e757c2b8b74372684b457e39f0bcca1d5
        master_replid2:c9adcd973d768b1772ed5a27cc45d70da651de6b
        master_repl_offset:8300
        second_repl_offset:7464
        loading:0
        """;

    /// <summary>The resource has no pghost, and the socket is not where Debian has it.</summary>
    [RootFact]
    [Trait("Suite", "extended")]
    public void A_crashed_PostgreSQL_primary_is_recovered_as_a_standby_with_all_of_its_log()
    {
        var folder = Directory.CreateTempSubdirectory().FullName;
        var parameters = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["bindir"] = Directory.GetDirectories("/usr/lib/postgresql").Max(StringComparer.Ordinal) + "/bin",
            ["pgdata"] = folder + "/data",
            ["system_user"] = "nobody",
            ["start_opts"] = $"-k {folder} -c listen_addresses= -c fsync=off -c 'synchronous_standby_names=ANY 2 (db1, db2)'",
        };
        var server = new PostgresServer(new OcfResource { Name = "db", Type = "pgsqlms", Parameters = parameters });
        try
        {
            Tool.Run("chown", "nobody", folder);
            Run("initdb", "--no-sync", "--locale=C");
            Run("pg_ctl", "start", "-l", folder + "/log", "-o", parameters["start_opts"]);
            var primary = server.Reader.Read()!;
            Assert.Equal((true, 2, 0), (primary.IsPrimary, primary.NeededStandbys, primary.ReadyStandbys));
            Assert.False(server.Processes.AreGone);

            Assert.True(server.Processes.End());
            Assert.False(server.ReadControlFile().WasShutDown);
            var (found, failure) = server.Replay.Inspect(TimeSpan.FromMinutes(2));

            Assert.Null(failure);
            Assert.Equal((primary.Database, "1", false), (found!.Database, found.Position.History, found.IsPrimary));
            Assert.InRange(found.Applied, primary.Position.Offset, ulong.MaxValue);
            Assert.True(server.ReadControlFile().WasShutDown);
        }
        finally
        {
            server.Processes.End();
            Directory.Delete(folder, recursive: true);
        }

        void Run(string program, params string[] arguments) => Assert.Null(ProgramRun.Run(
            server.AsUser([server.Program(program), "-D", server.Files.Folder, .. arguments]), TimeSpan.FromMinutes(2)).Failure);
    }

    [Theory]
    [InlineData("", "7\n/data\n1798831000\n5432\n/tmp\n*\n", "/tmp")]
    [InlineData("/given", "7\n/data\n1798831000\n5432\n/tmp\n*\n", "/given")]
    [InlineData("", "7\n/data\n1798831000\n5432\n\n*\n", "/var/run/postgresql")]
    [InlineData("", "", "/var/run/postgresql")]
    public void Without_pghost_the_socket_is_where_the_server_says(string pghost, string lockFile, string expected)
    {
        var folder = Directory.CreateTempSubdirectory().FullName;
        File.WriteAllText(folder + "/postmaster.pid", lockFile);
        var parameters = new Dictionary<string, string>(StringComparer.Ordinal) { ["pgdata"] = folder, ["pghost"] = pghost };

        var address = new PostgresServer(new OcfResource { Name = "db", Type = "pgsqlms", Parameters = parameters }).Address(5432);

        Directory.Delete(folder, recursive: true);
        Assert.Equal(["-h", expected, "-p", "5432"], address);
    }

    [Theory]
    [InlineData("host=a password=secret user=r", "secret", "host=a user=r ")]
    [InlineData(@"password = 'secret \'x' options='password=no'", "secret 'x", "options='password=no' ")]
    [InlineData("host=a passfile=/p", null, "host=a passfile=/p ")]
    [InlineData("postgresql://r:secret%21@a:5432/?application_name=db1", "secret!", "postgresql://r@a:5432/?application_name=db1&")]
    [InlineData("postgres://a:5432?password=secret", "secret", "postgres://a:5432?")]
    public void A_rebuild_keeps_the_password_out_of_its_arguments(string conninfo, string? password, string rest)
    {
        var backup = PostgresLogin.ForBackup(conninfo);
        Assert.Equal(password, backup.Password);
        Assert.StartsWith(rest + "application_name=clusterportal-rebuild", backup.Connection, StringComparison.Ordinal);
    }

    [Fact]
    public void Redis_tells_its_history_and_a_silent_replica_does_not_count()
    {
        var reading = RedisServer.Parse(RedisInfo.ReplaceLineEndings("\r\n"))!;
        Assert.Equal([new LogPosition("c9adcd97", 7463), new("c9ddba3e", 8300)], reading.Forks.Append(reading.Position));
        Assert.Equal(7856UL, Assert.Single(reading.Followers).Applied);
        Assert.Empty(RedisServer.Parse(RedisInfo.Replace("lag=1", "lag=30", StringComparison.Ordinal))!.Followers);
        Assert.All(Enumerable.Range(0, RedisInfo.Length - 1), length => Assert.Null(RedisServer.Parse(RedisInfo[..length])));
    }

    [Fact]
    public void Redis_tells_why_it_refuses_writes()
    {
        const string Refusal = "MISCONF Errors writing to the AOF file: No space left on device";
        Assert.Equal(Refusal, RedisServer.Parse(Refusal + "\n\n" + RedisInfo)!.WriteObstacle?.ToString());
        Assert.Null(RedisServer.Parse("PONG\n" + RedisInfo)!.WriteObstacle);
    }

    [Theory]
    [InlineData(RedisInfo, ServerCondition.Primary)]
    [InlineData("AUTH failed: ERR max number of clients reached", ServerCondition.Refusing)]
    [InlineData("BUSY Redis is busy running a script.", ServerCondition.Silent)]
    [InlineData("Could not connect to Redis at /run/redis/redis.sock: Connection refused", ServerCondition.Failed)]
    public void Redis_has_failed_at_once_only_if_nothing_listens(string said, ServerCondition expected) =>
        Assert.Equal(expected, RedisServer.AnswerOf(new(ExitCode: 0, said, "")).Condition);
}
