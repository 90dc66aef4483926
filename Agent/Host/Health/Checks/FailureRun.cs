using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Health.Checks;

/// <summary>
/// The attempts that have failed in a row. A server that is only slow for a moment fails one or two as well, so its clients are given up
/// only when the run lasts, or when an attempt proves that the server is gone. Pure.
/// </summary>
/// <param name="Began">When the first of them began, in ticks; null: the last attempt passed.</param>
internal readonly record struct FailureRun(long? Began = null, bool IsConclusive = false)
{
    /// <summary>Longer than a garbage collection or a stalled disk. With its defaults, keepalived waits about as long.</summary>
    public static readonly TimeSpan Lasting = TimeSpan.FromSeconds(10);

    /// <param name="began">When the attempt began, in ticks.</param>
    public FailureRun After(CheckOutcome outcome, long began)
    {
        if (outcome.Ok)
            return default;
        var isCertain = outcome.Decisive || outcome.Failure == TestFailure.Refused;
        var hasLasted = Began is { } first && TimeSpan.FromTicks(began - first) + outcome.Took >= Lasting;
        return new FailureRun(Began ?? began, IsConclusive || isCertain || hasLasted);
    }
}
