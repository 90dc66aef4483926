using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>The built-in condition of an active-active director: each service without a real server lowers its weight by one.</summary>
public static class DeadServices
{
    public const string Condition = "real-servers";

    /// <summary>A service whose servers are all drained or off is not counted as dead, but gives the director no server either.</summary>
    internal static bool AreAll(ClusterTopology topology, Group group, IEnumerable<ConditionReport> conditions) =>
        conditions.FirstOrDefault(one => one is { Name: Condition, Kind: ConditionReport.HostKind, Weight: < 0 }) is { } dead
        && -dead.Weight >= IpvsCompiler.ServicesOf(topology, group).Count(service => ServerHealth.Candidates(service).Any());
}
