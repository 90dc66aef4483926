using ClusterPortal.Agent.Host.Resources.Fencing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Fencing;

/// <summary>Lets node a fence node b.</summary>
internal static class Fencer
{
    /// <summary>Null, or why it failed. Returns when the devices have done all that they will.</summary>
    /// <param name="levels">Device names; none: each device is a level.</param>
    /// <param name="meanwhile">Runs after the request has been made.</param>
    public static async Task<string?> FenceAsync(
        FenceDevice[] devices, string[][]? levels = null, FenceDoubts? doubts = null, Action<FenceRunner>? meanwhile = null)
    {
        using var runner = new FenceRunner(NullLogger<FenceRunner>.Instance) { Self = "a", Doubts = doubts };
        var answer = AskAsync(runner, Samples.Pair() with
        {
            FenceDevices = devices,
            FenceLevels = levels?.Select((level, i) => new FenceLevel { Name = $"level{i}", Nodes = ["b"], Devices = level }).ToList(),
        });
        meanwhile?.Invoke(runner);
        var refusal = await answer;
        // A node's requests run in order, so this one is answered after the first has switched on.
        Assert.NotNull(await AskAsync(runner, Samples.Pair()));
        return refusal;
    }

    private static Task<string?> AskAsync(FenceRunner runner, ClusterTopology topology)
    {
        var done = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        runner.Fence(topology, "b", refusal => done.SetResult(Sentence.TextOrNull(refusal)));
        return done.Task.WaitAsync(TimeSpan.FromMinutes(3));
    }
}
