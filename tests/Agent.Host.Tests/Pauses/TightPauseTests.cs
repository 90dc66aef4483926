namespace ClusterPortal.Agent.Host.Tests.Pauses;

/// <summary>In these cases, an agent or a switch that is a second late rightly changes the result. So CI leaves them out.</summary>
[Trait("Suite", "soak")]
public sealed class TightPauseTests
{
    [RootFact]
    public void A_VIP_returns_to_its_owner_after_silence()
    {
        using var lab = new PauseLab(hosts: 3);
        lab.StartVip();
        foreach (var owner in lab.Network.Hosts)
        {
            lab.MoveTo(owner);

            lab.AssertHarmless(network => network.Silence(seconds: 1.9));
            lab.AssertHarmless(network => network.Silence(seconds: 5));
        }
    }

    [RootFact]
    public void In_a_pair_only_the_owner_fences_also_in_a_second_pause()
    {
        using var lab = new PauseLab(hosts: 2);
        lab.StartService();
        lab.MoveTo(1);

        var first = lab.Suffer(network => network.Silence(seconds: 2.5));
        var second = lab.Suffer(network => network.Silence(seconds: 2.5));

        Assert.True(lab.Power.Requests.Distinct().ToList() is ["1 fences 2"], $"{string.Join(", ", lab.Power.Requests)}\n{lab.Logs()}");
        Assert.True(first.IsOnlyTime && second.IsOnlyTime, $"{first}\n{second}\n{lab.Logs()}");
    }

    /// <summary>The standby may take the VIP just as its cable returns, and no rule can exclude that.</summary>
    [RootFact]
    public void A_standby_that_is_silent_for_almost_the_deadtime_rarely_disturbs_a_client()
    {
        const int Pauses = 20;
        using var lab = new PauseLab(hosts: 2);
        lab.StartVip();
        lab.MoveTo(1);

        var costs = Enumerable.Range(0, Pauses).Select(_ => lab.Suffer(network => network.SilenceHost(2, seconds: 1.9)));
        var harmful = costs.Where(cost => !cost.IsOnlyTime).ToList();

        Assert.True(harmful.Count <= 1, $"{string.Join('\n', harmful)}\n{lab.Logs()}");
    }

    [RootFact]
    public void A_preferred_standby_that_was_silent_leaves_the_VIP_to_its_owner()
    {
        using var lab = new PauseLab(hosts: 2);
        lab.StartVip();
        lab.MoveTo(2);

        lab.AssertHarmless(network => network.SilenceHost(1, seconds: 2.6));
    }
}
