using System.Net;

namespace ClusterPortal.Shared.Topology;

/// <summary>The health check that a condition stands for, whether the topology writes it in full or in a short form.</summary>
/// <param name="Check">With the condition's timeout, and without address and port.</param>
/// <param name="Port">0: it has none.</param>
public sealed record ConditionCheck(NodeCondition Condition, HealthCheck Check, string Address, int Port)
{
    public const string Loopback = "127.0.0.1";

    /// <value>It asks a server on a port, unlike a command, a ping, or a connect check with UDP, which pings.</value>
    public bool AsksPort =>
        Port > 0 && Check is { Type: CheckType.Negotiate } or { Type: CheckType.Connect, Transport: not CheckTransport.Udp };

    public bool IsLoopback => IPAddress.TryParse(Address, out var parsed) && IPAddress.IsLoopback(parsed);

    /// <summary>Null: the condition is no health check.</summary>
    public static ConditionCheck? Of(NodeCondition condition) => condition switch
    {
        PortCondition brief => new(condition, brief.AsCheck(), brief.Address, brief.Port),
        CheckCondition { Check: var check } =>
            new(condition, Asked(check, condition), check.Address ?? Loopback, check.Port ?? CheckServices.Port(check.Service)),
        _ => null,
    };

    /// <summary>The checks of a group that ask a server on the node itself. Others ask a database or a gateway, or must fail.</summary>
    public static IEnumerable<ConditionCheck> OfOwnServers(Group group, ClusterTopology topology) =>
        OfServers(group).Where(one => one.IsLoopback || topology.Nodes.Any(one.Asks));

    public static IEnumerable<ConditionCheck> OfServers(Group group) =>
        GroupConditions.Of(group).Where(condition => !condition.Reverse).Select(Of).OfType<ConditionCheck>().Where(one => one.AsksPort);

    public bool Asks(Node node) => node.Addresses.Any(own => own.Address == Address);

    private static HealthCheck Asked(HealthCheck check, NodeCondition condition) =>
        check with { Address = null, Port = null, TimeoutMs = (int)condition.Timeout.TotalMilliseconds, DynamicWeight = null };
}
