using System.Security.Cryptography;
using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Alerting;

/// <summary>A mail address or a webhook.</summary>
public sealed record Recipient(string Address, bool IsMail)
{
    private const int LongestAddress = 2_000;

    public string Key => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Address)));

    public string Shown => IsMail ? Address : Secrets.HideWebhook(Address);

    /// <value>It is an Alertmanager, which wants every change at once, and each open alert again and again.</value>
    public bool NeedsRepeats => !IsMail && new Webhook(Address).NeedsRepeats;

    /// <summary>A cluster's own, without a portal's default recipients.</summary>
    public static IReadOnlyList<Recipient> Of(ClusterTopology topology) =>
    [
        .. topology.Alerts.Mail.Select(m => new Recipient(m, IsMail: true))
            .Union(topology.Alerts.Webhooks.Select(w => new Recipient(w, IsMail: false))),
    ];

    public static Recipient At(string address) => new(address, IsMail: !address.Contains('/', StringComparison.Ordinal));

    /// <summary>What a user has typed, checked by the rules of the topology that it is meant for.</summary>
    public static Answer<Recipient> Parse(string? text, ClusterTopology topology)
    {
        var address = text?.Trim() ?? "";
        var recipient = At(address);
        var problems = TopologyRules.Check(topology with { Alerts = recipient.AddTo(new()) });
        if (address.Length > LongestAddress || address.Contains("/" + TopologyDiff.Blot, StringComparison.Ordinal)
            || problems.Any(p => p.Pointer.StartsWith("/alerts/", StringComparison.Ordinal)))
        {
            return Answers.Not<Recipient>(Codes.Invalid,
                $"A recipient is a mail address or a complete http or https URL, of at most {LongestAddress} characters.");
        }

        return !recipient.IsMail && new Webhook(address).Mistake is { } mistake
            ? Answers.Not<Recipient>(Codes.Invalid, Sentence.Verbatim(mistake))
            : Answers.Ok(recipient);
    }

    public Alerts AddTo(Alerts alerts) =>
        IsMail ? alerts with { Mail = [.. alerts.Mail, Address] } : alerts with { Webhooks = [.. alerts.Webhooks, Address] };

    public override string ToString() => Shown;
}
