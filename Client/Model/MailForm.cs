namespace ClusterPortal.Client.Model;

/// <summary>The mail server as the dashboard shows and edits it. It never holds the password.</summary>
public sealed record MailForm
{
    /// <summary>Empty while no server is set up.</summary>
    public string Host { get; set; } = "";

    public string Port { get; set; } = "";

    /// <summary>starttls, tls or none.</summary>
    public string Security { get; set; } = "";

    public string From { get; set; } = "";

    public string User { get; set; } = "";

    public bool HasPassword { get; init; }

    /// <summary>The portal's settings name the server, so the dashboard can only test it.</summary>
    public bool IsFromSettings { get; init; }

    /// <summary>Saving fails if someone else has replaced this version.</summary>
    public long Version { get; init; }
}
