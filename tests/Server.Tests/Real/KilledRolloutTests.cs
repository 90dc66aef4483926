using System.Net;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>
/// The portal is killed before each commit of a staged rollout, which is also after the one before. Real agents run the cluster, and a
/// client asks for its VIP all the time. The extended suite runs one case; <c>PORTAL_EXHAUSTIVE=1</c> runs all.
/// </summary>
[Trait("Suite", "soak")]
public sealed class KilledRolloutTests(ITestOutputHelper output)
{
    private const string Rollback = "INSERT ON revisions FOR EACH ROW WHEN (NEW.by = 'portal')";
    private const string LastWave = "UPDATE ON clusters FOR EACH ROW WHEN (OLD.trial_base IS NOT NULL AND NEW.trial_base IS NULL)";
    private const string End = "UPDATE ON operations FOR EACH ROW WHEN (NEW.state <> OLD.state)";

    private long _before;

    [RootFact]
    public Task A_rollout_ends_as_it_would_have_without_the_kills() => RealCluster.TellAsync(output, async cluster =>
    {
        await CancelledAsync(cluster);
        if (Environment.GetEnvironmentVariable("PORTAL_EXHAUSTIVE") != "1")
            return;
        await HarmlessAsync(cluster);
        await HarmfulAsync(cluster);
        await OvertakenAsync(cluster);
    });

    /// <summary>A new description alone would be applied at once.</summary>
    private static ClusterTopology Staged(RealCluster cluster, string description) => cluster.Topology with
    {
        Description = description,
        Timing = cluster.Topology.Timing with { InitdeadMs = cluster.Topology.Timing.InitdeadMs + description.Length },
    };

    private static string Wave(int nodes) => $"UPDATE ON clusters FOR EACH ROW WHEN (cardinality(NEW.released) = {nodes})";

    /// <summary>An acknowledged cancellation holds, although the portal dies before it has rolled anything back.</summary>
    private async Task CancelledAsync(RealCluster cluster)
    {
        var operation = await KillAsync(cluster, [Rollback, End], async () =>
        {
            var id = await ApplyAsync(cluster, Staged(cluster, "cancelled"));
            using var answer = await cluster.Api.PostAsync($"clusters/real/operations/{id}/cancel", content: null);
            Assert.Equal(HttpStatusCode.Accepted, answer.StatusCode);
            return id;
        });
        Assert.Equal(OperationState.Cancelled, operation.State);
        await SettledAsync(cluster, revisions: 2, description: null);
    }

    private async Task HarmlessAsync(RealCluster cluster)
    {
        var operation = await KillAsync(
            cluster, [Wave(1), Wave(2), Wave(3), LastWave, End], () => ApplyAsync(cluster, Staged(cluster, "good")));
        Assert.Equal((OperationState.Done, null), (operation.State, operation.Error));
        Assert.All(operation.Steps, step => Assert.Equal(OperationState.Done, step.State));
        Assert.Equal(["b", "c", "a"], operation.Steps.OrderBy(s => s.At).Select(s => s.Name));
        await SettledAsync(cluster, revisions: 1, "good");
    }

    private async Task HarmfulAsync(RealCluster cluster)
    {
        var operation = await KillAsync(cluster, [Wave(1), Rollback, End], () => ApplyAsync(cluster, RealTrialTests.Deaf(cluster)));
        Assert.Equal(OperationState.RolledBack, operation.State);
        Assert.NotNull(operation.Error);
        await SettledAsync(cluster, revisions: 2, "good");
        Assert.DoesNotContain($"{_before + 1}", await cluster.AppliedAsync("a"), StringComparer.Ordinal);
    }

    /// <summary>Someone saves the next revision before another portal has closed the finished rollout.</summary>
    private async Task OvertakenAsync(RealCluster cluster)
    {
        Guid id;
        await using (var gate = await CommitGate.CloseAsync(cluster.ConnectionString, End))
        {
            id = await ApplyAsync(cluster, Staged(cluster, "finished"));
            await gate.ReachedAsync();
            (await cluster.PutAsync(cluster.Topology with { Description = "next" })).Dispose();
            await cluster.EndPortalAsync("KILL");
        }

        await cluster.StartPortalAsync();
        Assert.Equal(OperationState.Done, (await cluster.EndedAsync(id)).State);
        await SettledAsync(cluster, revisions: 2, "next");
    }

    private async Task<Guid> ApplyAsync(RealCluster cluster, ClusterTopology topology)
    {
        _before = cluster.RevisionOf(1).Number;
        return await cluster.ApplyAsync(topology);
    }

    private static async Task<ClusterOperation> KillAsync(RealCluster cluster, string[] writes, Func<Task<Guid>> begin)
    {
        Guid? id = null;
        foreach (var write in writes)
        {
            await using var gate = await CommitGate.CloseAsync(cluster.ConnectionString, write);
            if (id is null)
                id = await begin();
            else
                await cluster.StartPortalAsync();
            await gate.ReachedAsync();
            await cluster.EndPortalAsync("KILL");
        }

        await cluster.StartPortalAsync();
        return await cluster.EndedAsync(id!.Value);
    }

    private async Task SettledAsync(RealCluster cluster, int revisions, string? description)
    {
        await cluster.WholeAsync();
        var status =
            await cluster.UntilAsync(_ => Enumerable.Range(1, 3).All(host => !cluster.RevisionOf(host).OnTrial), "the trial is over");
        Assert.Equal((_before + revisions, description), (status.Cluster.Revision, status.Topology.Description));
    }
}
