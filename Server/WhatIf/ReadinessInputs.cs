using ClusterPortal.Agent.Operations.Readiness;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Status.Diagnosis;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.WhatIf;

/// <summary>A hash of everything that <see cref="ReadinessCheck"/> depends on. Counters and ages are not part of it.</summary>
public static class ReadinessInputs
{
    public static int Of(ClusterStatus status, ClusterTopology topology)
    {
        var hash = new HashCode();
        hash.Add((status.Cluster.Revision, status.RevisionHash, KnownLeases.SecondsLeft(status) is null));
        foreach (var report in ClusterView.Of(status).Reports)
            Add(ref hash, report);
        foreach (var group in ClusterView.Of(status).Groups)
            hash.Add(group.PinnedTo, StringComparer.Ordinal);
        foreach (var last in LastServers.Of(status, topology))
            hash.Add(last);
        foreach (var single in SingleRouters.Of(status, topology))
            hash.Add(single);
        foreach (var (_, test) in StandbyRules.FailedTests(ClusterView.Of(status)))
            hash.Add((test.Group, test.Node, test.Port, test.Failure));
        return hash.ToHashCode();
    }

    private static void Add(ref HashCode hash, NodeReport report)
    {
        hash.Add((report.Node, report.Membership.Standby, report.WatchdogMs));
        hash.Add((report.RevisionNumber, report.Membership.VotesNeeded, report.Membership.VotesTotal));
        foreach (var group in report.Groups)
            hash.Add((group.Group, group.State, group.FailCount));
        foreach (var peer in report.Peers)
        {
            hash.Add((peer.Node, peer.Up));
            foreach (var path in peer.Paths)
                hash.Add(path.State);
        }

        foreach (var condition in report.Conditions)
            hash.Add((condition.Group, condition.Name, condition.RulesOut, condition.Weight));
        foreach (var copy in report.Copies ?? [])
            hash.Add(copy with { Score = null });
        foreach (var ping in report.Pings)
            hash.Add((ping.Group, ping.Reachable));
        foreach (var device in report.FenceDevices)
            hash.Add((device.Device, device.Ok));
    }
}
