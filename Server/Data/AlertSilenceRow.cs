using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Data;

/// <summary>A timed silence. The audit log keeps its history.</summary>
public sealed class AlertSilenceRow
{
    public Guid ClusterId { get; init; }

    /// <value>Empty for the whole cluster.</value>
    public required string Node { get; init; }

    public DateTimeOffset? Since { get; init; }

    public DateTimeOffset Until { get; init; }

    public required string Who { get; init; }

    public required string Reason { get; init; }

    internal AlertSilence ToSilence() => new(Node.Length > 0 ? Node : null, Until, Who, Reason) { Since = Since };
}
