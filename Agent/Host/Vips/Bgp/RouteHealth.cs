using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Vips.Bgp;

/// <summary>
/// Whether the node can announce one address family. The nodes notice a shared router's failure and return at different times, so each
/// change passes through Settling, in which the node neither loses a group nor attracts one.
/// </summary>
/// <param name="Lack">As of the last poll.</param>
/// <param name="Since">When the last poll's result was first seen.</param>
internal sealed record RouteHealth(ConditionState State, Sentence? Lack, Instant Since)
{
    public static readonly RouteHealth Unknown = new(ConditionState.Pending, null, Instant.Past);

    private static readonly TimeSpan Confirmation = TimeSpan.FromSeconds(1);

    public Sentence Detail => Lack ?? (State == ConditionState.Pending ? (Sentence)$"no result yet" : $"available again");

    public RouteHealth After(Sentence? lack, Instant now)
    {
        var (state, delay) = lack is null ? (ConditionState.Passing, HostNeeds.Steady) : (ConditionState.Failing, Confirmation);
        var since = State != ConditionState.Pending && (lack is null) != (Lack is null) ? now : Since;
        return new(now >= since + delay ? state : ConditionState.Settling, lack, since);
    }
}
