using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model;

/// <summary>Who gets a cluster's alerts, as they may be shown.</summary>
public static class Recipients
{
    /// <summary>Its own, or else the portal's defaults.</summary>
    public static IReadOnlyList<string> Of(ClusterStatus status) =>
        status.Alerts.DefaultRecipients ?? [.. status.Topology.Alerts.Mail, .. status.Topology.Alerts.Webhooks];

    public static bool IsMail(string recipient) => !recipient.Contains('/', StringComparison.Ordinal);

    public static string IconOf(string recipient) => IsMail(recipient) ? "mail" : "webhook";
}
