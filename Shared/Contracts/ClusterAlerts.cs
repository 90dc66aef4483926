using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>A cluster's open alerts, oldest first, and its latest deliveries, newest first.</summary>
/// <param name="Open">The alerts whose problems last, oldest first.</param>
/// <param name="Deliveries">The latest messages to recipients, newest first.</param>
public sealed record ClusterAlerts(IReadOnlyList<ClusterAlert> Open, IReadOnlyList<AlertDelivery> Deliveries)
{
    public static ClusterAlerts None { get; } = new([], []);

    /// <value>The timed silences, the earliest end first.</value>
    public IReadOnlyList<AlertSilence> Silences { get; set; } = [];

    /// <value>The portal's default recipients, if the cluster has none of its own. Otherwise absent. Webhooks are masked.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? DefaultRecipients { get; init; }
}
