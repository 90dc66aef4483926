using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Alerts;

/// <summary>A mail address or a webhook of a topology.</summary>
public sealed record Recipient(string Address, bool IsMail)
{
    public string Key => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Address)));

    public string Shown => IsMail ? Address : Secrets.HideWebhook(Address);

    public static IReadOnlyList<Recipient> Of(ClusterTopology? topology) => topology is null ? [] :
    [
        .. topology.Alerts.Mail.Select(m => new Recipient(m, IsMail: true))
            .Union(topology.Alerts.Webhooks.Select(w => new Recipient(w, IsMail: false))),
    ];

    public override string ToString() => Shown;
}
