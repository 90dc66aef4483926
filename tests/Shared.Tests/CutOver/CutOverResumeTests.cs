using System.Text.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;

namespace ClusterPortal.Shared.Tests.CutOver;

/// <summary>The portal stops after each command in turn, and another one resumes from the stored checkpoint.</summary>
public sealed class CutOverResumeTests
{
    private static readonly CutOverCheckpoint First = new() { Stage = CutOverStage.Preflight };

    [Theory]
    [InlineData(OperationKind.TakeOver, "", "done", "members")]
    [InlineData(OperationKind.TakeOver, "heartbeats", "handed back: a exchanges no heartbeats", "keepalived")]
    [InlineData(OperationKind.TakeOver, "retire a", "handed back: a: The disk is full.", "keepalived")]
    [InlineData(OperationKind.TakeOver, "adopt b", "handed back: b: The disk is full.", "keepalived")]
    [InlineData(OperationKind.HandBack, "", "done", "keepalived")]
    public async Task The_result_is_that_of_an_uninterrupted_run(string kind, string fault, string result, string inCharge)
    {
        var whole = new ModelHosts(takenOver: kind == OperationKind.HandBack) { Fault = fault };
        var expected = await RunAsync(kind, whole, First);
        Assert.StartsWith(result, expected, StringComparison.Ordinal);

        for (var commands = 0; commands <= whole.Commands; commands++)
        {
            var hosts = new ModelHosts(takenOver: kind == OperationKind.HandBack) { Fault = fault, StopAfter = commands };
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => RunAsync(kind, hosts, First));
            hosts.StopAfter = null;

            var resumed = await RunAsync(kind, hosts, Stored(hosts));

            Assert.Equal((commands, expected, inCharge), (commands, resumed, hosts.InCharge));
            Assert.Equal(kind == OperationKind.HandBack, hosts.IsHandedBack);
            Assert.Empty(hosts.Violations);
        }
    }

    [Theory]
    [InlineData(OperationKind.TakeOver, "members")]
    [InlineData(OperationKind.HandBack, "keepalived")]
    public async Task An_operation_that_a_released_portal_began_needs_no_checkpoint(string kind, string inCharge)
    {
        var whole = new ModelHosts(takenOver: kind == OperationKind.HandBack) { Election = 0 };
        await RunAsync(kind, whole, First);

        for (var commands = 0; commands <= whole.Commands; commands++)
        {
            // Without a checkpoint nothing says which groups an election should bring back, so none is waited for.
            var hosts = new ModelHosts(takenOver: kind == OperationKind.HandBack) { StopAfter = commands, Election = 0 };
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => RunAsync(kind, hosts, First));
            hosts.StopAfter = null;

            var resumed = await RunAsync(kind, hosts, JsonSerializer.Deserialize<CutOverCheckpoint>("{}")!);

            Assert.Equal((commands, "done", inCharge), (commands, resumed, hosts.InCharge));
        }
    }

    [Fact]
    public async Task A_take_over_of_a_cluster_that_is_taken_over_is_refused_and_changes_nothing()
    {
        var hosts = new ModelHosts(takenOver: true) { Fault = "heartbeats" };

        Assert.StartsWith("failed: No node is observing", await RunAsync(OperationKind.TakeOver, hosts, First), StringComparison.Ordinal);
        Assert.Equal("members", hosts.InCharge);
    }

    [Fact]
    public async Task A_resumed_take_over_that_cannot_reach_a_node_says_that_failover_may_be_off()
    {
        var hosts = new ModelHosts(takenOver: false) { StopAfter = 10 };
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => RunAsync(OperationKind.TakeOver, hosts, First));
        (hosts.StopAfter, hosts.Fault) = (null, "inspect b");

        Assert.Contains("Failover may be off", await RunAsync(OperationKind.TakeOver, hosts, Stored(hosts)), StringComparison.Ordinal);
    }

    private static CutOverCheckpoint Stored(ModelHosts hosts) =>
        JsonSerializer.Deserialize<CutOverCheckpoint>(JsonSerializer.Serialize(hosts.Checkpoint ?? First))!;

    private static async Task<string> RunAsync(string kind, ModelHosts hosts, CutOverCheckpoint from)
    {
        try
        {
            await (kind == OperationKind.TakeOver
                ? new TakeOver(ModelHosts.Topology, revision: 1, hosts.Nodes()).ResumeAsync(from)
                : new HandBack(ModelHosts.Topology, hosts.Nodes()).ResumeAsync(from));
            hosts.ThrowIfStopped(); // before the end is stored
            return "done";
        }
        catch (CutOverException e)
        {
            hosts.ThrowIfStopped();
            return $"{(e.HandedBack ? "handed back" : "failed")}: {e.Message}";
        }
    }
}
