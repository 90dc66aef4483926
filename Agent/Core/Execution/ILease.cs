using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>The node's clock, and the end of its lease on that clock.</summary>
public interface ILease
{
    Instant Now { get; }

    Instant End { get; set; }
}
