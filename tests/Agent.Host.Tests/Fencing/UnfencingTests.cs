using ClusterPortal.Agent.Host.Resources.Fencing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Fencing;

/// <summary>Node b behind a storage switch.</summary>
public sealed class UnfencingTests : IDisposable
{
    private static readonly Group[] Groups =
    [
        new() { Name = "db", Resources = [new SystemdResource { Name = "postgres", Unit = "postgresql" }] },
        new() { Name = "web", Resources = [new IpResource { Name = "vip", Address = "192.0.2.1" }] },
    ];

    private readonly TemporaryFolder _folder = new();
    private readonly Unfencing _unfencing = new("b", () => { }, _ => { });
    private readonly StandInDevice _switch;
    private ClusterTopology _topology;

    public UnfencingTests()
    {
        _switch = new(_folder, trait: "fabric_fencing");
        _switch.Set("b", "off");
        _topology = Samples.Pair() with { Groups = Groups, FenceDevices = [_switch.With() with { Unfence = true }] };
    }

    private ConditionReport? Condition => _unfencing.Look(_topology, Groups).SingleOrDefault();

    [FoundFact(StandInDevice.Library)]
    public void A_node_that_still_holds_something_stays_cut_off_until_it_has_stopped_it()
    {
        Assert.Equal(("db", ConditionState.Pending), (Condition!.Group, Condition.State));
        Hear(GroupState.Blocked);
        Wait.Until(() => Condition is { RulesOut: true });
        Assert.Equal("switch has fenced this node. It is unfenced once its groups have stopped.", Condition!.Detail);
        Assert.Empty(_switch.Switched);

        Hear(GroupState.Stopped);
        Wait.Until(() => Condition is null);
        Assert.Equal(["on b"], _switch.Switched);
    }

    [FoundFact(StandInDevice.Library)]
    public void A_failed_unfencing_rules_the_node_out_and_says_why()
    {
        _switch.Break();
        Hear(GroupState.Stopped);
        Wait.Until(() => Condition is { RulesOut: true });
        Assert.Matches("^unfencing at switch failed: on: .*the relay is stuck", Condition!.Detail);
    }

    [FoundFact(StandInDevice.Library)]
    public void A_device_that_does_not_ask_for_it_is_never_switched_on()
    {
        _topology = _topology with { FenceDevices = [_switch.With()] };
        Hear(GroupState.Stopped);
        Wait.Until(() => Condition is null);
        Assert.Empty(_switch.Switched);
    }

    [Fact]
    public void A_disk_is_left_alone_unless_unfence_is_set()
    {
        var disk = new FenceDevice { Name = "disk", Agent = "fence_mpath", Nodes = ["a", "b"] };
        using var unfencing = new Unfencing("b", () => { }, _ => { });
        Assert.Empty(unfencing.Look(_topology with { FenceDevices = [disk] }, Groups));
        Assert.Single(unfencing.Look(_topology with { FenceDevices = [disk with { Unfence = true }] }, Groups));
    }

    public void Dispose()
    {
        _unfencing.Dispose();
        _folder.Dispose();
    }

    private void Hear(GroupState db) => _unfencing.Hear(new NodeReport
    {
        Node = "b",
        Incarnation = "",
        Sequence = 0,
        At = default,
        AgentVersion = "",
        Membership = new MembershipReport { Quorate = true, ViewInstalled = true, ViewMembers = ["a", "b"] },
        Groups = [new GroupReport { Group = "db", State = db }, new GroupReport { Group = "web", State = GroupState.Started }],
    });
}
