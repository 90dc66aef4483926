using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>A real portal and real agents, of which that of the owner a is lost.</summary>
[Trait("Suite", "soak")]
public sealed class RealConfirmationTests(ITestOutputHelper output)
{
    [RootFact]
    public Task The_operation_ends_only_when_the_confirmation_has_taken_effect() => RealCluster.TellAsync(output, async cluster =>
    {
        await cluster.UntilAsync(status => RealCluster.Runs(status, "a", "job"), "a runs the job");
        cluster.KillAgent(1);
        await cluster.UntilAsync(IsAwaited, "b waits for a");

        await cluster.DoAsync(OperationKind.ConfirmFenced, new { target = "a" });

        var after = await cluster.UntilAsync(_ => true, "the portal answers");
        Assert.Contains(after.RecentEvents, one => one.Kind == EventKind.NodeFenced);
        await cluster.UntilAsync(status => RealCluster.Runs(status, "b", "job"), "b runs the job");
    });

    private static bool IsAwaited(ClusterStatus status) => !status.Nodes[0].Connected && status.Nodes[1].Report is { } report
        && report.Membership.Coordinator == "b" && report.Peers.Any(peer => peer is { Node: "a", ConfirmationWaitMs: > 0 })
        && report.Placement.Any(plan => plan.WaitingFor == "fencing");
}
