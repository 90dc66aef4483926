using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.Fleet;

/// <summary>The colour of the number of open alerts in the menu.</summary>
public static class AlertUrgency
{
    /// <summary>That of the worst alert which nobody has taken on; plain if all are acknowledged.</summary>
    public static string Of(IEnumerable<ClusterSummary> clusters)
    {
        var waiting = clusters.SelectMany(cluster => Unacknowledged(cluster.OpenAlerts)).ToList();
        if (waiting.Count == 0)
            return "plain";
        return waiting.Exists(alert => GradeOf(alert) == "bad") ? "bad" : "warn";
    }

    public static string GradeOf(ClusterAlert alert) => alert.Data.GetValueOrDefault("severity") == "warning" ? "warn" : "bad";

    /// <summary>Whoever takes a cause on takes its consequences too.</summary>
    private static IEnumerable<ClusterAlert> Unacknowledged(IReadOnlyList<ClusterAlert> open)
    {
        var taken = open.Where(alert => alert.Acknowledgement is not null).Select(alert => alert.Key).ToHashSet(StringComparer.Ordinal);
        return open.Where(alert => !taken.Contains(alert.Key) && !taken.Contains(alert.Data.GetValueOrDefault("follows", "")));
    }
}
