using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>
/// The VIPs of a group that are in service here. The driver draws their traffic: it announces those that are clones, attaches those in
/// a cloud, and answers on the probe port. Each message replaces the previous one, and comes before the group's result.
/// </summary>
/// <param name="HasStarted">The group has completed a start.</param>
/// <param name="Adopted">The previous process of this agent served them already.</param>
public sealed record ServedVips(string Group, IReadOnlyList<IpResource> Vips, bool HasStarted, bool Adopted = false);
