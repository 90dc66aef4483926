using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.WhatIf;

/// <summary>Says why a group would not survive a failure and how to fix that, from the simulated coordinator's own reasons.</summary>
internal static class ReadinessRemedies
{
    public static (string Reason, Sentence Remedy) ForPath(ClusterTopology topology, HeartbeatPath path)
    {
        if (PathLoss.Spare(topology, path) is { Count: > 0 } spare)
        {
            var names = string.Join(", ", spare.Select(p => p.Name));
            return ("path-down", $"The other paths ({names}) do not connect all nodes. Repair them, or add another path.");
        }

        if (topology.Paths.Count > 1)
            return ("same-interface", $"All heartbeat paths use {path.Interface}. Add a path on another interface and switch.");
        return ("single-path", $"It is the only heartbeat path. Add a second path on another interface and switch.");
    }

    public static (string Reason, Sentence Remedy) ForPreviousRule(QuorumChange change) => ("quorum-pending",
        $"Majority quorum takes effect when every node has joined. Install or start the agent on {string.Join(", ", change.WaitingFor)}.");

    public static (string Reason, Sentence Remedy) ForNode(
        ClusterStatus status, ClusterTopology topology, FailureOutcome outcome, string lost, string group)
    {
        if (topology.Nodes.Count == 1)
            return ("one-node", $"The cluster has only one node. Add more nodes.");
        var plan = outcome.Reports.OrderByDescending(r => r.Membership.Quorate).SelectMany(r => r.Placement)
            .FirstOrDefault(p => p.Group == group);
        if (outcome.After[group].Any() || !outcome.Reports.Any(r => r.Membership.Quorate))
            return Unreachable(topology, outcome, lost);
        return plan?.WaitingFor switch
        {
            "fencing" => Unfenced(status, topology, plan.WaitingOn ?? lost),
            "maintenance" => InMaintenance(plan.WaitingOn ?? lost),
            "cleanup" => Failed(plan.WaitingOn ?? lost),
            _ => Candidates(plan?.Candidates ?? [], lost),
        };
    }

    private static (string, Sentence) Unreachable(ClusterTopology topology, FailureOutcome outcome, string lost)
    {
        var largest = outcome.Reports.MaxBy(r => r.Membership.Votes)?.Membership.Partition ?? [];
        var missing = topology.Nodes.Where(n => n.Name != lost && n.Votes > 0 && !largest.Contains(n.Name, StringComparer.Ordinal));
        if (string.Join(", ", missing.Select(n => n.Name)) is { Length: > 0 } names)
            return Missing(names);
        return (FailoverRisk.NoQuorum, $"The other nodes would have no quorum. Add a voting node or a witness.");
    }

    private static (string, Sentence) Unfenced(ClusterStatus status, ClusterTopology topology, string node)
    {
        var broken = FencePlan.Levels(topology, node).SelectMany(level => level).Select(d => d.Name).Distinct(StringComparer.Ordinal)
            .Where(device => status.Nodes.Any(n => n.Report?.FenceDevices.Any(f => f.Device == device && !f.Ok) == true));
        if (string.Join(", ", broken) is { Length: > 0 } names)
            return ("fence-device-down", $"The fence device of {node} ({names}) fails its check. Repair it, or add a second device.");
        return (FailoverRisk.NoFencing, $"Nothing can prove that {node} is off. Add a fence device, use a watchdog (with three voters), "
            + $"or set takeover to timeout if two copies do no harm.");
    }

    /// <summary>What keeps the first node that the topology allows from taking over.</summary>
    private static (string, Sentence) Candidates(IReadOnlyList<CandidateReport> candidates, string lost)
    {
        if (candidates.FirstOrDefault(c => c.Node != lost && c.Reason is not ("no-role" or "not-preferred")) is not { } other)
            return (FailoverRisk.OneNode, $"No other node may run it. Allow another node in the group's preferences or the nodes' roles.");
        return other.Reason switch
        {
            "not-member" => Missing(other.Node),
            "standby" => ("standby", (Sentence)$"{other.Node} is on standby and cannot take over. Bring it online."),
            "maintenance" => InMaintenance(other.Node),
            "failed" or "stopped-by-failure" => Failed(other.Node),
            "condition" or "host" => ("condition", (Sentence)$"{other.Condition} fails on {other.Node}, so it cannot take over. Fix that."),
            "unmanaged" => ("unmanaged", (Sentence)$"An unmanaged group does not fail over. Let the cluster manage it again."),
            "with" or "after" or "apart" or "followers" or "constraint" => ("constraint",
                (Sentence)$"A constraint keeps it from {other.Node}. Relax the constraint, or let the other group fail over too."),
            _ => ("other", (Sentence)$"Simulate this failure on the What if page to see why no node takes over."),
        };
    }

    private static (string, Sentence) Missing(string nodes) =>
        ("node-missing", $"The cluster is already without {nodes}. Bring back the missing nodes or their heartbeat paths.");

    private static (string, Sentence) InMaintenance(string node) =>
        ("maintenance", $"{node} is in maintenance, so nothing moves to or from it. End the maintenance.");

    private static (string, Sentence) Failed(string node) =>
        ("failed", $"The group has failed on {node}. Fix the cause and clear its fail count.");
}
