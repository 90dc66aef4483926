using ClusterPortal.Server.Data;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace ClusterPortal.Server.Tests.Data;

/// <summary>To the database, a frozen portal is a session that sends and reads nothing more, not even a keepalive.</summary>
[Trait("Suite", "extended")]
public sealed class FrozenPortalTests(PortalFixture portal) : IClassFixture<PortalFixture>
{
    [Theory]
    [InlineData(1)]
    [InlineData(20_000)] // more than the socket holds, so the session never becomes idle
    public async Task A_frozen_portal_loses_the_lock_that_an_edit_needs(int unreadRows)
    {
        var cluster = Samples.Name();
        await portal.CreateAsync(Samples.Topology(cluster));
        await using var bystander = await portal.ConnectAsync();
        await using var longWork = await bystander.BeginTransactionAsync();
        await using var work = new NpgsqlCommand("SELECT count(*) FROM revisions", bystander);
        await work.ExecuteScalarAsync();
        await using var frozen = new NpgsqlConnection(DatabaseAddress.Of(portal.ConnectionString + ";Keepalive=0", null, 30).Direct);
        await frozen.OpenAsync();
        await using var locking = new NpgsqlCommand($"BEGIN; SELECT pg_advisory_xact_lock({AuditLog.ChainLock})", frozen);
        await locking.ExecuteNonQueryAsync();
        await using var query = new NpgsqlCommand($"SELECT repeat('x', 1000) FROM generate_series(1, {unreadRows})", frozen);
        var unread = await query.ExecuteReaderAsync();

        Assert.Equal(2, (await portal.DescribeAsync(cluster, "beside a frozen portal")).Number);

        var onWaking = await Record.ExceptionAsync(async () =>
        {
            await unread.NextResultAsync();
            await unread.DisposeAsync();
            await locking.ExecuteNonQueryAsync();
        });
        Assert.True(Database.IsAway(onWaking), onWaking?.ToString());
        await longWork.CommitAsync();
    }

    [Fact]
    public async Task Each_transaction_has_limits_that_do_not_outlive_it()
    {
        await using var db = await portal.Services.GetRequiredService<IDbContextFactory<PortalDb>>().CreateDbContextAsync();
        await db.Database.OpenConnectionAsync();
        var limits = db.Database.SqlQuery<string>(
            $"SELECT current_setting('idle_in_transaction_session_timeout') || ' ' || current_setting('lock_timeout')");

        await using var transaction = await db.Database.BeginTransactionAsync();
        Assert.Equal("1min 30s", Assert.Single(await limits.ToListAsync()));

        await transaction.CommitAsync();
        Assert.Equal("0 0", Assert.Single(await limits.ToListAsync()));
    }
}
