using Npgsql;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>Holds one kind of write inside PostgreSQL, so that a test can end the portal exactly before that write commits.</summary>
public sealed class CommitGate : IAsyncDisposable
{
    private const string Waiting = "FROM pg_locks WHERE locktype = 'advisory' AND classid = 7 AND objid = 7 AND NOT granted";

    private readonly NpgsqlConnection _connection;

    private CommitGate(string connectionString) =>
        _connection = new(new NpgsqlConnectionStringBuilder(connectionString) { Pooling = false }.ConnectionString);

    /// <param name="write">As in CREATE TRIGGER: <c>UPDATE ON clusters FOR EACH ROW WHEN (…)</c>.</param>
    public static async Task<CommitGate> CloseAsync(string connectionString, string write)
    {
        var gate = new CommitGate(connectionString);
        await gate._connection.OpenAsync();
        await gate.RunAsync($"""
            SELECT pg_advisory_lock(7, 7);
            CREATE FUNCTION gate() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock(7, 7); RETURN NEW; END';
            CREATE TRIGGER gate BEFORE {write} EXECUTE FUNCTION gate()
            """);
        return gate;
    }

    public Task ReachedAsync() =>
        Wait.UntilAsync(async () => await RunAsync("SELECT 1 " + Waiting) is not null, "the portal has reached the write");

    /// <summary>The write that waits is lost. Operations are free at once, where the next portal would wait for their lease.</summary>
    public async ValueTask DisposeAsync()
    {
        await RunAsync($"SELECT pg_terminate_backend(pid, 60000) {Waiting}");
        await RunAsync("SELECT pg_advisory_unlock(7, 7)");
        await RunAsync("DROP FUNCTION gate CASCADE; UPDATE operations SET owned_until = now()");
        await _connection.DisposeAsync();
    }

    private async Task<object?> RunAsync(string sql)
    {
        await using var command = new NpgsqlCommand(sql, _connection);
        return await command.ExecuteScalarAsync();
    }
}
