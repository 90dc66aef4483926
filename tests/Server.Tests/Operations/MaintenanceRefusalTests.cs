using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Tests.Operations;

/// <summary>Nothing is started, stopped or moved on a node in maintenance, so an action that needs that is refused at once.</summary>
public sealed class MaintenanceRefusalTests
{
    public static TheoryData<string, string?, string?, string?> Actions => new()
    {
        { OperationKind.Standby, "lb1", null, null },
        { OperationKind.Restart, null, "vip", null },
        { OperationKind.Move, null, "vip", "lb2" },
    };

    [Theory]
    [MemberData(nameof(Actions))]
    public void The_owner_is_in_maintenance(string kind, string? node, string? group, string? target)
    {
        var refusal = new ActionPlanner(new(kind, node, Group: group, Target: target), InMaintenance("lb1")).Plan().Error;

        Assert.Equal(Codes.Conflict, refusal?.Code);
        Assert.Contains("lb1 is in maintenance", refusal!.Message);
    }

    [Fact]
    public void A_node_without_groups_may_go_on_standby() =>
        Assert.Null(new ActionPlanner(new(OperationKind.Standby, "lb2"), InMaintenance("lb2")).Plan().Error);

    private static ClusterStatus InMaintenance(string node) => Pictures.Healthy(Samples.Topology("web"), "lb1")
        .With(node, report => report with { Membership = report.Membership with { Maintenance = true } });
}
