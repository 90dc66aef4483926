using ClusterPortal.Agent.Simulation;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Core.Tests.Status;

/// <summary>
/// What a portal knows of a simulated cluster. An agent that ends closes its connection. A hung agent and a machine without power do not,
/// so their last reports stay.
/// </summary>
internal sealed class SimulatedPortal(Cluster cluster)
{
    private static readonly DateTimeOffset Epoch = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly Dictionary<string, NodeStatus> _nodes = new(StringComparer.Ordinal);
    private IReadOnlyList<ClusterProblem>? _problems;

    public ClusterView Look()
    {
        var now = Epoch + cluster.Elapsed;
        foreach (var machine in cluster.Machines)
        {
            var last = _nodes.GetValueOrDefault(machine.Name) ?? new NodeStatus { Name = machine.Name, Enrolled = true };
            _nodes[machine.Name] = machine.Healthy
                ? last with { Connected = true, ReportedAt = now, Report = machine.Agent!.Report() with { At = now } }
                : last with { Connected = last.Connected && (!machine.Powered || machine.Agent is not null) };
        }

        var snapshot = new ClusterStatus
        {
            Version = 1,
            At = now,
            Cluster = new(Guid.Empty, cluster.Topology.Name, cluster.Revisions.Count, "", Epoch),
            Topology = cluster.Topology,
            Nodes = [.. cluster.Topology.Nodes.Select(node => _nodes.GetValueOrDefault(node.Name) ?? new() { Name = node.Name })],
        };
        var judged = ClusterView.Judged(snapshot, _problems);
        _problems = judged.Problems;
        return ClusterView.Of(judged);
    }
}
