using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>
/// Has the database end the transactions of a frozen portal. The limits are set in each transaction, because a pooler refuses them
/// as startup options and passes a session's settings on to other clients. A statement that works is never cut short.
/// </summary>
internal sealed class TransactionLimits : DbTransactionInterceptor
{
    public const string LimitIdleness = "set_config('idle_in_transaction_session_timeout', '60s', true)";

    public static TransactionLimits Interceptor { get; } = new();

    public override async ValueTask<DbTransaction> TransactionStartedAsync(
        DbConnection connection, TransactionEndEventData eventData, DbTransaction result, CancellationToken cancellationToken = default)
    {
        await using var command = new NpgsqlCommand(
            $"SELECT {LimitIdleness}, set_config('lock_timeout', $1, true)", (NpgsqlConnection)connection);

        // A portal that runs gives up first. The waiting transactions of a frozen one would each get the lock, and hold it in turn.
        var longestWait = FormattableString.Invariant($"{2 * command.CommandTimeout}s");
        command.Parameters.Add(new() { Value = longestWait });
        await command.ExecuteNonQueryAsync(cancellationToken);
        return result;
    }
}
