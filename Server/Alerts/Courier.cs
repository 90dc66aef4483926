using ClusterPortal.Shared.Alerting;

namespace ClusterPortal.Server.Alerts;

/// <summary>Takes one message to one recipient, in the language that the recipient gets.</summary>
public sealed class Courier(MailSender mail, WebhookSender webhooks, Audience audience, IAlertWording words)
{
    /// <exception cref="AlertException">It has not arrived.</exception>
    public Task SendAsync(Recipient to, Alert alert, CancellationToken cancellationToken)
    {
        var isReadByPeople = to.IsMail || new Webhook(to.Address).IsChat;
        var message = isReadByPeople && audience.Settings.IsChinese ? alert.InChinese(words) : alert;
        if (to.IsMail)
            return mail.SendAsync(to.Address, message, cancellationToken);
        return webhooks.SendAsync(to.Address, message, cancellationToken);
    }
}
