using System.Globalization;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Alerting;

namespace ClusterPortal.Server.Alerts;

/// <summary>The portal's <c>Mail:</c> settings. If they name a server, they replace all that was entered in the dashboard.</summary>
public sealed class MailSettings(IConfiguration configuration)
{
    private const int SmtpPort = 25;

    /// <summary>Encrypted from the first byte.</summary>
    private const int SubmissionsPort = 465;

    public bool NameServer => Host.Length > 0;

    private string Host => configuration["Mail:Server"] ?? "";

    private string User => configuration["Mail:User"] ?? "";

    /// <exception cref="AlertException">A setting is not valid.</exception>
    public MailServer Read()
    {
        var from = configuration["Mail:From"] ?? $"clusterportal@{Environment.MachineName}";
        return new(Host, Port(), Security(), from, User, configuration["Mail:Password"] ?? "");
    }

    private int Port() => configuration["Mail:Port"] switch
    {
        null or "" => SmtpPort,
        var text when ushort.TryParse(text, CultureInfo.InvariantCulture, out var port) => port,
        var text => throw new AlertException($"Mail:Port is a number up to 65535, not \"{text}\""),
    };

    /// <summary>A password travels unencrypted only if that is asked for.</summary>
    private string Security() => configuration["Mail:Security"] switch
    {
        (MailServer.StartTls or MailServer.Tls or MailServer.Unencrypted) and var chosen => chosen,
        { Length: > 0 } other => throw new AlertException($"Mail:Security is starttls, tls or none, not \"{other}\""),
        _ when Port() == SubmissionsPort => MailServer.Tls,
        _ when User.Length > 0 => MailServer.StartTls,
        _ => MailServer.Unencrypted,
    };
}
