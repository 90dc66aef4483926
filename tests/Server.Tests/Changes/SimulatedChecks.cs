using System.Text.Json;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Host.Health.Conditions;
using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

internal enum StandingFault
{
    None,
    HealthChecks,

    /// <summary>Those of the first revision, each until it is edited.</summary>
    Conditions,

    /// <summary>The ping groups of the first revision, each until it is edited.</summary>
    Pings,
}

/// <summary>The conditions, pings and tests of fence devices that the simulated agent lacks. Each has its result at once.</summary>
/// <param name="faulty">The node that has the standing fault.</param>
internal sealed class SimulatedChecks(Cluster cluster, string faulty, StandingFault fault)
{
    /// <summary>A condition of this name, and a fence device with this password, work nowhere.</summary>
    public const string Wrong = "mistyped";

    private readonly Dictionary<string, (List<ConditionReport> Conditions, List<PingReport> Pings)> _results = new(StringComparer.Ordinal);
    private readonly bool _failsChecks = fault == StandingFault.HealthChecks && !HasCheckOn(cluster.Topology);
    private HashSet<string>? _failing;
    private TimeSpan _connectedUntil;

    /// <value>The addresses of the real servers that have died. A new set replaces it, so that a client notices.</value>
    public IReadOnlySet<string> DeadServers { get; private set; } = new HashSet<string>(StringComparer.Ordinal);

    /// <value>A drained real server still has a connection.</value>
    public bool HasConnections => cluster.Elapsed < _connectedUntil;

    public bool ReachesServers(string node) => !_failsChecks || node != faulty;

    public bool Reaches(string node, RealServer server) => ReachesServers(node) && !DeadServers.Contains(server.Address);

    public void Kill(string address) => DeadServers = DeadServers.Append(address).ToHashSet(StringComparer.Ordinal);

    public void KeepConnections(TimeSpan time) => _connectedUntil = cluster.Elapsed + time;

    /// <summary>A check of the type on would hide the standing fault, so that no plan could know what its end does.</summary>
    public bool WouldHideFault(ClusterTopology draft) => _failsChecks && HasCheckOn(draft);

    /// <summary>Returns what brings the present faults back, as a rollback of the edit that ended them does.</summary>
    public Action KeepFaults()
    {
        var failing = _failing?.ToList() ?? [];
        return () => _failing?.UnionWith(failing);
    }

    /// <summary>The machine's agent has started, or is about to follow this topology.</summary>
    public void Follow(Machine machine, ClusterTopology topology)
    {
        var tracked = topology.Groups.Where(g => !g.Disabled && topology.Nodes.Any(node => node.Name == machine.Name)
                && Planner.IsCandidate(topology, g, machine.Name))
            .SelectMany(g => GroupConditions.Of(g).Where(c => c.Nodes.Count == 0 || c.Nodes.Contains(machine.Name))
                .Select(c => (Group: g.Name, Condition: c))).ToList();
        if (machine.Name == faulty)
        {
            var present = fault == StandingFault.Conditions ? tracked.ConvertAll(one => Text(one.Condition))
                : fault == StandingFault.Pings ? [.. topology.PingGroups.Select(group => group.Addresses[0])] : [];
            (_failing ??= [.. present]).IntersectWith(present);
        }

        var conditions = tracked.ConvertAll(one =>
            Result(one.Group, one.Condition, one.Condition.Name != Wrong && Works(Text(one.Condition))));
        List<PingReport> pings = [.. topology.PingGroups.Select(group => new PingReport(group.Name, Works(group.Addresses[0]), 1))];
        _results[machine.Name] = (conditions, pings);
        var sums = Eligibility.Of(topology, conditions);
        foreach (var group in sums.Keys.Union(machine.Conditions.Keys, StringComparer.Ordinal).ToList())
            machine.SetCondition(group, sums.GetValueOrDefault(group));
        machine.Agent?.Enqueue(PingScoreChanged.Of(pings, topology.Quorum.PingGroup));

        bool Works(string check) => machine.Name != faulty || !_failing!.Contains(check);
    }

    /// <summary>The simulated agent lists the sum of each group's conditions first. The single results take their place.</summary>
    public NodeReport AddTo(NodeReport report) => report with
    {
        Conditions = [.. _results[report.Node].Conditions, .. report.Conditions.Skip(cluster[report.Node].Conditions.Count)],
        Pings = _results[report.Node].Pings,
        FenceDevices = [.. cluster[report.Node].Topology.FenceDevices.Where(device => device.Nodes.Any(node => node != report.Node))
            .Select(device => new FenceReport(device.Name, device.Parameters.GetValueOrDefault("password") != Wrong, "", report.At))],
    };

    public override string ToString() => $"standing fault of {faulty}: {fault}";

    private static bool HasCheckOn(ClusterTopology topology) =>
        TopologyParts.In(topology.VirtualServices).Any(part => part is HealthCheck { Type: CheckType.On });

    private static ConditionReport Result(string group, NodeCondition condition, bool isWell) => ConditionEffect.Of(group, condition,
        new(isWell != condition.Reverse, $"", Value: isWell ? 0 : -Math.Sign(condition.Weight) * (condition.Reverse ? -1 : 1)));

    private static string Text(NodeCondition condition) => JsonSerializer.Serialize(condition, ContractJson.Default.NodeCondition);
}
