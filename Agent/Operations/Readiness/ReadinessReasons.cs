using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Readiness;

/// <summary>Finds why a group would not survive a failure, and picks the remedy, from the simulated coordinator's own reasons.</summary>
internal static class ReadinessReasons
{
    public static (string Reason, Sentence Remedy) ForPath(ClusterStatus status, ClusterTopology topology, HeartbeatPath path)
    {
        if (PathLoss.Spare(topology, path) is { Count: > 0 } spare)
        {
            var without = topology.Nodes.Where(node => !spare.Exists(other => LocalInterfaces.Uses(node, other))).ToList();
            var joined = topology with { Nodes = [.. topology.Nodes.Except(without)] };
            if (without.Count > 0 && PathLoss.Cuts(status, joined, path).Count == 0)
                return (RiskReason.PartialPath, RiskRemedies.PartialPath(string.Join(", ", without.Select(node => node.Name))));
            var names = string.Join(", ", spare.Select(p => p.Name));
            return (RiskReason.PathDown, RiskRemedies.PathDown(names));
        }

        if (topology.Paths.Count > 1)
            return (RiskReason.SameInterface, RiskRemedies.SameInterface(path.Interface));
        return (RiskReason.SinglePath, RiskRemedies.SinglePath);
    }

    public static (string Reason, Sentence Remedy) ForPreviousRule(QuorumChange change) => (RiskReason.QuorumPending,
        RiskRemedies.QuorumPending(string.Join(", ", change.WaitingFor)));

    public static (string Reason, Sentence Remedy) ForNode(
        ClusterStatus status, ClusterTopology topology, FailureOutcome outcome, string lost, string group)
    {
        if (topology.Nodes.Count == 1)
            return (RiskReason.NoOtherNode, RiskRemedies.OneNode);
        if (topology.Groups.Any(declared => declared.Name == group && declared.IsActiveActive()))
            return (RiskReason.LastDirector, RiskRemedies.LastDirector);
        var plan = outcome.Reports.OrderByDescending(r => r.Membership.Quorate).SelectMany(r => r.Placement)
            .FirstOrDefault(p => p.Group == group);
        if (outcome.After[group].Any() || !outcome.Reports.Any(r => r.Membership.Quorate))
            return Unreachable(status, topology, outcome, lost);
        return plan?.WaitingFor switch
        {
            "fencing" => Unfenced(status, topology, plan.WaitingOn ?? lost),
            "maintenance" => InMaintenance(plan.WaitingOn ?? lost),
            "cleanup" => Failed(plan.WaitingOn ?? lost),
            _ when plan?.Candidates.Any(c => ClusterView.Of(status).Group(group)?.FollowsLeader(c.Condition) == true) == true =>
                (RiskReason.Leader, RiskRemedies.Leader),
            _ => Candidates(status, plan?.Candidates ?? [], lost),
        };
    }

    private static (string, Sentence) Unreachable(ClusterStatus status, ClusterTopology topology, FailureOutcome outcome, string lost)
    {
        // Of two equal parts, the one that the lost node belonged to is the rest of the cluster.
        var peers = ClusterView.Of(status).ReportOf(lost)?.Peers ?? [];
        var largest = outcome.Reports.MaxBy(r => (r.Membership.Votes, peers.Any(p => p.Node == r.Node && p.Up)))?.Membership.Partition ?? [];
        var missing = topology.Nodes.Where(n => n.Name != lost && n.Votes > 0 && !largest.Contains(n.Name, StringComparer.Ordinal));
        if (string.Join(", ", missing.Select(n => n.Name)) is { Length: > 0 } names)
            return Missing(names);
        return (FailoverRisk.NoQuorum, RiskRemedies.NoQuorum);
    }

    private static (string, Sentence) Unfenced(ClusterStatus status, ClusterTopology topology, string node)
    {
        var broken = FencePlan.Levels(topology, node).SelectMany(level => level).Select(d => d.Name).Distinct(StringComparer.Ordinal)
            .Where(device => status.Nodes.Any(n => n.Report?.FenceDevices.Any(f => f.Device == device && !f.Ok) == true));
        if (string.Join(", ", broken) is { Length: > 0 } names)
            return (RiskReason.FenceDeviceDown, RiskRemedies.FenceDeviceDown(node, names));
        return (FailoverRisk.NoFencing, RiskRemedies.NoFencing(node));
    }

    /// <summary>What keeps the first node that the topology allows from taking over.</summary>
    private static (string, Sentence) Candidates(ClusterStatus status, IReadOnlyList<CandidateReport> candidates, string lost)
    {
        if (candidates.FirstOrDefault(c => c.Node != lost && c.Reason is not ("no-role" or "not-preferred")) is not { } other)
            return (FailoverRisk.OneNode, RiskRemedies.NoOtherNode);
        return other.Reason switch
        {
            "not-member" => Missing(other.Node),
            "standby" when StandbyCause.Of(status, other.Node) is { } cause =>
                (RiskReason.Standby, StandbyCause.Remedy(cause, other.Node)),
            "standby" => (RiskReason.Standby, RiskRemedies.Standby(other.Node)),
            "maintenance" => InMaintenance(other.Node),
            "failed" or "stopped-by-failure" => Failed(other.Node),
            "condition" or "host" => (RiskReason.Condition, RiskRemedies.Condition(other.Condition, other.Node)),
            "unmanaged" => (RiskReason.Unmanaged, RiskRemedies.Unmanaged),
            "with" or "after" or "apart" or "followers" or "constraint" =>
                (RiskReason.Constraint, RiskRemedies.Constraint(other.Node)),
            _ => (RiskReason.Other, RiskRemedies.Other),
        };
    }

    private static (string, Sentence) Missing(string nodes) =>
        (RiskReason.NodeMissing, RiskRemedies.NodeMissing(nodes));

    private static (string, Sentence) InMaintenance(string node) =>
        (RiskReason.Maintenance, RiskRemedies.Maintenance(node));

    private static (string, Sentence) Failed(string node) =>
        (RiskReason.Failed, RiskRemedies.Failed(node));
}
