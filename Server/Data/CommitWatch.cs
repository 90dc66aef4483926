using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace ClusterPortal.Server.Data;

/// <summary>Knows whether a request has sent a COMMIT. After that, a lost connection no longer means that nothing was changed.</summary>
public sealed class CommitWatch
{
    private static readonly AsyncLocal<CommitWatch?> Current = new();

    public static IInterceptor Interceptor { get; } = new Listener();

    public bool Sent { get; private set; }

    /// <summary>Watches the calling async method and all that it calls.</summary>
    public static CommitWatch Begin() => Current.Value = new CommitWatch();

    private sealed class Listener : DbTransactionInterceptor
    {
        public override ValueTask<InterceptionResult> TransactionCommittingAsync(
            DbTransaction transaction, TransactionEventData eventData, InterceptionResult result,
            CancellationToken cancellationToken = default)
        {
            Current.Value?.Sent = true;
            return ValueTask.FromResult(result);
        }
    }
}
