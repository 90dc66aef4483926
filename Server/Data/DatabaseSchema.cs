using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace ClusterPortal.Server.Data;

/// <summary>Sets up <see cref="PortalDb"/> and its tables.</summary>
public sealed class DatabaseSchema(IDbContextFactory<PortalDb> databases)
{
    internal static void AddTo(IServiceCollection services)
    {
        services.AddDbContextFactory<PortalDb>((s, o) =>
            o.UseNpgsql(s.GetRequiredService<NpgsqlDataSource>()).AddInterceptors(CommitWatch.Interceptor, TransactionLimits.Interceptor));
        services.AddSingleton<DatabaseSchema>();
    }

    internal async Task MigrateAsync(CancellationToken cancellationToken)
    {
        await using var db = await databases.CreateDbContextAsync(cancellationToken);
        await db.Database.MigrateAsync(cancellationToken);
    }
}
