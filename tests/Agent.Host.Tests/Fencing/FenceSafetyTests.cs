using ClusterPortal.Agent.Host.Resources.Fencing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Fencing;

/// <summary>What a device is made to do, judged by its switch.</summary>
public sealed class FenceSafetyTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [FoundFact(StandInDevice.Library)]
    public void No_parameter_turns_the_health_check_into_another_action()
    {
        // Without metadata every parameter is passed on, so nothing but the filter protects the node.
        var device = new StandInDevice(_folder, metadata: "false");
        var report = Monitor(device.With(("action", "off"), (" action", "reboot"), ("ACTION", "off"), ("help", "1"), ("version", "1")));
        Assert.Empty(device.Switched);
        Assert.True(report.Ok && device.WasMonitored, report.Detail);
    }

    [FoundFact(StandInDevice.Library)]
    public void A_line_break_cannot_add_an_action()
    {
        var device = new StandInDevice(_folder);
        var report = Monitor(device.With(("power_wait", "0\naction=off")));
        Assert.Empty(device.Switched);
        Assert.Contains("power_wait", report.Detail, StringComparison.Ordinal);
    }

    [FoundFact(StandInDevice.Library)]
    public async Task A_power_switch_reboots_the_mapped_plug_whatever_the_parameters_say()
    {
        var device = new StandInDevice(_folder);
        var parameters = device.With(("action", "reboot"), ("plug", "1"), ("port", "2"), ("power-wait", "0"), ("power_wait", "0"));
        await FenceAsync(parameters with { Plugs = new Dictionary<string, string> { ["b"] = "7" } });
        Assert.Equal(["off 7", "on 7"], device.Switched);
    }

    [FoundFact(StandInDevice.Library)]
    public async Task A_stored_parameter_action_off_keeps_the_node_off()
    {
        var device = new StandInDevice(_folder);
        await FenceAsync(device.With(("action", "off")));
        Assert.Equal(["off b"], device.Switched);
    }

    [FoundFact(StandInDevice.Library)]
    public async Task Storage_fencing_is_not_undone()
    {
        foreach (var metadata in new[] { "/usr/sbin/fence_brocade -o metadata", "/usr/sbin/fence_scsi -o metadata", "false",
            "echo '<broken'" })
        {
            using var folder = new TemporaryFolder();
            var device = new StandInDevice(folder, metadata);
            await FenceAsync(device.With());
            Assert.Equal([metadata, "off b"], device.Switched.Prepend(metadata));
        }
    }

    public void Dispose() => _folder.Dispose();

    private static FenceReport Monitor(FenceDevice device)
    {
        using var watch = new FenceWatch("a", TimeProvider.System, () => { });
        watch.Follow(Samples.Pair() with { FenceDevices = [device] });
        Wait.Until(() => watch.Reports.Count > 0);
        return watch.Reports[0];
    }

    private static async Task FenceAsync(FenceDevice device) => Assert.Null(await Fencer.FenceAsync([device]));
}
