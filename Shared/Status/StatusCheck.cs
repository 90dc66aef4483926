using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>Which verdicts <c>status --check</c> accepts.</summary>
public static class StatusCheck
{
    /// <summary>It ranks last, so it is a verdict's reason only if nothing else is wrong.</summary>
    internal const string NoPing = "no-ping";

    /// <summary>A VIP that only drops ping is a warning, but it still serves, so the check passes.</summary>
    public static bool Passes(Verdict? verdict) => verdict?.Grade == "good" || verdict?.Data.GetValueOrDefault("reason") == NoPing;
}
