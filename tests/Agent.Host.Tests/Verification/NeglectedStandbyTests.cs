using static ClusterPortal.Agent.Host.Tests.Verification.NeglectedStandby;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>A standby that could not serve is a warning that moves nothing, and a test that can never pass is none.</summary>
[Trait("Suite", "extended")]
public sealed class NeglectedStandbyTests : IDisposable
{
    private TruthCluster Pair { get; } = NewPair();

    public void Dispose() => Pair.Dispose();

    [RootFact]
    public void A_port_that_is_open_only_at_the_VIP_raises_no_warning_until_the_owner_differs()
    {
        WaitUntilHealthy(Pair);
        Pair.Until(() => Pair.Report(Standby).PortTests is [{ Failure: null }], "the owner is not tested");
        var rule = $"iif != lo ip daddr != {Pair.Vip} tcp dport 80 drop";
        var reopenOwner = Pair.Input(Owner, rule);
        Pair.Input(Standby, rule);

        Pair.Until(FailsQuietly, "the standby's test does not fail");
        Assert.True(Pair.IsCalm(), Pair.Status());
        reopenOwner();
        Pair.Until(() => Pair.Status().Contains(Faults["firewall"].Announcement), "the difference is not reported");
        Assert.Equal([Owner], Pair.Holders());
    }

    [RootFact]
    public void A_node_without_NET_ADMIN_is_no_candidate() => Assert.Contains("No other node can take over", Suffer(Pair, "NET_ADMIN"));

    [RootFact]
    public void A_node_without_NET_RAW_remains_the_last_resort()
    {
        Suffer(Pair, "NET_RAW");
        Pair.PowerOff(Owner);

        Pair.Until(() => Pair.Holders() is [Standby], "the last resort does not take the VIP");
    }

    private bool FailsQuietly()
    {
        Assert.DoesNotContain("[host-unready]", Pair.Status());
        return Pair.Report(Owner).PortTests is [{ Failure: not null }];
    }
}
