namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>The judge of <see cref="TruthTests"/> holds a harmless change for long enough to see a warning about the standby.</summary>
[Trait("Suite", "soak")]
public sealed class TruthJudgeSoak
{
    [RootFact]
    public void A_firewall_on_the_standby_does_not_pass_as_a_harmless_change()
    {
        using var cluster = new TruthCluster(TruthSite.All.Single(site => site.Name == "init-ipv4"));
        using var judge = new TruthJudge(cluster, slack: 3) { AwaitsStandbyTests = true };
        Assert.True(judge.Settles(patience: 90), cluster.Logs());

        var score = judge.Try(new TruthDraw("a firewall on the standby", SeenBy: null, c => c.Firewall(c.Standby)));

        Assert.Contains(score.Failures, failure => failure.Rule == TruthJudge.FalseWarning);
    }
}
