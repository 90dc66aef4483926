using ClusterPortal.Agent.Host.Resources.Fencing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Fencing;

/// <summary>The fencing of <c>recover</c>. A lost node that booted again could form a second quorum by the old votes.</summary>
public sealed class SwitchOffTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [FoundFact(StandInDevice.Library)]
    public async Task A_device_that_usually_reboots_leaves_the_node_off()
    {
        var device = new StandInDevice(_folder);
        using var runner = new FenceRunner(NullLogger<FenceRunner>.Instance) { Self = "a" };

        Assert.Null(await SwitchOffAsync(runner, device.With() with { Action = FenceAction.Reboot }));

        // A node's requests run in order, so this one is answered after the first has done all that it will.
        Assert.NotNull(await SwitchOffAsync(runner));
        Assert.Equal(["off b"], device.Switched);
    }

    [FoundFact(StandInDevice.Library)]
    public async Task A_device_that_would_leave_the_node_running_is_not_used()
    {
        var power = new StandInDevice(_folder);
        var storage = new StandInDevice(_folder, name: "storage", trait: "fabric_fencing");
        using var runner = new FenceRunner(NullLogger<FenceRunner>.Instance) { Self = "a" };

        Assert.NotNull(await SwitchOffAsync(runner, power.With() with { AgentAction = "reboot" }, storage.With()));
        Assert.Empty(StandInDevice.AllSwitched(_folder));
    }

    private static Task<Sentence?> SwitchOffAsync(FenceRunner runner, params FenceDevice[] devices)
    {
        var done = new TaskCompletionSource<Sentence?>(TaskCreationOptions.RunContinuationsAsynchronously);
        runner.SwitchOff(Samples.Pair() with { FenceDevices = devices }, "b", done.SetResult);
        return done.Task.WaitAsync(TimeSpan.FromMinutes(3));
    }
}
