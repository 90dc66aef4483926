using Xunit.Abstractions;
using static ClusterPortal.Agent.Host.Tests.Verification.NeglectedStandby;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>Each fault of the standby is announced, and rightly: the next failover does cost clients their service.</summary>
[Trait("Suite", "soak")]
public sealed class NeglectedStandbySoakTests(ITestOutputHelper output)
{
    /// <summary>A sound failover takes 2 s.</summary>
    private const int OutageSeconds = 6;

    [RootFact]
    public void Every_failover_that_fails_was_announced()
    {
        foreach (var fault in Faults.Keys)
        {
            using var pair = NewPair();
            using var client = new TruthClient(pair.Network.Host(pair.Network.Client), pair.Vip, pair.ClientAddresses, patience: 1.5);
            output.WriteLine($"{fault}:\n{Suffer(pair, fault)}");
            pair.Until(() => client.AnsweredFor(since: 0) > 1, "the owner does not serve");

            var cutAt = client.Now;
            pair.PowerOff(Owner);
            pair.Until(() => client.FailuresSince(cutAt + OutageSeconds).Count > 0, $"the warning of \"{fault}\" was a false alarm");
        }
    }
}
