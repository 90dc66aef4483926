using System.Globalization;
using ClusterPortal.Client.Model.Services;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model.Actions;

/// <summary>Weighs an action by what it touches now. What then stops or moves is for the portal's plan to say.</summary>
public static class Adviser
{
    /// <summary>The action that takes an operation back; null when there is none.</summary>
    public static OperationRequest? Undo(ClusterOperation operation)
    {
        var server = operation.Subject.Split('/', 2); // service/address:port
        return operation.Kind switch
        {
            OperationKind.OutOfService => new OperationRequest(OperationKind.InService, Node: operation.Subject),
            OperationKind.InService => new OperationRequest(OperationKind.OutOfService, Node: operation.Subject),
            OperationKind.Standby => new OperationRequest(OperationKind.Online, Node: operation.Subject),
            OperationKind.Online => new OperationRequest(OperationKind.Standby, Node: operation.Subject),
            OperationKind.Maintenance => new OperationRequest(OperationKind.EndMaintenance, Node: operation.Subject),
            OperationKind.EndMaintenance => new OperationRequest(OperationKind.Maintenance, Node: operation.Subject),
            OperationKind.Drain => new OperationRequest(OperationKind.Undrain, Service: server[0], RealServer: server[^1]),
            OperationKind.Undrain => new OperationRequest(OperationKind.Drain, Service: server[0], RealServer: server[^1]),
            _ => null,
        };
    }

    /// <summary>A move without a target also ends the pin of an earlier move.</summary>
    public static bool IsRelease(OperationRequest request) =>
        request is { Kind: OperationKind.Release } or { Kind: OperationKind.Move, Target: null };

    /// <summary>The portal's plan gives no reason to ask. A move always has one, because it pins the group.</summary>
    public static bool IsHarmless(OperationRequest request, Answer<TopologyPlan> plan) =>
        request is not { Kind: OperationKind.Move } && plan is { Value: { Impacts: [], Caveats: [], Refusal: null } predicted }
        && (predicted.LatentImpacts.Count == 0 || request.Kind == OperationKind.Standby) // that is what a standby is for
        && (predicted.Notes.Count == 0 || request.Kind != OperationKind.Standby) // a note names the traffic that a standby leaves
        && predicted.Problems.All(problem => problem.Standing == true);

    public static Advice Of(ClusterStatus status, OperationRequest request, DateTimeOffset now) => request.Kind switch
    {
        OperationKind.Standby or OperationKind.Maintenance => OfNode(status, request, now, Grade.Told, quiet: request.Kind == OperationKind.Standby ? Grade.AtOnce : Grade.Told),
        OperationKind.OutOfService or OperationKind.InService => OfMachine(status, request.Kind, request.Node ?? ""),
        OperationKind.Fence or OperationKind.ConfirmFenced => OfNode(status, request with { Node = request.Target }, now, Grade.Typed, Grade.Typed),
        _ when IsRelease(request) => new Advice(Grade.Told, "release", request.Group ?? "", Data(("group", request.Group ?? ""))),
        OperationKind.Move or OperationKind.Restart => OfGroup(status, request, now),
        OperationKind.Drain => OfServer(status, request, now),
        OperationKind.RotateKeys or OperationKind.TakeOver or OperationKind.HandBack =>
            new Advice(Grade.Told, request.Kind, status.Cluster.Name, Data()),
        _ => new Advice(Grade.AtOnce, request.Kind, request.Node ?? request.Group ?? request.RealServer ?? request.Service ?? status.Cluster.Name, Data()),
    };

    private static Advice OfMachine(ClusterStatus status, string kind, string name)
    {
        var isNode = status.Topology.Nodes.Any(node => node.Name == name);
        return new Advice(Grade.Told, isNode ? kind : kind + "-server", name, Data(("node", name)));
    }

    private static Advice OfNode(ClusterStatus status, OperationRequest request, DateTimeOffset now, Grade holding, Grade quiet)
    {
        var node = request.Node ?? "";
        var (addresses, connections) = Consequences.OfLosing(status, node, now);
        var groups = string.Join(", ", Consequences.GroupsOn(status, node, now));
        var data = Data(("node", node), ("addresses", string.Join(", ", addresses)), ("connections", Number(connections)),
            ("groups", groups));
        return addresses.Count > 0 ? new Advice(holding, request.Kind, node, data)
            : groups.Length > 0 ? new Advice(holding, request.Kind + "-groups", node, data)
            : new Advice(quiet, request.Kind + "-quiet", node, data);
    }

    private static Advice OfGroup(ClusterStatus status, OperationRequest request, DateTimeOffset now)
    {
        var group = request.Group ?? "";
        var owner = ClusterView.Of(status, now).OwnerOf(group)
            ?? status.Nodes.FirstOrDefault(n => Consequences.GroupsOn(status, n.Name, now).Contains(group, StringComparer.Ordinal))?.Name;
        var hasVips = ClusterView.Of(status, now).Group(group)?.Addresses.Any() == true;
        var connections = owner is null ? 0 : Consequences.OfLosing(status, owner, now).Connections;
        return owner is null
            ? new Advice(Grade.AtOnce, request.Kind + "-quiet", group, Data(("group", group), ("target", request.Target ?? "")))
            : new Advice(Grade.Told, hasVips ? request.Kind : request.Kind + "-groups", group,
                Data(("group", group), ("node", owner), ("target", request.Target ?? ""), ("connections", Number(connections))));
    }

    /// <summary>A server may go at once while others take its clients.</summary>
    private static Advice OfServer(ClusterStatus status, OperationRequest request, DateTimeOffset now)
    {
        var servers = ServiceRows.Of(status, now).FirstOrDefault(r => r.Name == request.Service)?.Servers ?? [];
        var connections = servers.FirstOrDefault(s => s.Remote == request.RealServer)?.Report?.ActiveConnections ?? 0;
        var others = servers.Count(s => s.Remote != request.RealServer && s.State is "up" or "failing");
        var data = Data(("server", request.RealServer ?? ""), ("service", request.Service ?? ""), ("connections", Number(connections)), ("others", Number(others)));
        return others == 0 ? new Advice(Grade.Told, "drain-last", request.RealServer ?? "", data) : new Advice(Grade.AtOnce, request.Kind, request.RealServer ?? "", data);
    }

    private static string Number(long value) => value.ToString(CultureInfo.InvariantCulture);

    private static Dictionary<string, string> Data(params (string Name, string Value)[] data) => data.ToDictionary(d => d.Name, d => d.Value, StringComparer.Ordinal);
}
