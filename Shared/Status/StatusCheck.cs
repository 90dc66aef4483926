using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>Which verdicts <c>status --check</c> accepts.</summary>
public static class StatusCheck
{
    public static bool Passes(Verdict? verdict) => verdict?.Grade == "good";
}
