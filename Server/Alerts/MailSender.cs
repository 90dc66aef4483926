using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;

namespace ClusterPortal.Server.Alerts;

/// <summary>
/// Sends alerts by SMTP: <c>Mail:Server</c>, <c>Mail:Port</c>, <c>Mail:From</c>, <c>Mail:Security</c> (starttls, tls, none), <c>Mail:User</c>, <c>Mail:Password</c>.
/// A password never goes over a connection that is not encrypted unless that is asked for.
/// </summary>
public sealed class MailSender(IConfiguration configuration)
{
    private const int SmtpPort = 25;

    /// <summary>Encrypted from the first byte.</summary>
    private const int SubmissionsPort = 465;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <exception cref="AlertException">The server did not take it, or none is configured.</exception>
    public async Task SendAsync(string to, Alert alert, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(alert);
        if (configuration["Mail:Server"] is not { Length: > 0 } server)
            throw new AlertException("no mail server is configured: set Mail:Server");
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Timeout);
        try
        {
            using var message = Message(to, alert);
            using var client = new SmtpClient { CheckCertificateRevocation = false }; // as .NET's own clients; authorities of one's own publish no list
            var port = configuration.GetValue("Mail:Port", SmtpPort);
            await client.ConnectAsync(server, port, Security(port), patience.Token);
            if (configuration["Mail:User"] is { Length: > 0 } user)
                await client.AuthenticateAsync(user, configuration["Mail:Password"] ?? "", patience.Token);
            await client.SendAsync(message, patience.Token);
            await client.DisconnectAsync(quit: true, patience.Token);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new AlertException($"{server} did not accept it within {Timeout.TotalSeconds:0} s", e);
        }
        catch (Exception e) when (e is not AlertException && !cancellationToken.IsCancellationRequested) // a wrong setting too: it must not silence the other receivers
        {
            throw new AlertException(e.Message, e);
        }
    }

    private MimeMessage Message(string to, Alert alert)
    {
        var body = new TextPart("plain") { Text = alert.Text() };
        var message = new MimeMessage { Subject = $"{alert.Cluster}: {alert.Lines[0]}", Body = body };
        message.From.Add(MailboxAddress.Parse(configuration["Mail:From"] ?? $"clusterportal@{Environment.MachineName}"));
        message.To.Add(MailboxAddress.Parse(to));
        return message;
    }

    private SecureSocketOptions Security(int port) => configuration["Mail:Security"] switch
    {
        "starttls" => SecureSocketOptions.StartTls,
        "tls" => SecureSocketOptions.SslOnConnect,
        "none" => SecureSocketOptions.None,
        { Length: > 0 } other => throw new AlertException($"Mail:Security is starttls, tls or none, not \"{other}\""),
        _ when port == SubmissionsPort => SecureSocketOptions.SslOnConnect,
        _ => configuration["Mail:User"] is { Length: > 0 } ? SecureSocketOptions.StartTls : SecureSocketOptions.None,
    };
}
