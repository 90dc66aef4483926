using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Shared.Alerting;

/// <summary>Which alert leads a message.</summary>
public static class AlertRank
{
    public static string Severity(this ClusterAlert alert) => alert.Data.GetValueOrDefault("severity", Notice.Warning);

    /// <summary>Clients or data are affected, and somebody is to be told. A partitioned node alone affects neither.</summary>
    public static bool Leads(this ClusterAlert alert) =>
        !alert.Silenced && alert.Severity() == Notice.Critical && alert.Kind != ProblemCode.NodeLost;

    /// <summary>Its message also tells of the failover that it caused, and its end of the failback.</summary>
    public static bool TakesEvents(this ClusterAlert alert) => alert.Leads()
        || (!alert.Silenced
            && alert.Kind is ProblemCode.NodeLost or ProblemCode.GroupFailed or ProblemCode.ConditionFailed or ProblemCode.CannotTakeOver);

    /// <summary>The same for a fault and for all that follows from it.</summary>
    public static string Incident(this ClusterAlert alert) =>
        alert.Data.GetValueOrDefault("follows") ?? ClusterProblem.KeyOf(alert.Kind, alert.Subject, alert.Item);

    /// <summary>Sort key: what clients feel comes first, and among warnings the cause.</summary>
    public static int Of(ClusterAlert alert)
    {
        if (alert.Leads())
            return ClientOutcome.IsOutage(alert.Kind) ? 0 : 1;
        return alert.Data.ContainsKey("follows") ? 3 : 2;
    }
}
