using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>Values of <see cref="PlacementReport.WaitingFor"/>. docs/placement.md describes each.</summary>
public static class WaitReasons
{
    public const string Quorum = "quorum";
    public const string NoCandidate = "no-candidate";
    public const string Cleanup = "cleanup";
    public const string Fencing = "fencing";
    public const string Copy = "copy";
    public const string Watchdog = "watchdog";
    public const string LeaseGrants = "promises";
    public const string Maintenance = "maintenance";
    public const string Reports = "reports";
    public const string Revision = "revision";
    public const string Conditions = "conditions";
    public const string Link = "link";
    public const string Start = "start";
    public const string StopElsewhere = "stop-elsewhere";
    public const string Migration = "migration";
    public const string Dependency = "dependency";
    public const string Dependents = "dependents";
    public const string Apart = "apart";

    /// <summary>Time alone may never end the wait.</summary>
    public static bool NeedsOperator(string? reason) => reason is Cleanup or Fencing or Maintenance or Copy;

    /// <summary>Fencing ends a wait by itself, until the coordinator names a remedy: there is no device, or it has failed.</summary>
    public static bool WaitsForOperator(PlacementReport? plan) =>
        NeedsOperator(plan?.WaitingFor) && plan is not { WaitingFor: Fencing, Remedies: [] };
}
