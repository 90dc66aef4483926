namespace ClusterPortal.Shared.Contracts;

/// <summary>A cluster's open alerts, oldest first, and its latest deliveries, newest first.</summary>
public sealed record ClusterAlerts(IReadOnlyList<ClusterAlert> Open, IReadOnlyList<AlertDelivery> Deliveries)
{
    public static ClusterAlerts None { get; } = new([], []);

    /// <value>The timed silences, the earliest end first.</value>
    public IReadOnlyList<AlertSilence> Silences { get; set; } = [];
}
