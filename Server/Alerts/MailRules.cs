using System.Net;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using MimeKit;

namespace ClusterPortal.Server.Alerts;

/// <summary>Checks a mail server that a user has typed.</summary>
internal static class MailRules
{
    private const int LongestName = 254;
    private const int LongestPassword = 1_000;

    /// <summary>An empty password means the stored one, but only where it has gone before, and encrypted as before.</summary>
    public static MailServer WithKeptPassword(MailServer typed, MailServer stored)
    {
        var isSameLogin = typed with { From = stored.From, Password = stored.Password } == stored;
        return typed.Password.Length == 0 && isSameLogin ? typed with { Password = stored.Password } : typed;
    }

    public static IEnumerable<ValidationProblem> Check(MailServer server)
    {
        if (!IsLine(server.Host, LongestName) || Uri.CheckHostName(server.Host) == UriHostNameType.Unknown)
            yield return Wrong("/host", $"Enter a host name or an IP address without a port, such as mail.example.net.");
        if (server.Port is < 1 or > IPEndPoint.MaxPort)
            yield return Wrong("/port", $"Enter a port from 1 to 65535.");
        if (server.Security is not (MailServer.StartTls or MailServer.Tls or MailServer.Unencrypted))
            yield return Wrong("/security", $"Choose STARTTLS, TLS or no encryption.");
        if (!IsAddress(server.From))
            yield return NoAddress("/from");
        if (!IsLine(server.User, LongestName))
            yield return NoLine("/user", LongestName);
        if (!IsLine(server.Password, LongestPassword))
            yield return NoLine("/password", LongestPassword);
        if (server is { User: "", Password: not "" })
            yield return Wrong("/user", $"Enter the user name that belongs to the password.");
        if (server is { User: not "", Password: "" })
            yield return Wrong("/password", $"Enter the password. A saved one is kept only for the same host, port, encryption and user.");
    }

    public static IEnumerable<ValidationProblem> CheckRecipient(string to) => IsAddress(to) ? [] : [NoAddress("/to")];

    private static bool IsAddress(string text) =>
        IsLine(text, LongestName) && MailboxAddress.TryParse(text, out var mailbox) && mailbox.Domain.Length > 0;

    private static bool IsLine(string text, int longest) => text.Length <= longest && !text.Any(char.IsControl);

    private static ValidationProblem NoAddress(string field) => Wrong(field, $"Enter one mail address, such as ops@example.net.");

    private static ValidationProblem NoLine(string field, int longest) => Wrong(field, $"Enter one line of at most {longest} characters.");

    private static ValidationProblem Wrong(string field, Sentence message) => ValidationProblem.Of(field, Codes.Invalid, message);
}
