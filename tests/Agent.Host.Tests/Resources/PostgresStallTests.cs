using System.Diagnostics;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Host.Resources.Databases;
using ClusterPortal.Agent.Linux.Processes;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>What a real server shows when its disk hangs, when its commits wait for a standby, and when it is suspended.</summary>
[Trait("Suite", "extended")]
public sealed class PostgresStallTests
{
    [RootFact]
    public async Task A_frozen_disk_shows_in_the_reading_and_the_pulse_and_keeps_a_killed_server_alive()
    {
        using var site = new PostgresSite();
        var (server, image) = (site.First, site.First.Settings + ".img");
        var disk = Directory.CreateDirectory(server.Settings).FullName;
        Tool.Run("sh", "-c", "truncate -s 200M $0 && mkfs.ext4 -q $0 && mount -o loop $0 $1 && rmdir $1/lost+found && chown nobody $1",
            image, disk);
        try
        {
            site.StartFirst();
            site.Query(server, "create table rows (number int); insert into rows values (1)");
            Assert.True(server.TestDisk(CancellationToken.None));
            PostgresSite.Until(() => server.Reader.Read() is { WaitsForLog: false });

            Tool.Run("fsfreeze", "--freeze", disk);
            var test = Threads.Call("test", () => server.TestDisk(CancellationToken.None));
            var commit = Threads.Call("commit", () => server.RunQuery(server.Port, "insert into rows values (2)", PostgresSite.Patience));
            PostgresSite.Until(() => server.Reader.Read() is { WaitsForLog: true });
            PostgresSite.Until(() => new PostgresPulse(server).Take().WaitsForDisk);
            Assert.False(server.Processes.End());
            Assert.False(test.IsCompleted);

            Tool.Run("fsfreeze", "--unfreeze", disk);
            PostgresSite.Until(() => server.Processes.AreGone);
            Assert.True(await test);
            Assert.False((await commit).Ok);
        }
        finally
        {
            Tool.Run("sh", "-c", "fsfreeze --unfreeze $0 2>/dev/null; true", disk);
            server.Processes.End();
            Tool.Run("umount", "--lazy", disk);
        }
    }

    [RootFact]
    public async Task A_commit_that_waits_for_a_standby_does_not_wait_for_the_disk()
    {
        using var site = new PostgresSite();
        site.StartFirst("synchronous_standby_names = 'absent'");
        var commit = Threads.Call("commit", () => site.First.RunQuery(site.First.Port, "create table rows ()", PostgresSite.Patience));
        PostgresSite.Until(() => site.Query(site.First, "select count(*) from pg_stat_activity where wait_event = 'SyncRep'") == "1");

        Assert.False(site.First.Reader.Read()!.WaitsForLog);
        Assert.False(new PostgresPulse(site.First).Take().WaitsForDisk);
        site.First.Processes.End();
        await commit;
    }

    [RootFact]
    public void The_pulse_shows_a_commit_and_a_suspended_server()
    {
        using var site = new PostgresSite();
        site.StartFirst();
        foreach (var segment in Directory.GetFiles(site.First.Files.LogFolder))
            File.SetLastWriteTimeUtc(segment, DateTime.UnixEpoch);
        var began = Stopwatch.GetTimestamp();
        site.Query(site.First, "create table rows ()");

        var pulse = new PostgresPulse(site.First).Take();
        Assert.InRange(pulse.SinceLogWritten, TimeSpan.Zero, Stopwatch.GetElapsedTime(began) + PostgresSite.Patience);
        Assert.False(pulse.IsSuspended);

        Tool.Run("sh", "-c", "kill -STOP $(head -1 $0/postmaster.pid)", site.First.Settings);
        PostgresSite.Until(() => new PostgresPulse(site.First).Take().IsSuspended);
        PostgresSite.Until(() => site.First.Health.Ask(TimeSpan.FromSeconds(1)).Condition == ServerCondition.Silent);
    }
}
