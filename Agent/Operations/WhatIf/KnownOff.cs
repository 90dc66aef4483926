using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>What the recent events say of an absent node: the cluster has fenced it already, or has seen it shut down.</summary>
internal static class KnownOff
{
    /// <summary>A node that has quorum alone may boot unnoticed, so its fencing counts only for initdead.</summary>
    public static bool Expires(ClusterTopology topology) =>
        topology.Quorum is { Policy: QuorumPolicy.TwoNode or QuorumPolicy.Ping } or { NoQuorum: NoQuorumPolicy.Ignore };

    public static bool WasFenced(ClusterView view, string node) => Last(view, node)?.Kind == EventKind.NodeFenced;

    public static bool HasShutDown(ClusterView view, string node) =>
        Last(view, node) is { Kind: EventKind.AgentStopped } last && last.Data.GetValueOrDefault("reason") != "replaced";

    private static ClusterEvent? Last(ClusterView view, string node) => view.IsReporting(node) ? null
        : view.Status.RecentEvents.Where(e => e.Kind switch
        {
            EventKind.NodeFenced => e.Data.GetValueOrDefault("target") == node,
            EventKind.NodeUp => e.Data.GetValueOrDefault("peer") == node,
            EventKind.AgentStarted or EventKind.AgentStopped => e.Node == node,
            _ => false,
        }).MaxBy(e => e.At);
}
