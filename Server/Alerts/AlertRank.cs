using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Alerts;

/// <summary>Which alert leads a message.</summary>
internal static class AlertRank
{
    /// <summary>One that a portal before 0.3.0 opened has none in its data.</summary>
    public static string Severity(this ClusterAlert alert) =>
        alert.Data.GetValueOrDefault("severity", ClientOutcome.IsOutage(alert.Kind) ? Notice.Critical : Notice.Warning);

    /// <summary>Clients or data are affected, and somebody is to be told. A partitioned node alone affects neither.</summary>
    public static bool Leads(this ClusterAlert alert) =>
        !alert.Silenced && alert.Severity() == Notice.Critical && alert.Kind != ProblemCode.NodeLost;

    /// <summary>Sort key: what clients feel comes first.</summary>
    public static int Of(ClusterAlert alert) => !alert.Leads() ? 2 : ClientOutcome.IsOutage(alert.Kind) ? 0 : 1;
}
