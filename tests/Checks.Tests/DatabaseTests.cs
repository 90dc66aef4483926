using ClusterPortal.Checks.Tests.Servers;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Checks.Tests;

public sealed class DatabaseTests(MariaDb mariaDb, MySql mySql, PostgreSql postgreSql, PgBouncer pgBouncer)
    : IClassFixture<MariaDb>, IClassFixture<MySql>, IClassFixture<PostgreSql>, IClassFixture<PgBouncer>
{
    private static readonly HealthCheck Probe = new() { Login = "probe", Password = "geheim", Request = "SELECT 1" };

    [ServerFact("mariadbd")]
    public async Task Mysql_signs_in_and_wants_a_row()
    {
        var probe = Probe with { Service = "mysql", Database = "shop" };
        await mariaDb.PassesAsync(new() { Service = "mysql" }, "answered");
        await mariaDb.PassesAsync(probe, "row returned");
        await mariaDb.PassesAsync(probe with { Request = null }, "signed in");
        await mariaDb.PassesAsync(probe with { VerifyCertificate = true, VirtualHost = Authority.Name }, "row returned");
        await mariaDb.FailsAsync(probe with { VerifyCertificate = true, VirtualHost = "another.net" }, "for another name");
        await mariaDb.FailsAsync(probe with { Password = "falsch" }, "Access denied");
        await mariaDb.FailsAsync(probe with { Database = "nowhere" }, "nowhere");
        await mariaDb.FailsAsync(probe with { Request = "SELECT 1 FROM dual WHERE 1 = 0" }, "no row returned");
        await mariaDb.FailsAsync(probe with { Request = "SELECT 1 FROM nothing" }, "nothing");
        await mariaDb.FailsAsync(probe with { Request = "CREATE TABLE IF NOT EXISTS t (i INT)" }, "no row returned");
    }

    [ServerFact(MySql.Installed)]
    public async Task Mysql_signs_in_with_caching_sha2_password()
    {
        var probe = Probe with { Service = "mysql", Database = "shop" };
        await mySql.PassesAsync(new() { Service = "mysql" }, "answered");
        await mySql.PassesAsync(probe, "row returned"); // the server asks for the password itself
        await mySql.PassesAsync(probe, "row returned"); // it knows the proof from before
        await mySql.FailsAsync(probe with { Password = "falsch" }, "Access denied");
    }

    [ServerFact("postgres")]
    public async Task Pgsql_reaches_a_server_that_demands_TLS_and_one_that_refuses_it()
    {
        var probe = Probe with { Service = "pgsql", Database = "postgres" };
        await postgreSql.PassesAsync(probe with { Login = "encrypted" }, "row returned");
        await postgreSql.PassesAsync(probe with { Login = "plain" }, "row returned");
        await postgreSql.FailsAsync(probe with { Login = "plain", VerifyCertificate = true, VirtualHost = Authority.Name }, "pg_hba.conf");
    }

    [ServerFact("pgbouncer")]
    public async Task Pgsql_without_a_login_takes_PgBouncers_request_for_a_password_as_an_answer()
    {
        await pgBouncer.PassesAsync(new() { Service = "pgsql" }, "answered");
        await pgBouncer.FailsAsync(Probe with { Service = "pgsql", Password = "falsch" }, "authentication failed");
    }

    [ServerFact("postgres")]
    public async Task Pgsql_signs_in_and_wants_a_row()
    {
        var probe = Probe with { Service = "pgsql", Database = "postgres" };
        await postgreSql.PassesAsync(new() { Service = "pgsql" }, "answered");
        await postgreSql.PassesAsync(probe, "row returned");
        await postgreSql.PassesAsync(probe with { Request = null }, "signed in");
        await postgreSql.PassesAsync(probe with { Login = "old" }, "row returned"); // md5
        await postgreSql.PassesAsync(probe with { Login = "clear" }, "row returned");
        await postgreSql.PassesAsync(probe with { VerifyCertificate = true, VirtualHost = Authority.Name }, "row returned");
        await postgreSql.FailsAsync(probe with { VerifyCertificate = true, VirtualHost = "another.net" }, "for another name");
        await postgreSql.FailsAsync(probe with { Password = "falsch" }, "password authentication failed");
        await postgreSql.FailsAsync(probe with { Database = "nowhere" }, "nowhere");
        await postgreSql.FailsAsync(probe with { Request = "SELECT 1 WHERE false" }, "no row returned");
        await postgreSql.FailsAsync(probe with { Request = "SELECT 1 FROM nothing" }, "nothing");
    }
}
