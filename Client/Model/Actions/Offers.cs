using ClusterPortal.Client.Model.Map;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Actions;

/// <summary>The actions that make sense for a node or a group in its present state.</summary>
internal static class Offers
{
    /// <summary>Agents that observe carry none of these out. The actions that undo one of them remain.</summary>
    public static bool HasEffect(ClusterView view, string kind) => !view.IsObserved
        || kind is not (OperationKind.Standby or OperationKind.OutOfService or OperationKind.Maintenance or OperationKind.Drain
            or OperationKind.Restart or OperationKind.RunCheck or OperationKind.SelfTest or OperationKind.Fence
            or OperationKind.ConfirmFenced);

    public static IEnumerable<OperationRequest> ForNode(ClusterStatus status, NodeStatus node, DateTimeOffset now)
    {
        var declared = status.Topology.Nodes.FirstOrDefault(n => n.Name == node.Name);
        var isStandby = declared?.Standby == true || node.Report?.Membership.Standby == true;
        if (declared?.OutOfService is not null)
            yield return new(OperationKind.InService, Node: node.Name);
        else
            yield return new(isStandby ? OperationKind.Online : OperationKind.Standby, Node: node.Name);
        if (declared is not { OutOfService: not null, Standby: true })
            yield return new(OperationKind.OutOfService, Node: node.Name); // also to finish one that has only drained the node
        yield return new(declared?.Maintenance == true ? OperationKind.EndMaintenance : OperationKind.Maintenance, Node: node.Name);
        if (NodeStanding.Of(status, node, now).Word is not ("silent" or "away"))
            yield break;
        if (status.Topology.FenceDevices.Any(device => device.Nodes.Contains(node.Name, StringComparer.Ordinal)))
            yield return new(OperationKind.Fence, Target: node.Name);
        yield return new(OperationKind.ConfirmFenced, Target: node.Name);
    }

    /// <summary>For the whole machine of a real server. Null: the topology does not have it.</summary>
    /// <param name="remote">As address:port.</param>
    public static OperationRequest? ForMachine(ClusterTopology topology, string remote)
    {
        if (ServerMachines.Of(topology).At(remote) is not { } machine)
            return null;
        return new(IsOutOfService(topology, machine.Name) ? OperationKind.InService : OperationKind.OutOfService, Node: machine.Name);
    }

    /// <param name="name">Of a node, or of a machine without an agent.</param>
    public static bool IsOutOfService(ClusterTopology topology, string name)
    {
        if (topology.Nodes.FirstOrDefault(node => node.Name == name) is { } declared)
            return declared.OutOfService is not null;
        return ServerMachines.Of(topology).Called(name) is [{ IsDrained: true }];
    }

    /// <summary>With a move to the two best other nodes. The table of candidates offers the rest.</summary>
    public static IEnumerable<OperationRequest> ForGroup(ClusterView view, GroupRow row)
    {
        var name = row.Declared.Name;
        foreach (var move in (row.Plan?.Candidates ?? []).Select(candidate => Move(row, candidate)).OfType<OperationRequest>().Take(2))
            yield return move;
        if (view.Group(name)?.PinnedTo is not null)
            yield return new(OperationKind.Release, Group: name);
        if (row.Failures > 0 || row.State == GroupState.Blocked)
            yield return new(OperationKind.Cleanup, Group: name);
        if (row.Nodes.Count > 0)
            yield return new(OperationKind.Restart, Group: name);
    }

    public static OperationRequest? Move(GroupRow row, CandidateReport to) =>
        to.Verdict == "possible" && !row.Nodes.Contains(to.Node, StringComparer.Ordinal)
            ? new(OperationKind.Move, Group: row.Declared.Name, Target: to.Node)
            : null;
}
