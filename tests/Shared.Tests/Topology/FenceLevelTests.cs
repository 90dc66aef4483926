using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Topology;

public sealed class FenceLevelTests
{
    private static readonly ClusterTopology Racks = new()
    {
        Name = "racks",
        Nodes = [new Node { Name = "a" }, new Node { Name = "b" }],
        FenceDevices = [Device("ipmi"), Device("pdu-a"), Device("pdu-b")],
        FenceLevels = [Level("first", "ipmi"), Level("second", "pdu-b", "pdu-a")],
    };

    [Fact]
    public void A_node_with_levels_uses_them_and_another_uses_each_device_alone()
    {
        Assert.Empty(Problems(Racks));
        Assert.Equal(["ipmi", "pdu-b+pdu-a"], Levels(Racks, "a"));
        Assert.Equal(["ipmi", "pdu-a", "pdu-b"], Levels(Racks, "b"));
    }

    [Fact]
    public void A_level_that_lacks_a_device_is_refused_and_never_run_in_part()
    {
        var broken = Racks with { FenceDevices = [Device("ipmi"), Device("pdu-a"), Device("pdu-b") with { Nodes = ["b"] }] };
        Assert.Contains("node-not-listed /fenceLevels/1/devices/0", Problems(broken));
        Assert.Equal(["ipmi"], Levels(broken, "a"));
        Assert.Contains("unknown-fence-device /fenceLevels/0/devices/0", Problems(Racks with { FenceLevels = [Level("x", "none")] }));
        Assert.Contains("required /fenceLevels/0", Problems(Racks with { FenceLevels = [Level("x")] }));
        Assert.Contains("fence-device-unused /fenceDevices/1/nodes", Problems(Racks with { FenceLevels = [Level("x", "ipmi")] }));
    }

    [Fact]
    public void A_level_waits_for_its_longest_delay()
    {
        FenceDevice[] level =
        [
            Device("x") with { DelayMs = 1000, NodeDelaysMs = new Dictionary<string, int> { ["a"] = 5000 } },
            Device("y") with { RandomDelayMs = 4000 },
        ];
        Assert.Equal(5000, FencePlan.DelayMs(level, "a", 1));
        Assert.Equal(1000, FencePlan.DelayMs(level, "b", 0));
        Assert.Equal(2000, FencePlan.DelayMs(level, "b", 0.5));
    }

    [Fact]
    public void Options_that_would_fence_nothing_are_named()
    {
        string[] With(FenceDevice device) => Problems(Racks with { FenceDevices = [device], FenceLevels = null });
        Assert.Equal(["not-a-fence-action /fenceDevices/0/agentAction"], With(Device("x") with { AgentAction = "Monitor" }));
        Assert.Equal(["name-form /fenceDevices/0/plugParameter"], With(Device("x") with { PlugParameter = "action" }));
        Assert.Contains("fences-nothing /fenceDevices/0/agent", With(Device("x") with { Agent = "fence_heuristics_ping" }));
        var scsi = Device("x") with { Agent = "fence_scsi", Action = FenceAction.Off, Unfence = true };
        Assert.Contains("unfence-unset /fenceDevices/0/unfence", With(scsi with { Unfence = null }));
        Assert.DoesNotContain("unfence-unset /fenceDevices/0/unfence", With(scsi with { Unfence = false }));
        Assert.Equal(["agent-unsupported /fenceDevices/0/agent"], With(scsi));
        Assert.Empty(With(scsi with { PlugParameter = "key", Plugs = new Dictionary<string, string> { ["a"] = "1", ["b"] = "2" } }));
    }

    [Fact]
    public void New_fields_survive_the_round_trip_and_are_absent_when_empty()
    {
        var delays = new Dictionary<string, int> { ["b"] = 2, ["a"] = 1 };
        var text = CanonicalJson.Write(Racks with { FenceDevices = [Device("x") with { NodeDelaysMs = delays }] });
        Assert.Contains("\"nodeDelaysMs\":{\"a\":1,\"b\":2}", text, StringComparison.Ordinal);
        Assert.Equal(text, CanonicalJson.Write(CanonicalJson.Read(text)));
        Assert.DoesNotContain("fenceLevels", CanonicalJson.Write(Racks with { FenceLevels = [] }), StringComparison.Ordinal);
    }

    private static FenceDevice Device(string name) => new() { Name = name, Agent = "fence_apc", Nodes = ["a", "b"] };

    private static FenceLevel Level(string name, params string[] devices) => new() { Name = name, Nodes = ["a"], Devices = devices };

    private static string[] Levels(ClusterTopology topology, string node) =>
        [.. FencePlan.Levels(topology, node).Select(l => string.Join('+', l.Select(d => d.Name)))];

    private static string[] Problems(ClusterTopology topology) =>
    [
        .. TopologyRules.Check(topology).Where(p => p.Pointer.StartsWith("/fence", StringComparison.Ordinal))
            .Select(p => $"{p.Code} {p.Pointer}"),
    ];
}
