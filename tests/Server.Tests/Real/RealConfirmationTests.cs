using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>A real portal and real agents, of which that of b, which may run the job, is lost.</summary>
[Trait("Suite", "soak")]
public sealed class RealConfirmationTests(ITestOutputHelper output)
{
    [RootFact]
    public Task The_operation_ends_only_when_the_confirmation_has_taken_effect() => RealCluster.TellAsync(output, async cluster =>
    {
        cluster.KillAgent(2);
        await cluster.UntilAsync(MayStillHold, "a counts the time in which b may hold");

        await cluster.DoAsync(OperationKind.ConfirmFenced, new { target = "b" });

        var after = await cluster.UntilAsync(_ => true, "the portal answers");
        Assert.Contains(after.RecentEvents, one => one.Kind == EventKind.NodeFenced);
    });

    private static bool MayStillHold(ClusterStatus status) => !status.Nodes[1].Connected
        && status.Nodes[0].Report is { Membership.Coordinator: "a" } report
        && report.Peers.Any(peer => peer is { Node: "b", ConfirmationWaitMs: > 0 } && peer.Paths.All(path => path.State == PathState.Down));
}
