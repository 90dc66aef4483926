using System.Text;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Alerting;
using MailKit;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;

namespace ClusterPortal.Server.Alerts;

/// <summary>Sends alerts by SMTP. Every failure is an <see cref="AlertException"/>, so that it cannot silence other recipients.</summary>
public sealed class MailSender(MailSettings settings, MailServerStore store)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    public async Task SendAsync(string to, Alert alert, CancellationToken cancellationToken)
    {
        var server = settings.NameServer ? settings.Read() : await StoredAsync(cancellationToken);
        if (!server.IsSet)
            throw new AlertException("no mail server is configured: enter one under Administration, or set Mail:Server");
        await SendThroughAsync(server, to, alert, cancellationToken);
    }

    internal static async Task SendThroughAsync(MailServer server, string to, Alert alert, CancellationToken cancellationToken)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Timeout);
        try
        {
            using var message = Message(server.From, to, alert);
            // Private authorities publish no revocation list, and .NET's own clients check none either.
            using var client = new SmtpClient { CheckCertificateRevocation = false };
            await client.ConnectAsync(server.Host, server.Port, Encryption(server), patience.Token);
            if (server.User.Length > 0)
                await client.AuthenticateAsync(server.User, server.Password, patience.Token);
            await client.SendAsync(message, patience.Token);
            await client.DisconnectAsync(quit: true, patience.Token);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new AlertException($"{server.Host} did not accept it within {Timeout.TotalSeconds:0} s", e);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new AlertException(WithoutPassword(e.Message, server));
        }
    }

    /// <summary>A server's refusal may quote the login, also as AUTH PLAIN and AUTH LOGIN encode it.</summary>
    internal static string WithoutPassword(string reply, MailServer server)
    {
        if (server.Password.Length == 0)
            return reply;
        string[] forms = [Encoded($"\0{server.User}\0{server.Password}"), Encoded(server.Password), server.Password];
        return forms.Aggregate(reply, (text, form) => text.Replace(form, "***", StringComparison.Ordinal));

        static string Encoded(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
    }

    private static MimeMessage Message(string from, string to, Alert alert)
    {
        var body = new TextPart("plain") { Text = alert.Text() };
        var message = new MimeMessage { Subject = $"{alert.Cluster}: {alert.Subject()}", Body = body };
        message.From.Add(MailboxAddress.Parse(from));
        message.To.Add(MailboxAddress.Parse(to));
        return message;
    }

    private static SecureSocketOptions Encryption(MailServer server) => server.Security switch
    {
        MailServer.Unencrypted => SecureSocketOptions.None,
        MailServer.Tls => SecureSocketOptions.SslOnConnect,
        _ => SecureSocketOptions.StartTls,
    };

    private async Task<MailServer> StoredAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await store.ReadAsync(cancellationToken)).Server;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new AlertException("the portal could not read its mail server from the database", e);
        }
    }
}
