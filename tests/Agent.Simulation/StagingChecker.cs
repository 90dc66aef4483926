using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Simulation;

/// <summary>
/// A node's own clients get a staged VIP from that node, because the filter leaves the loopback open. So an agent may stage a group at most
/// once for each move that a coordinator has planned to its node.
/// </summary>
internal sealed class StagingChecker
{
    private readonly Dictionary<(string Group, string Node), int> _planned = [];
    private readonly Dictionary<(ulong Incarnation, string Group), (uint Round, int Staged)> _agents = [];

    /// <summary>After each step, with what it wants done.</summary>
    public void Stepped(AgentProcess process, List<Effect> effects)
    {
        foreach (var effect in effects)
        {
            if (effect is SendHeartbeat { Packet: var packet })
                NotePlans(process, packet);
        }

        foreach (var effect in effects)
        {
            if (effect is ProbeGroup { Stages.Count: > 0, Group: var group })
                Stages(process, group);
        }
    }

    private void NotePlans(AgentProcess process, Heartbeat packet)
    {
        foreach (var entry in packet.Groups)
        {
            if (entry.Probe.Round == 0)
                continue;
            var (round, staged) = _agents.GetValueOrDefault((process.Incarnation, entry.Group));
            if (round == entry.Probe.Round)
                continue;
            _agents[(process.Incarnation, entry.Group)] = (entry.Probe.Round, staged);
            // A pair that has lost its ping group still hands groups over, but its status shows no plan.
            if ((Target(process, entry.Group) ?? NamedBy(process, entry)) is { } target)
                _planned[(entry.Group, target)] = _planned.GetValueOrDefault((entry.Group, target)) + 1;
        }
    }

    private void Stages(AgentProcess process, string group)
    {
        var (node, (round, staged)) = (process.Machine.Name, _agents.GetValueOrDefault((process.Incarnation, group)));
        process.Cluster.Exemptions.Excuse(Exemption.CoresChoice);
        if (Target(process, group) == node)
            return; // it coordinates, and has planned that itself
        if (staged >= _planned.GetValueOrDefault((group, node)))
            throw new InvariantException($"{node} adds the VIPs of {group}, which is not moving there (invariant 7)");
        _agents[(process.Incarnation, group)] = (round, staged + 1);
    }

    private static string? NamedBy(AgentProcess process, GroupEntry entry) =>
        entry.StagesOn is { } node ? process.Core.Roster.Names(NodeSet.Of(node)).Single() : null;

    private static string? Target(AgentProcess process, string group) =>
        process.Core.Report(process.Machine.Now).Placement.FirstOrDefault(plan => plan.Group == group)?.Target;
}
