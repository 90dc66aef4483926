using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Databases;
using static ClusterPortal.Agent.Host.Tests.Resources.PostgresSite;

namespace ClusterPortal.Agent.Host.Tests.Resources;

[Trait("Suite", "extended")]
public sealed class PostgresRecoveryTests
{
    [RootFact]
    public void A_standby_makes_progress_while_it_replays_and_none_while_it_waits_for_more_log()
    {
        using var site = new PostgresSite();
        site.StartFirst("wal_retrieve_retry_interval = 500ms");
        site.StartSecond();
        var recovery = new PostgresRecovery(site.Second);
        Until(() => !recovery.HasProgressed());

        site.Query(site.First, "create table bulk as select generate_series(1, 50000)");
        Until(recovery.HasProgressed);
        Assert.False(recovery.HasProgressedInStart());

        site.First.Processes.End();
        var waiting = new ProgramCall("sleep", "60") { Overrun = new(recovery.HasProgressed) };
        Assert.Null(ProgramRun.Run(waiting, TimeSpan.FromSeconds(2)).ExitCode);
    }
}
