using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>A group's services run on without a lease.</summary>
/// <param name="Reason">For the stop that follows, unless the group resumes.</param>
/// <param name="Term">Of the view in which the lease ended. No order of that view brings the VIPs back.</param>
internal sealed record GroupHold(StopReason Reason, Instant Since, Instant Until, ulong Term)
{
    /// <summary>The driver has removed the group's VIPs and routes.</summary>
    public bool IsOffNetwork { get; init; }
}
