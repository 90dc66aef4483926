using System.Diagnostics;
using ClusterPortal.Server.Tests.Real;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Cli;

/// <summary>The agent's commands without the portal. Node a coordinates, the trouble is on b, and the operator is on c.</summary>
public sealed class WithoutPortalTests(ITestOutputHelper output)
{
    private const int A = 1, B = 2, C = 3;

    [RootFact]
    [Trait("Suite", "extended")]
    public Task Any_node_explains_moves_cleans_up_and_confirms_fencing() => RealCluster.TellAsync(output, async cluster =>
    {
        await cluster.EndPortalAsync("KILL");
        await MoveToBAsync(cluster);
        cluster.Job.Stick(B);
        Assert.Equal(1, (await UntilAsync(cluster, C, "job failed to stop on b, at resource program", "move", "job", "a")).Code);
        var blocked = await UntilAsync(cluster, C, "on b, then clear the fail count of job. Command: clusterportal cleanup job", "status");
        output.WriteLine(blocked.Out);
        await UntilAsync(cluster, C, "group       job blocked on b", "status");
        cluster.Job.Repair(B);
        await UntilAsync(cluster, C, "cleanup job (b): done", "cleanup", "job");
        await UntilAsync(cluster, C, "job started on a", "status");
        Assert.False(cluster.Job.Runs(B));

        await MoveToBAsync(cluster);
        Assert.Equal(7, (await UntilAsync(cluster, C, "b is not off: its agent answers", "confirm-fenced", "b")).Code);
        cluster.KillAgent(B);
        output.WriteLine((await UntilAsync(cluster, C, "Command: clusterportal confirm-fenced b", "status")).Out);
        await ConfirmAsync(cluster);
    });

    [RootFact]
    [Trait("Suite", "extended")]
    public Task Confirming_respects_every_witness_and_reaches_an_older_coordinator() => RealCluster.TellAsync(output, async cluster =>
    {
        cluster.Network.Deafen(C, B);
        await cluster.UntilAsync(s =>
            s.Nodes[C - 1].Report!.Peers.Any(p => p is { Node: "b", LastHeardMs: > 2_500 }), "c does not hear b");
        Assert.Equal(1, (await UntilAsync(cluster, C, "b is not off: a receives its heartbeats", "confirm-fenced", "b")).Code);
        Assert.Equal(1, (await UntilAsync(cluster, B, "c is not off: b receives its heartbeats", "confirm-fenced", "c")).Code);
        cluster.Network.HearAgain(C);
        await cluster.WholeAsync();

        await cluster.EndPortalAsync("KILL");
        // As the first release does: the body's first byte follows 8 bytes of UDP header and 34 of envelope.
        using var filter = new RunningCommand(["ip", "netns", "exec", cluster.Network.Host(A), "nft",
            "add table inet old; add chain inet old in { type filter hook input priority 0; }; "
            + "add rule inet old in udp dport 694 @th,336,8 0x21 drop"]);
        Assert.Equal(new Outcome(0, "", ""), await filter.EndAsync());
        await UntilAsync(cluster, C, "a is a member of the cluster, but does not send its status to c", "status");
        Assert.Equal(1, (await UntilAsync(cluster, C, "No answer from a. Run this there", "cleanup", "job")).Code);
        await MoveToBAsync(cluster);
        cluster.KillAgent(B);
        await UntilAsync(cluster, A, "waiting     job for fencing b", "status");
        await ConfirmAsync(cluster);
    });

    /// <summary>Repeats a command of the agent on a host until it prints the text.</summary>
    internal static async Task<Outcome> UntilAsync(RealCluster cluster, int host, string text, params string[] arguments)
    {
        var agent = AgentProgram.Command;
        for (var waiting = Stopwatch.StartNew(); ; await Task.Delay(200))
        {
            using var command = new RunningCommand([.. agent, .. arguments, "--state-dir", cluster.StateOf(host)]);
            var outcome = await command.EndAsync();
            if ((outcome.Out + outcome.Errors).Contains(text, StringComparison.Ordinal))
                return outcome;
            Assert.True(waiting.Elapsed < TimeSpan.FromMinutes(2), $"{arguments[0]} does not print \"{text}\": {outcome}");
        }
    }

    private static async Task MoveToBAsync(RealCluster cluster)
    {
        await UntilAsync(cluster, C, "move job → b: ", "move", "job", "b");
        await UntilAsync(cluster, C, "job started on b", "status");
    }

    private static async Task ConfirmAsync(RealCluster cluster)
    {
        Assert.False(cluster.Job.Runs(A));
        Assert.Equal(0, (await UntilAsync(cluster, C, "Confirmed that b is off", "confirm-fenced", "b")).Code);
        await UntilAsync(cluster, A, "job started on a", "status");
        Assert.True(cluster.Job.Runs(A));
    }
}
