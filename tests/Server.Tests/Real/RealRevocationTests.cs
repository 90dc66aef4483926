using ClusterPortal.Server.Tests.Cli;
using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>The steps of docs/security.md that exclude a node, with real agents.</summary>
[Trait("Suite", "soak")]
public sealed class RealRevocationTests(ITestOutputHelper output)
{
    [RootFact]
    public Task A_revoked_agent_says_what_to_do_and_does_not_hold_up_new_keys() => RealCluster.TellAsync(output, async cluster =>
    {
        using var user = new CliUser();
        await user.OkAsync("login", cluster.Address.Text, "--token-file", cluster.TokenFile);
        var revoked = await user.RunAsync(0, ["delete", "agent", "c"]);
        Assert.Contains("clusterportal rotate-keys", revoked.Errors, StringComparison.Ordinal);
        var log = cluster.LogOf(3);
        await Wait.UntilAsync(
            async () => (await File.ReadAllTextAsync(log)).Contains("must be enrolled again", StringComparison.Ordinal),
                "the agent says so");

        cluster.KillAgent(3);
        Assert.Equal(OperationState.Done, (await cluster.DoAsync(OperationKind.RotateKeys, new { })).State);
    });
}
