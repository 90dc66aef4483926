using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.State;

/// <summary>A part of the agent that has a section in the node's report.</summary>
internal interface IReportSource
{
    /// <summary>Safe from any thread.</summary>
    NodeReport AddTo(NodeReport report);
}
