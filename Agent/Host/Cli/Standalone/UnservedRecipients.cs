using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli.Standalone;

/// <summary>The recipients that no agent can ever reach. A new one is refused. A stored or imported one is kept.</summary>
internal static class UnservedRecipients
{
    public const string NoMail = "Only a portal sends mail. Without one, use a webhook or alerts.command.";

    /// <param name="stored">Null: the cluster is new, and its topology may be an import or a backup.</param>
    public static IEnumerable<ValidationProblem> Of(ClusterTopology topology, ClusterTopology? stored)
    {
        foreach (var (i, address) in topology.Alerts.Mail.Index())
            yield return new(Pointer("mail", i), "needs-portal", NoMail, SeverityOf(address, stored?.Alerts.Mail));
        foreach (var (i, url) in topology.Alerts.Webhooks.Index())
        {
            if (Uri.TryCreate(url, UriKind.Absolute, out _) && new Webhook(url).Mistake is { } mistake)
                yield return new(Pointer("webhooks", i), "not-a-url", mistake, SeverityOf(url, stored?.Alerts.Webhooks));
        }
    }

    private static string Pointer(string list, int index) => FormattableString.Invariant($"/alerts/{list}/{index}");

    private static string SeverityOf(string recipient, IReadOnlyList<string>? stored) =>
        stored?.Contains(recipient, StringComparer.Ordinal) == false ? "error" : "warning";
}
