using ClusterPortal.Agent.Operations.Readiness;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Server.WhatIf;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.WhatIf;

/// <summary>A long deadtime has been rolled back, and its leases have not expired.</summary>
public sealed class LongLeaseTests
{
    private static readonly ClusterStatus Healthy = Pictures.Healthy(Samples.Topology("web"), "lb1").With("lb1", r => r.Serving());

    private static readonly ClusterStatus Leased = Healthy.With("lb2", r => r with
    {
        Warnings = ["long-lease Leases that were granted under a longer deadtime last for another 190 s. A failover would wait for them."],
    });

    [Fact]
    public void The_loss_of_the_owner_is_a_risk()
    {
        var risk = Assert.Single(ReadinessCheck.Of(Leased, Leased.Topology).Risks, one => one.Reason == "long-lease");
        Assert.Equal(("lb1", "vip"), (risk.Name, Assert.Single(risk.Affected)));
        Assert.NotEqual(ReadinessInputs.Of(Healthy, Healthy.Topology), ReadinessInputs.Of(Leased, Leased.Topology));
    }

    [Fact]
    public void A_preview_counts_the_wait()
    {
        var answer = new Prediction(Leased, Leased.Topology).Answer(new WhatIfQuestion { NodesLost = ["lb1"] }, draft: null);
        Assert.InRange(answer.Groups[0].GapMs!.Value, 190_000, 195_000);
        Assert.Contains(answer.Notes, note => note.Contains("190 s", StringComparison.Ordinal));
    }
}
