using System.Net;
using System.Net.Http.Json;
using ClusterPortal.Server.Cli;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using Npgsql;

namespace ClusterPortal.Server.Tests.Data;

/// <summary>A real PostgreSQL as production has it: with a standby, behind PgBouncer, with a full disk.</summary>
[Trait("Suite", "extended")]
public sealed class DatabaseFaultTests(PortalFixture portal) : IClassFixture<PortalFixture>, IAsyncLifetime
{
    private const string PgBouncer = "/usr/sbin/pgbouncer";

    private readonly string _folder = Directory.CreateTempSubdirectory("cpd").FullName;
    private readonly string _cluster = Samples.Name();

    private static string[] AsPostgres =>
        Environment.IsPrivilegedProcess ? ["setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups", "env", "-C", "/"] : [];

    private NpgsqlConnectionStringBuilder Primary => new(portal.ConnectionString);

    public async Task InitializeAsync()
    {
        if (Environment.IsPrivilegedProcess)
            await Child.RunAsync(0, "chown", "postgres:", _folder);
        await portal.CreateAsync(Samples.Topology(_cluster));
    }

    public Task DisposeAsync()
    {
        Directory.Delete(_folder, recursive: true);
        return Task.CompletedTask;
    }

    [Fact]
    public async Task A_portal_writes_back_what_a_promoted_standby_lacks()
    {
        var (data, port) = (Path.Combine(_folder, "data"), Ports.Reserve());
        await PostgresAsync("pg_basebackup", "-h", Primary.Host!, "-U", "portal", "-D", data, "--checkpoint=fast", "--no-sync");
        await File.WriteAllTextAsync(Path.Combine(data, "standby.signal"), ""); // without primary_conninfo it lags for ever
        await PostgresAsync("pg_ctl", "-D", data, "-l", data + ".log", "-o", $"-p {port} -h 127.0.0.1 -k {_folder} -F",
            "-t", "200", "start");
        var both =
            new NpgsqlConnectionStringBuilder(portal.ConnectionString) { Host = $"127.0.0.1:{port},{Primary.Host}" }.ConnectionString;
        var second = await PortalFixture.OverAsync(portal, both);
        try
        {
            await second.DescribeAsync(_cluster, "second");
            var third = await second.DescribeAsync(_cluster, "third");

            await portal.StopDatabaseAsync();
            await second.UntilAsync(_cluster, s => s.PortalTrouble is Database.AwayCode);
            await AssertProblemAsync(second, "database-away");
            await PostgresAsync("pg_ctl", "-D", data, "-t", "200", "promote");
            await second.UntilAsync(_cluster, s => s.PortalTrouble is null);

            Assert.Equal(third.Hash, (await second.DescribeAsync(_cluster, "fourth")).PreviousHash);
            using var admin = second.Admin();
            Assert.Contains((await admin.GetFromJsonAsync<List<AuditEntry>>("/api/v1/audit"))!,
                e => e.Detail.StartsWith("revision 3 recovered from the portal's memory; the database ended at 1",
                    StringComparison.Ordinal));
            Assert.Equal(0, await BackupAsync(both));
            Assert.NotEqual(0, await BackupAsync($"{both};Host=127.0.0.1:{port};SSL Mode=VerifyFull")); // this server has no TLS
        }
        finally
        {
            await ((IAsyncLifetime)second).DisposeAsync();
            await PostgresAsync("pg_ctl", "-D", data, "-m", "immediate", "stop");
            await portal.StopDatabaseAsync();
            await portal.StartDatabaseAsync();
            await portal.UntilAsync(_cluster, s => s.PortalTrouble is null);
        }
    }

    [FoundFact(PgBouncer)]
    public async Task Behind_a_transaction_pooler_a_portal_is_ready_only_with_a_direct_connection()
    {
        await File.WriteAllTextAsync(Path.Combine(_folder, "ini"), $"""
            [databases]
            postgres = host={Primary.Host} user=portal password={Primary.Password}
            [pgbouncer]
            unix_socket_dir = {_folder}
            listen_port = 5432
            auth_type = any
            pool_mode = transaction
            """);
        using var bouncer = new Child([.. AsPostgres, PgBouncer, Path.Combine(_folder, "ini")]);
        await bouncer.SaysAsync("process up");
        var pooled = $"Host={_folder};Username=portal;Database=postgres";
        var deaf = await PortalFixture.OverAsync(portal, pooled);
        portal.Settings["ConnectionStrings:Direct"] = portal.ConnectionString;
        var direct = await PortalFixture.OverAsync(portal, pooled);
        try
        {
            await direct.DescribeAsync(_cluster, "through the pooler");
            await portal.UntilAsync(_cluster, s => s.Cluster.Revision == 2);
            await portal.DescribeAsync(_cluster, "beside it");

            await direct.UntilAsync(_cluster, s => s is { Cluster.Revision: 3, PortalTrouble: null });
            await deaf.UntilAsync(_cluster, s => s is { Cluster.Revision: 3, PortalTrouble: "no-notifications" });
            using var anyone = deaf.Anonymous();
            Assert.Equal(HttpStatusCode.ServiceUnavailable, (await anyone.GetAsync("/readyz")).StatusCode);
            Assert.Equal("ready\n", await anyone.GetStringAsync(new Uri(direct.Address, "/readyz")));
        }
        finally
        {
            portal.Settings.Clear();
            await ((IAsyncLifetime)deaf).DisposeAsync();
            await ((IAsyncLifetime)direct).DisposeAsync();
        }
    }

