using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>A group of which the agent, at its start, could not prove every resource stopped.</summary>
/// <param name="Foreign">No agent has started any of it since the machine booted.</param>
public sealed record UnstoppedGroup(string Group, bool Foreign);
