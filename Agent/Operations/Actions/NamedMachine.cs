using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Lets out-of-service and in-service name a real server in place of a node. A node's name always means that node.</summary>
internal static class NamedMachine
{
    /// <summary>With the <see cref="ServerMachine.Name"/>, which is that of the node if the server runs on one.</summary>
    public static OperationRequest Resolve(OperationRequest request, ClusterTopology topology)
    {
        var takesServers = request.Kind is OperationKind.OutOfService or OperationKind.InService;
        if (!takesServers || OtherThanNode(request, topology) is not { } given)
            return request;
        return ServerMachines.Of(topology).Called(given) is [var only] ? request with { Node = only.Name } : request;
    }

    /// <summary>Null: the request is for the planners of nodes.</summary>
    /// <param name="request">From <see cref="Resolve"/>.</param>
    /// <param name="earlier">From the start of an action that another portal has begun.</param>
    public static Answer<ActionPlan>? Plan(OperationRequest request, ClusterView view, Reserves? earlier)
    {
        var topology = view.Status.Topology;
        var machines = ServerMachines.Of(topology);
        if (OtherThanNode(request, topology) is not { } given || !machines.All.Any())
            return null;
        var called = machines.Called(given);
        if (called.Count == 0)
            return Unknown(given, topology);
        if (called.Count > 1)
            return Ambiguous(given, called);
        if (called[0].IsNode)
            return null;

        var planner = new MachinePlanner(view, called[0]);
        return Answers.Ok(request.Kind == OperationKind.OutOfService ? planner.TakeOut(earlier) : planner.Return());
    }

    private static string? OtherThanNode(OperationRequest request, ClusterTopology topology) =>
        topology.Nodes.Any(node => node.Name == request.Node) ? null : request.Node;

    private static Answer<ActionPlan> Unknown(string given, ClusterTopology topology)
    {
        var machines = ServerMachines.Of(topology).All.Select(machine => machine.Name);
        var names = topology.Nodes.Select(node => node.Name).Union(machines, StringComparer.Ordinal);
        return ActionPlanner.Invalid("/node", "unknown-node",
            $"Cluster \"{topology.Name}\" has no node or real server \"{given}\". It has: {NameList.Of(names)}.");
    }

    private static Answer<ActionPlan> Ambiguous(string given, IEnumerable<ServerMachine> machines)
    {
        var addresses = NameList.Of(machines.Select(machine => machine.Address.ToString()));
        return ActionPlanner.Invalid("/node", "unknown-node",
            $"Real servers at several addresses are called \"{given}\": {addresses}. Give the address instead.");
    }
}