    [Fact]
    public async Task A_commit_whose_answer_is_lost_is_not_reported_as_unchanged()
    {
        // The commit is written and then waits for a synchronous standby that does not exist.
        await portal.SqlAsync("""
            CREATE FUNCTION wait() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN SET LOCAL synchronous_commit = on; RETURN NEW; END $$;
            CREATE TRIGGER wait BEFORE INSERT ON revisions FOR EACH ROW EXECUTE FUNCTION wait()
            """);
        await SynchronousAsync("nobody");
        var saving = AssertProblemAsync(portal, "commit-unknown");
        await Wait.UntilAsync(async () => saving.IsCompleted
            || await ScalarAsync("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'") is true,
            "the commit waits");
        await SynchronousAsync("");
        await portal.SqlAsync("DROP FUNCTION wait CASCADE");

        await saving;
        Assert.Equal(2L, await ScalarAsync($"SELECT head FROM clusters WHERE name = '{_cluster}'"));
        await portal.UntilAsync(_cluster, s => s.Cluster.Revision == 2);
    }

    [RootFact]
    public async Task A_full_disk_is_named_and_loses_nothing()
    {
        await using var agent = await TestAgent.ConnectAsync(portal, _cluster, "lb1");
        await Child.RunAsync(0, "mount", "-t", "tmpfs", "-o", "size=1m,mode=700,uid=postgres", "tmpfs", _folder);
        try
        {
            await portal.SqlAsync($"CREATE TABLESPACE small LOCATION '{_folder}'");
            await portal.SqlAsync("""
                TRUNCATE events; ALTER TABLE events SET TABLESPACE small;
                CREATE TABLE ballast (LIKE revisions) TABLESPACE small;
                CREATE FUNCTION grow() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO ballast VALUES (NEW.*); RETURN NEW; END $$;
                CREATE TRIGGER grow BEFORE INSERT ON revisions FOR EACH ROW EXECUTE FUNCTION grow()
                """); // empty tables have no free page, so the first row needs the disk
            await Child.RunAsync(1, "dd", "if=/dev/zero", $"of={_folder}/filler");
            var large = TestAgent.Event(1, EventKind.PathDown, 0, [.. Enumerable.Range(0, 30).Select(i => ($"k{i}", Noise()))]);

            await AssertProblemAsync(portal, "database-full");
            Assert.Equal(0, await agent.EventsAsync(large));
            await portal.UntilAsync(_cluster, s => s.PortalTrouble is Codes.DatabaseFull);

            File.Delete(Path.Combine(_folder, "filler"));
            Assert.Equal(1, await agent.EventsAsync(large));
            Assert.Equal(2, (await portal.DescribeAsync(_cluster, "with room")).Number);
            await portal.UntilAsync(_cluster, s => s.PortalTrouble is null);
        }
        finally
        {
            await portal.SqlAsync(
                "DROP FUNCTION IF EXISTS grow CASCADE; DROP TABLE IF EXISTS ballast; ALTER TABLE events SET TABLESPACE pg_default");
            await portal.SqlAsync("DROP TABLESPACE small");
            await Child.RunAsync(0, "umount", "--lazy", _folder);
        }

        static string Noise() => System.Security.Cryptography.RandomNumberGenerator.GetHexString(1_000);
    }

    [Theory]
    [InlineData("Host=db", "db", "5432")]
    [InlineData("Host=a:6000, b;Port=6001", "a,b", "6000,6001")]
    [InlineData("Host=[2001:db8::1]:6000,2001:db8::2,/run/postgresql", "2001:db8::1,2001:db8::2,/run/postgresql", "6000,5432,5432")]
    public void Hosts_and_ports_are_translated_for_libpq(string connectionString, string hosts, string ports)
    {
        var environment = LibpqEnvironment.Of(connectionString, _folder).ToDictionary(StringComparer.Ordinal);
        Assert.Equal((hosts, ports), (environment["PGHOST"], environment["PGPORT"]));
    }

    private async Task AssertProblemAsync(PortalFixture at, string type)
    {
        using var answer = await at.ChangeAsync(_cluster, t => t with { Description = type });
        Assert.Contains("/problems/" + type, await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, answer.StatusCode);
    }

    private Task<string> PostgresAsync(string program, params string[] arguments) =>
        Child.RunAsync(0,
            [.. AsPostgres, "env", "PGPASSWORD=" + Primary.Password, Path.Combine(PrivatePostgres.FindBin(), program), .. arguments]);

    private Task<int> BackupAsync(string connectionString) =>
        PortalCommands.RunAsync(["backup", Path.Combine(_folder, "dump"), "--ConnectionStrings:Portal", connectionString],
            CancellationToken.None);

    private async Task<object?> ScalarAsync(string text)
    {
        await using var connection = await portal.ConnectAsync();
        await using var command = new NpgsqlCommand(text, connection);
        return await command.ExecuteScalarAsync();
    }

    private async Task SynchronousAsync(string standby)
    {
        await portal.SqlAsync($"ALTER SYSTEM SET synchronous_standby_names = '{standby}'");
        await portal.SqlAsync("SELECT pg_reload_conf()");
        await Wait.UntilAsync(async () => (string?)await ScalarAsync("SHOW synchronous_standby_names") == standby, "it is set");
        await portal.SqlAsync("CHECKPOINT"); // the checkpointer is who tells the other processes
    }
}
