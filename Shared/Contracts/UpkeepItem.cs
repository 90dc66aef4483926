namespace ClusterPortal.Shared.Contracts;

/// <summary>Something of the portal's own that does not work, or will stop working unless somebody acts.</summary>
public sealed record UpkeepItem
{
    public const string Token = "token";
    public const string Certificate = "certificate";
    public const string Database = "database";
    public const string Recipient = "recipient";

    /// <summary>The warning of a known end comes so long before it.</summary>
    public static readonly TimeSpan Notice = TimeSpan.FromDays(14);

    /// <value>token, certificate, database or recipient.</value>
    public required string Kind { get; init; }

    /// <value>
    /// The token's name, the major version of PostgreSQL that the database could move to, or the recipient that alerts do not reach, with
    /// a colon and the error; empty for the certificate.
    /// </value>
    public required string Name { get; init; }

    /// <value>When it expires; null for the database and a recipient.</value>
    public DateTimeOffset? EndsAt { get; init; }
}
