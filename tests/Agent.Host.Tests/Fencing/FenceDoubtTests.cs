using System.Collections.Concurrent;
using ClusterPortal.Agent.Host.Resources.Fencing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Fencing;

/// <summary>Devices whose action and status both say "off" about a node that runs, as with a wrong plug.</summary>
public sealed class FenceDoubtTests : IDisposable
{
    private const long Hour = 3_600_000;

    private readonly TemporaryFolder _folder = new();
    private readonly ConcurrentQueue<string> _told = new();
    private readonly FenceDoubts _doubts;

    public FenceDoubtTests() => _doubts = new((device, node, _) => _told.Enqueue($"{device} {node}"));

    [FoundFact(StandInDevice.Library)]
    public async Task A_device_that_a_node_survived_is_passed_over_until_it_is_corrected()
    {
        var (wrong, right) = (new StandInDevice(_folder, name: "wrong").With(), new StandInDevice(_folder, name: "right"));
        Hear(0, life: 1);
        Assert.Null(await Fencer.FenceAsync([wrong], doubts: _doubts));
        Hear(Hour, life: 1);
        Assert.StartsWith("wrong: It reported b fenced, but the node kept running.",
            await Fencer.FenceAsync([wrong], doubts: _doubts), StringComparison.Ordinal);
        Assert.Null(await Fencer.FenceAsync([wrong, right.With()], doubts: _doubts));
        Assert.Equal(["wrong off", "wrong on", "right off", "right on"], StandInDevice.AllSwitched(_folder));
        Assert.Equal(["wrong b"], _told);

        _doubts.Follow(Samples.Pair() with { FenceDevices = [wrong with { Plugs = new Dictionary<string, string> { ["b"] = "2" } }] });
        Assert.Null(_doubts.Of("wrong"));
    }

    [FoundFact(StandInDevice.Library)]
    public async Task Silence_a_reboot_and_heartbeats_after_storage_fencing_raise_no_doubt()
    {
        var (power, fabric) = (new StandInDevice(_folder), new StandInDevice(_folder, name: "san", trait: "fabric_fencing"));
        Hear(0, life: 1);
        Assert.Null(await Fencer.FenceAsync([power.With()], doubts: _doubts));
        Hear(Hour, life: 1, silentMs: Hour);
        Assert.Null(_doubts.Of("switch"));
        Hear(2 * Hour, life: 2);
        Assert.Null(await Fencer.FenceAsync([fabric.With()], doubts: _doubts));
        Hear(3 * Hour, life: 2);
        Assert.Null(_doubts.Of("switch") ?? _doubts.Of("san"));
    }

    [FoundFact("/usr/sbin/fence_dummy")]
    public async Task A_device_that_calls_a_running_node_off_is_found_before_it_is_needed()
    {
        await File.WriteAllTextAsync(_folder["status"], "off");
        var dummy = new StandInDevice(_folder).With(("status_file", _folder["status"])) with { Agent = "fence_dummy" };
        using var watch = new FenceWatch("a", TimeProvider.System, () => { }) { Doubts = _doubts };
        watch.Follow(Samples.Pair() with { FenceDevices = [dummy] });
        var uptime = 0L;
        Wait.Until(() =>
        {
            Hear(uptime += Hour, life: 1);
            return watch.Reports is [{ Ok: false }];
        });
        Assert.StartsWith("Its status says that b is off", watch.Reports[0].Detail, StringComparison.Ordinal);
        Assert.NotNull(await Fencer.FenceAsync([dummy], doubts: _doubts));

        _doubts.Status(dummy, "b", life: 1, on: true);
        Assert.True(watch.Reports[0].Ok);
    }

    [FoundFact("/usr/sbin/fence_dummy")]
    public void An_outlet_that_was_switched_off_is_believed_while_its_level_covers_the_other_supply()
    {
        var (left, right) = (Outlet("left"), Outlet("right"));
        var alone = Samples.Pair() with { FenceDevices = [left, right] };
        var together = alone with { FenceLevels = [new FenceLevel { Name = "both", Nodes = ["b"], Devices = ["left", "right"] }] };
        var (check, uptime) = (new PlugCheck(_doubts, CancellationToken.None), 0L);
        Sentence? trouble = null;
        Hear(uptime, life: 1);

        Assert.False(Believed(together, "off", "on")); // it never said on, as with a wrong plug
        Assert.True(Believed(together, "on", "on"));
        Assert.True(Believed(together, "off", "on"));
        Assert.EndsWith("Switch the outlet on.", trouble?.ToString(), StringComparison.Ordinal);
        Assert.False(Believed(together, "off", "off"));
        Assert.True(Believed(together, "off", "on"));
        Assert.False(Believed(alone, "off", "on"));

        FenceDevice Outlet(string name) =>
            new StandInDevice(_folder, name: name).With(("status_file", _folder[name + ".power"])) with { Agent = "fence_dummy" };

        bool Believed(ClusterTopology topology, string leftSays, string rightSays)
        {
            File.WriteAllText(_folder["left.power"], leftSays);
            File.WriteAllText(_folder["right.power"], rightSays);
            check.Ask(topology, left, "b", life: 1, out trouble);
            Hear(uptime += Hour, life: 1);
            return _doubts.Of(left, "b") is null;
        }
    }

    public void Dispose() => _folder.Dispose();

    private void Hear(long uptimeMs, ulong life, long silentMs = 0) => _doubts.Hear(new NodeReport
    {
        Node = "a",
        Incarnation = "",
        Sequence = 0,
        At = default,
        AgentVersion = "",
        UptimeMs = uptimeMs,
        Peers = [new PeerReport { Node = "b", Up = silentMs == 0, LastHeardMs = silentMs, Life = life }],
    });
}
