namespace ClusterPortal.Agent.Host.Tests.Pauses;

/// <summary>Each case leaves the agents seconds to spare, so that a busy machine does not change its result.</summary>
[Trait("Suite", "extended")]
public sealed class ServicePauseTests
{
    /// <summary>Not the preferred host, to which a cluster that forgot the owner would return.</summary>
    private const int Owner = 2;

    [RootFact]
    public void A_service_runs_on_through_silence()
    {
        using var lab = new PauseLab(hosts: 3);
        lab.StartService();
        lab.MoveTo(Owner);

        lab.AssertHarmless(network => network.Silence(seconds: 1.9));
        lab.AssertHarmless(network => network.Silence(seconds: 5));
    }

    [RootFact]
    public void A_service_runs_on_through_a_switch_reboot()
    {
        using var lab = new PauseLab(hosts: 3);
        lab.StartService();
        lab.MoveTo(Owner);

        lab.AssertHarmless(network => network.RebootSwitch(darkSeconds: 4, silentSeconds: 4));
    }

    [RootFact]
    public void Neither_a_late_owner_nor_a_late_standby_is_fenced()
    {
        using var lab = new PauseLab(hosts: 3);
        lab.StartService();
        lab.MoveTo(Owner);

        lab.AssertHarmless(network => network.SilenceWithLatecomer(seconds: 3, latecomer: Owner, lateSeconds: 2));
        lab.AssertHarmless(network => network.SilenceWithLatecomer(seconds: 3, latecomer: 1, lateSeconds: 2));
    }

    [RootFact]
    public void A_pair_fences_nobody_that_returns_within_the_delay()
    {
        using var lab = new PauseLab(hosts: 2);
        lab.StartService(fenceDelayMs: 5_000);

        lab.AssertHarmless(network => network.Silence(seconds: 2.5));
        lab.AssertHarmless(network => network.Silence(seconds: 2.5));
    }
}
