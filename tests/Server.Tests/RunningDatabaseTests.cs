using System.Collections.Concurrent;
using ClusterPortal.Server.Cli;
using ClusterPortal.Server.Data;
using Npgsql;

namespace ClusterPortal.Server.Tests;

[Trait("Suite", "extended")]
public sealed class RunningDatabaseTests : IDisposable
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("cprd-");

    [Fact]
    public async Task A_command_leaves_the_database_of_a_running_portal_running()
    {
        _data.UnixFileMode |= UnixFileMode.OtherExecute;
        await using var postgres = await PrivatePostgres.StartAsync(Path.Combine(_data.FullName, "pg"), durable: false);
        await using var connection = new NpgsqlConnection(postgres.ConnectionString);
        await connection.OpenAsync();

        string[] backup = ["backup", Path.Combine(_data.FullName, "dump"), "--DataDirectory", _data.FullName];
        Assert.Equal(0, await PortalCommands.RunAsync(backup, CancellationToken.None));

        await using var query = new NpgsqlCommand("SELECT 1", connection);
        Assert.Equal(1, await query.ExecuteScalarAsync());
    }

    [Fact]
    public async Task A_command_waits_for_a_slow_database_and_stops_only_its_own()
    {
        _data.UnixFileMode |= UnixFileMode.OtherExecute;
        var directory = Path.Combine(_data.FullName, "pg");
        var (socket, lockFile) = (directory + "/.s.PGSQL.5432", directory + "/data/postmaster.pid");
        string[] backup = ["backup", Path.Combine(_data.FullName, "dump"), "--DataDirectory", _data.FullName];
        await using (await PrivatePostgres.StartAsync(directory, durable: false))
        {
            var postmaster = await File.ReadAllTextAsync(lockFile);
            Tool.Run("mv", socket, socket + ".away");
            using var impatient = new CancellationTokenSource(TimeSpan.FromSeconds(1));
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => PrivatePostgres.FindRunningAsync(directory, impatient.Token));
            var command = PortalCommands.RunAsync(backup, CancellationToken.None);
            Tool.Run("mv", socket + ".away", socket);
            Assert.Equal(0, await command);

            await using (var late = await PrivatePostgres.StartAsync(directory))
                late.StopsAdopted = false;
            Assert.StartsWith(postmaster.Split('\n')[0] + "\n", await File.ReadAllTextAsync(lockFile));
        }

        Assert.Equal(0, await PortalCommands.RunAsync(backup, CancellationToken.None));
        Assert.False(File.Exists(lockFile));
        await File.WriteAllTextAsync(lockFile, $"{Environment.ProcessId}\n");
        Assert.Null(await PrivatePostgres.FindRunningAsync(directory, CancellationToken.None));
    }

    [Fact]
    public async Task A_second_start_leaves_no_process_that_could_take_over_after_the_stop()
    {
        _data.UnixFileMode |= UnixFileMode.OtherExecute;
        var (directory, slowBin) = (Path.Combine(_data.FullName, "pg"), _data.CreateSubdirectory("bin").FullName);
        var (slowPostgres, began) = (Path.Combine(slowBin, "postgres"), Path.Combine(directory, "began"));
        var script = $"#!/bin/sh\nsleep 2\ntouch {began}\nexec {PrivatePostgres.FindBin()}/postgres \"$@\"\n";
        await File.WriteAllTextAsync(slowPostgres, script);
        Tool.Run("chmod", "755", slowBin, slowPostgres);
        await using var first = await PrivatePostgres.StartAsync(directory, durable: false);

        await using (var second = await PrivatePostgres.StartAsync(directory, bin: slowBin))
        {
            second.StopsAdopted = false;
            Assert.True(File.Exists(began), "the second postgres has yet to look at the lock file");
        }

        Assert.NotNull(await PrivatePostgres.FindRunningAsync(directory, CancellationToken.None));
    }

    [Fact]
    public async Task The_private_database_logs_its_own_messages_and_no_values()
    {
        _data.UnixFileMode |= UnixFileMode.OtherExecute;
        var log = new ConcurrentQueue<string>();
        await using var postgres = await PrivatePostgres.StartAsync(Path.Combine(_data.FullName, "pg"), durable: false, log: log.Enqueue);
        await using var source = NpgsqlDataSource.Create(postgres.ConnectionString);
        await using var wrong = source.CreateCommand("SELECT 'hunter2'::int");
        await Assert.ThrowsAsync<PostgresException>(wrong.ExecuteScalarAsync);
        await using var reload = source.CreateCommand("SELECT pg_reload_conf()");
        await reload.ExecuteScalarAsync();
        await Wait.UntilAsync(() => log.Any(line => line.Contains("SIGHUP", StringComparison.Ordinal)));
        Assert.DoesNotContain("hunter2", string.Concat(log));
    }

    public void Dispose() => _data.Delete(recursive: true);
}
