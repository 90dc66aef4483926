using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>
/// A standby has a reason to test whether the owner forwards a virtual service. It does not do so all the time, because the test counts
/// as a client in the owner's table.
/// </summary>
/// <param name="Test">It blocks.</param>
internal sealed record OwnerDoubt(ClientCheck Check, string Owner, Func<CheckOutcome> Test)
{
    /// <value>The last moment at which the owner is taken to have served. Null: unknown.</value>
    public Instant? ServedAt { get; init; }

    public string Key => $"{Check.Address} through {Owner} {Check.Service?.Name} {Check.Port}";
}
