using System.Text.Json.Serialization;

namespace ClusterPortal.Server.Data;

/// <summary>How the portal reaches the mail server for alerts.</summary>
/// <param name="User">Empty if the server needs no login.</param>
public sealed record MailServer(string Host, int Port, string Security, string From, string User, string Password)
{
    public const string StartTls = "starttls";
    public const string Tls = "tls";
    public const string Unencrypted = "none";

    /// <summary>No server, with the port and encryption that a new one most likely has.</summary>
    public static readonly MailServer None = new("", 587, StartTls, "", "", "");

    [JsonIgnore]
    public bool IsSet => Host.Length > 0;

    /// <summary>Leaves out the password, which a record would print.</summary>
    public override string ToString() => FormattableString.Invariant($"{Host}:{Port} {Security} {From} {User}").TrimEnd();
}
