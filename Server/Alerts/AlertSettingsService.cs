using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Alerts;

/// <summary>Changes the default recipients and the language of messages. The caller checks the user's role.</summary>
public sealed class AlertSettingsService(AlertSettingsStore store, Audience audience)
{
    private const int MostRecipients = 20;

    public async Task<Answer<bool>> AddRecipientAsync(string by, string address, CancellationToken cancellationToken)
    {
        var parsed = Recipient.Parse(address, new() { Name = "defaults" });
        if (parsed.Value is not { } added)
            return new(false, parsed.Error);
        var settings = await store.ReadAsync(cancellationToken);
        if (settings.DefaultRecipients.Contains(added.Address, StringComparer.Ordinal))
            return Answers.Not<bool>(Codes.Conflict, $"{added.Shown} is a recipient already.");
        if (settings.DefaultRecipients.Count >= MostRecipients)
            return Answers.Not<bool>(Codes.Invalid, $"The portal has at most {MostRecipients} default recipients. Use a mailing list.");

        var changed = settings with { DefaultRecipients = [.. settings.DefaultRecipients, added.Address] };
        return await ReplaceAsync(changed, by, $"add the default recipient {added.Shown}", cancellationToken);
    }

    /// <param name="index">In the list of that version, because masked webhooks of one host look alike.</param>
    public async Task<Answer<bool>> RemoveRecipientAsync(string by, int index, long version, CancellationToken cancellationToken)
    {
        var settings = await store.ReadAsync(cancellationToken);
        if (settings.Version != version || settings.DefaultRecipients.ElementAtOrDefault(index) is not { } address)
            return Overtaken();
        var changed = settings with { DefaultRecipients = [.. settings.DefaultRecipients.Where(other => other != address)] };
        return await ReplaceAsync(changed, by, $"remove the default recipient {Recipient.At(address).Shown}", cancellationToken);
    }

    public async Task<Answer<bool>> SetLanguageAsync(string by, bool isChinese, CancellationToken cancellationToken)
    {
        var settings = await store.ReadAsync(cancellationToken);
        var detail = isChinese ? (Sentence)$"send messages in Chinese" : $"send messages in English";
        return await ReplaceAsync(settings with { IsChinese = isChinese }, by, detail, cancellationToken);
    }

    private static Answer<bool> Overtaken() =>
        Answers.Not<bool>(Codes.PreconditionFailed, $"Nothing was changed, because someone else has just changed these settings.");

    private async Task<Answer<bool>> ReplaceAsync(AlertSettings settings, string by, Sentence detail, CancellationToken cancellationToken)
    {
        if (!await store.TryReplaceAsync(settings, by, detail, cancellationToken))
            return Overtaken();
        await audience.ReadAsync(cancellationToken);
        return Answers.Ok(true);
    }
}
