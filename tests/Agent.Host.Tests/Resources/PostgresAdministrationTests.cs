using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Host.Inspection.Readiness;
using ClusterPortal.Agent.Host.Resources.Databases;
using static ClusterPortal.Agent.Host.Tests.Resources.PostgresSite;

namespace ClusterPortal.Agent.Host.Tests.Resources;

[Trait("Suite", "extended")]
public sealed class PostgresAdministrationTests
{
    [RootFact]
    public void A_server_works_with_a_mistyped_file_or_a_refused_login_but_not_without_its_data()
    {
        using var site = new PostgresSite();
        var server = site.First;
        site.StartFirst();

        Set(server, "work_men = 8MB");
        AssertWorks("work_men");
        site.Query(server, "alter role nobody nologin");
        AssertWorks("FATAL");

        Directory.Delete(server.Files.Folder + "/global", recursive: true);
        Assert.Equal(ServerCondition.Failed, server.Health.Ask(Patience).Condition);
        server.Processes.End();
        Assert.Equal(ServerCondition.Failed, server.Health.Ask(Patience).Condition);

        void AssertWorks(string complaint)
        {
            var answer = server.Health.Ask(Patience);
            Assert.Equal(ServerCondition.Primary, answer.Condition);
            Assert.Contains(complaint, answer.Complaint, StringComparison.Ordinal);
        }
    }

    [RootFact]
    public void A_standby_names_a_setting_and_a_certificate_that_would_turn_clients_away()
    {
        using var site = new PostgresSite();
        var standby = site.Second;
        site.StartFirst();
        site.StartSecond();
        Assert.Empty(FaultsIn(days: 0));

        var file = standby.Settings + "/both.pem";
        Tool.Run("sh", "-c", "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db -days 90 -keyout - 2>/dev/null "
            + $"| install -o nobody -m 600 /dev/stdin {file}");
        Set(standby, "ssl = on", "ssl_cert_file = 'both.pem'", "ssl_key_file = 'both.pem'", "default_transaction_read_only = on");
        PgCtl(standby, "restart");

        Assert.Contains("would refuse all writes", Assert.Single(FaultsIn(days: 75)), StringComparison.Ordinal);
        Assert.Contains("is valid only until", FaultsIn(days: 77)[1], StringComparison.Ordinal);
        standby.Processes.End();
        Assert.Empty(FaultsIn(days: 77));

        List<string> FaultsIn(int days) =>
            [.. PostgresSetup.FaultsOf("db", standby, DateTimeOffset.UtcNow.AddDays(days)).Select(fault => fault.ToString())];
    }

    [RootFact]
    public void A_shutdown_need_not_wait_for_the_archiver_and_a_standby_names_a_limit_that_is_too_low()
    {
        using var site = new PostgresSite();
        site.StartFirst("archive_mode = on", "archive_command = 'true'");
        site.StartSecond();
        Set(site.First, "archive_command = 'trap \"\" QUIT; sleep 600'", "max_connections = 200");
        PgCtl(site.First, "reload");
        site.Query(site.First, "create table orders (n int)");
        Assert.False(site.First.Archiver.Abandon());

        PgCtl(site.First, "stop", "--no-wait");
        Until(site.First.Archiver.Abandon);
        Until(() => site.First.Processes.AreGone);
        var control = site.First.ReadControlFile();
        Assert.True(control.WasShutDown);
        Assert.InRange(site.Second.Reader.Read()!.Position.Offset, control.Reading!.Position.Offset, ulong.MaxValue);

        Set(site.First, "archive_mode = off");
        PgCtl(site.First, "start");
        // Before 14, such a standby ends at once.
        Until(() => site.Second.Files.Version < 14 ? site.Second.Processes.AreGone
            : $"{site.Second.Reader.Read()?.WriteObstacle}".StartsWith("max_connections is 100 here and 200", StringComparison.Ordinal));
        site.Second.Processes.End();
        Assert.Matches("FATAL: .*max_connections = 100", $"{site.Second.Replay.Inspect(Patience).Failure}");
    }

    [RootFact]
    public void A_former_primary_is_rewound_and_keeps_its_settings_and_its_old_data()
    {
        using var site = new PostgresSite();
        site.StartFirst("wal_log_hints = on");
        site.Query(site.First, "create table orders as select 1 n");
        site.StartSecond();
        PgCtl(site.Second, "promote");
        site.Query(site.First, "insert into orders values (20)");
        site.Query(site.Second, "insert into orders values (300); checkpoint");
        PgCtl(site.First, "stop");
        using var rebuild = new PostgresRebuild(site.First, CancellationToken.None);
        site.First.NoteDivergence(Divergence.OtherHistory);
        Assert.False(rebuild.MayRewindTo(rebuild.ReadPrimary()));
        site.First.NoteDivergence(Divergence.Overrun);
        Assert.True(rebuild.MayRewindTo(rebuild.ReadPrimary()));

        rebuild.Rewind(Patience);
        var old = new PostgresFiles(rebuild.Swap(DateTimeOffset.UnixEpoch)!);

        Assert.Equal((Divergence.Overrun, Divergence.None), (old.Divergence, site.First.Files.Divergence));
        Assert.Equal("2", site.First.Replay.Inspect(Patience).Reading?.Position.History);
        PgCtl(site.First, "start");
        Until(() => site.First.Reader.Read() is { IsStreaming: true });
        Assert.Equal("301", site.Query(site.First, "select sum(n) from orders"));
    }
}
