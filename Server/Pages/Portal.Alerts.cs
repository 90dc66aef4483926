using ClusterPortal.Client.Model;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Pages;

/// <summary>Recipients, silences and acknowledgements. The calls for the defaults name no cluster, so they need a role for all.</summary>
public sealed partial class Portal
{
    public Task<Answer<ClusterAlerts>> TestAlerts(string cluster, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Operator, actor => alertTest.SendAsync(actor.Name, cluster, cancellationToken));

    public Task<Answer<RecipientTest>> TestRecipient(string cluster, string recipient, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => alertTest.SendToAsync(actor.Name, cluster, recipient, cancellationToken));

    public Task<Answer<RevisionInfo>> AddRecipient(string cluster, string recipient, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => recipients.AddAsync(actor, cluster, recipient, cancellationToken));

    public Task<Answer<RevisionInfo>> RemoveRecipient(
        string cluster, int index, string etag, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => recipients.RemoveAsync(actor, cluster, index, etag, cancellationToken));

    public Task<Answer<ClusterAlerts>> Silence(
        string cluster, string? node, int minutes, string reason, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Operator, actor => silences.StartAsync(actor.Name, cluster, node, minutes, reason, cancellationToken));

    public Task<Answer<ClusterAlerts>> EndSilence(string cluster, string? node, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Operator, actor => silences.EndAsync(actor.Name, cluster, node, cancellationToken));

    public Task<Answer<ClusterAlerts>> Acknowledge(
        string cluster, string key, string note, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Operator, actor => acknowledgements.GiveAsync(actor.Name, cluster, key, note, cancellationToken));

    [FiltersClusters]
    public Task<AlertDefaults> ReadAlertDefaults()
    {
        var settings = Actor.Has(Roles.Viewer) ? audience.Settings : AlertSettings.Initial;
        var shown = settings.DefaultRecipients.Select(address => Recipient.At(address).Shown);
        return Task.FromResult(new AlertDefaults([.. shown], settings.IsChinese, settings.Version));
    }

    public Task<Answer<bool>> AddDefaultRecipient(string recipient, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => alertSettings.AddRecipientAsync(actor.Name, recipient, cancellationToken));

    public Task<Answer<bool>> RemoveDefaultRecipient(int index, long version, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => alertSettings.RemoveRecipientAsync(actor.Name, index, version, cancellationToken));

    public Task<Answer<bool>> SetAlertLanguage(bool isChinese, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => alertSettings.SetLanguageAsync(actor.Name, isChinese, cancellationToken));
}
