using System.Diagnostics;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace ClusterPortal.Server.Tests;

/// <summary>The portal's own command line beside a running portal: what an administrator does when all else is lost.</summary>
[Collection(PortalCollection.Name)]
[Trait("Suite", "extended")]
public sealed class CommandTests(PortalFixture portal)
{
    [Fact]
    public async Task A_backup_opens_as_another_portal_with_its_clusters_and_keys()
    {
        var cluster = Samples.Name();
        await portal.CreateAsync(Samples.Topology(cluster));
        var file = Path.GetTempFileName();
        Assert.Equal((0, "", ""), await RunAsync(portal.ConnectionString, "backup", file));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));

        await portal.SqlAsync("CREATE DATABASE restored");
        var restored = new NpgsqlConnectionStringBuilder(portal.ConnectionString) { Database = "restored" }.ConnectionString;
        Assert.Equal((0, "", ""), await RunAsync(restored, "restore", file));
        var (exit, _, error) = await RunAsync(restored, "restore", file);
        Assert.Equal(1, exit);
        Assert.Contains("already contains a portal's data", error, StringComparison.Ordinal);
        File.Delete(file);

        var second = await PortalFixture.OverAsync(portal, restored);
        Assert.Equal(portal.Live.Find(cluster)!.Head.Keys.Keys, second.Live.Find(cluster)!.Head.Keys.Keys);
        await ((IAsyncLifetime)second).DisposeAsync();
    }

    [Fact]
    public async Task Who_has_lost_the_way_in_gets_a_link_that_works_once()
    {
        var (exit, said, _) = await RunAsync(portal.ConnectionString, "admin-link", "lovelace", "--urls", "https://portal.example");
        Assert.Equal(0, exit);
        Assert.StartsWith("https://portal.example/sign-in?once=", said, StringComparison.Ordinal);
        var store = portal.Services.GetRequiredService<AccessStore>();
        var secret = said.Trim().Split('=')[1];
        Assert.Equal("lovelace", (await store.UseLinkAsync(secret, CancellationToken.None))?.Name);
        Assert.Null(await store.UseLinkAsync(secret, CancellationToken.None));
        Assert.Equal(1, (await RunAsync(portal.ConnectionString, "admin-link", "no/name")).Exit);
    }

    [Fact]
    public async Task A_changed_audit_log_is_found()
    {
        await portal.CreateAsync(Samples.Topology(Samples.Name()));
        Assert.Equal(0, (await RunAsync(portal.ConnectionString, "verify-audit")).Exit);
        await ForgeAsync("who || 'x'");
        var (exit, _, error) = await RunAsync(portal.ConnectionString, "verify-audit");
        await ForgeAsync("left(who, -1)");
        Assert.Equal(1, exit);
        Assert.Contains("The audit log was changed", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_audit_log_without_its_newest_entries_is_found()
    {
        await portal.CreateAsync(Samples.Topology(Samples.Name()));
        var (audit, head) = (portal.Services.GetRequiredService<AuditLog>(), portal.Services.GetRequiredService<AuditHead>());
        await using var holder = await portal.ConnectAsync();
        await using var transaction = await holder.BeginTransactionAsync();
        await DoAsync(holder, $"SELECT pg_advisory_xact_lock({AuditLog.ChainLock})"); // nobody writes meanwhile
        await using var connection = await portal.ConnectAsync();
        var newest = (await audit.NewestAsync(CancellationToken.None))!;
        for (var end = Environment.TickCount64 + 60_000; head.Read() != newest; await Task.Delay(50))
            Assert.True(Environment.TickCount64 < end, "the newest entry is not kept");

        await DoAsync(connection, $"CREATE TEMP TABLE removed AS SELECT * FROM audit_entries WHERE id = {newest.Id}");
        await DoAsync(connection, $"BEGIN; ALTER TABLE audit_entries DISABLE TRIGGER USER; DELETE FROM audit_entries WHERE id = {newest.Id}; ALTER TABLE audit_entries ENABLE TRIGGER USER; COMMIT");
        string[] verify = ["verify-audit", "--SealingKey", portal.SealingKey];
        var (exit, _, error) = await RunAsync(portal.ConnectionString, verify);
        await DoAsync(connection, "INSERT INTO audit_entries OVERRIDING SYSTEM VALUE SELECT * FROM removed");
        Assert.Equal(1, exit);
        Assert.Contains($"entry {newest.Id}, which the portal recorded, is missing", error, StringComparison.Ordinal);
        Assert.Equal((0, "The audit log is intact.\n", ""), await RunAsync(portal.ConnectionString, verify)); // and the portal has not gone back meanwhile
    }

    private static async Task DoAsync(NpgsqlConnection connection, string text)
    {
        await using var command = new NpgsqlCommand(text, connection);
        await command.ExecuteNonQueryAsync();
    }

    /// <summary>As somebody who may do anything in the database.</summary>
    private Task<int> ForgeAsync(string who) => portal.SqlAsync(
        $"""
        ALTER TABLE audit_entries DISABLE TRIGGER USER;
        UPDATE audit_entries SET who = {who} WHERE id = (SELECT min(id) FROM audit_entries);
        ALTER TABLE audit_entries ENABLE TRIGGER USER;
        """);

    private static async Task<(int Exit, string Said, string Error)> RunAsync(string database, params string[] command)
    {
        string[] line = [.. PortalProgram.Command, .. command, "--ConnectionStrings:Portal", database];
        var start = new ProcessStartInfo(line[0], line[1..])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        using var process = Process.Start(start)!;
        var (said, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(2));
        return (process.ExitCode, await said, await error);
    }
}
