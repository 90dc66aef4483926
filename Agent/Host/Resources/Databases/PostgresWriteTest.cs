using ClusterPortal.Agent.Host.Platform.Programs;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>Gets a primary's own words for refusing all writes. A server that gives no cause for suspicion is never written to.</summary>
internal static class PostgresWriteTest
{
    /// <summary>Read-only counts if it is set for the whole server, and no role or database is exempt.</summary>
    public const string IsReadOnly = """
        case when current_setting('default_transaction_read_only') = 'off' then false
          else (select source not in ('database', 'user', 'database user', 'client') from pg_settings
              where name = 'default_transaction_read_only')
            and not exists (select from pg_db_role_setting, unnest(setconfig) setting
              where setting ~* '^default_transaction_read_only=(of|f|n|0)') end
        """;

    /// <summary>
    /// A column for each reading.
    /// PostgreSQL assigns no more transaction IDs from 3 million before the wraparound at 2^31 (1 million before version 14).
    /// </summary>
    public const string Suspicion =
        $"not pg_is_in_recovery() and ((select max(age(datfrozenxid)) > 2144000000 from pg_database) or {IsReadOnly})";

    private const string Prepared = "prepared";

    /// <summary>It runs every second while the refusal lasts, so it keeps its error out of the server's log.</summary>
    private const string Attempt = $"""
        set client_min_messages = error; set log_min_messages = panic; set lc_messages = 'C';
        select '{Prepared}';
        begin; create temporary table clusterportal_write_test (); rollback;
        """;

    /// <returns>Null: the server accepts the write, or could not be asked.</returns>
    public static string? Refusal(PostgresServer server, ulong port)
    {
        var end = server.RunQuery(port, Attempt, PostgresServer.QueryTimeout);
        if (end.Output.Trim() != Prepared)
            return null;
        var error = Array.Find(end.Errors.Split('\n'), line => line.Contains("ERROR:", StringComparison.Ordinal));
        return error is null ? null : ProgramEnd.Excerpt(error.Split("ERROR:", 2)[1].Trim());
    }
}
