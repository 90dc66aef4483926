namespace ClusterPortal.Shared.Contracts;

/// <summary>Who may do what: a viewer reads, an operator acts, an admin changes topology and access.</summary>
public static class Roles
{
    public const string Viewer = "viewer";
    public const string Operator = "operator";
    public const string Admin = "admin";
}

/// <param name="ETag">For If-Match: another one whenever the role or the password changes.</param>
public sealed record UserInfo(string Name, string Role, DateTimeOffset CreatedAt, DateTimeOffset? LastSignIn, string ETag)
{
    /// <value>The clusters to which the role is limited. Absent: the whole portal.</value>
    public IReadOnlyList<string>? Clusters { get; init; }

    /// <value>Lower roles elsewhere, from further groups of a single sign-on user.</value>
    public IReadOnlyList<Grant>? OtherRoles { get; init; }
}

/// <param name="ETag">For If-Match: a token is what it is until it is revoked.</param>
public sealed record TokenInfo(Guid Id, string Name, string Role, DateTimeOffset CreatedAt, DateTimeOffset? ExpiresAt, DateTimeOffset? LastUsed, string ETag)
{
    /// <value>The clusters to which the role is limited. Absent: the whole portal.</value>
    public IReadOnlyList<string>? Clusters { get; init; }
}

/// <param name="Secret">Shown once.</param>
public sealed record CreatedToken(TokenInfo Token, string Secret);

/// <param name="Node">Only this node may use it; null: any node of the cluster's topology.</param>
public sealed record EnrollmentTokenInfo(Guid Id, string Cluster, string? Node, string Kind, DateTimeOffset CreatedAt, DateTimeOffset ExpiresAt, DateTimeOffset? UsedAt, string? UsedBy);

public sealed record CreatedEnrollmentToken(EnrollmentTokenInfo Token, string Secret)
{
    /// <value>The shell command that uses this token; run it on the node as root. It contains the secret.</value>
    public string? Command { get; init; }

    /// <value><see cref="Command"/> for a file: it passes the file's arguments on, such as --replace.</value>
    public string? Script { get; init; }

    /// <value>True: the command installs, enrols and starts the agent. False: it only enrols an installed agent.</value>
    public bool Installs { get; init; }

    /// <value>Where the command expects the portal.</value>
    public string? PortalUrl { get; init; }

    /// <value>The pinned TLS key, as sha256//BASE64; null without HTTPS, or if a certificate authority vouches for the portal.</value>
    public string? Fingerprint { get; init; }
}

/// <summary>One entry of the audit log.</summary>
public sealed record AuditEntry(long Id, DateTimeOffset At, string Who, string What, string? Cluster, string Detail, string Result)
{
    /// <value>The client's address. Absent if the portal acted by itself.</value>
    public string? Address { get; init; }

    /// <value>The API token that was used. Two tokens can have the same name.</value>
    public Guid? TokenId { get; init; }

    public KeyedMessage? KeyedWho { get => KeyedText.Of(Who); init => Who = KeyedText.Link(Who, value); }

    public KeyedMessage? KeyedDetail { get => KeyedText.Of(Detail); init => Detail = KeyedText.Link(Detail, value); }

    public KeyedMessage? KeyedResult { get => KeyedText.Of(Result); init => Result = KeyedText.Link(Result, value); }
}

/// <summary>A row of the revisions page.</summary>
public sealed record RevisionInfo(long Number, DateTimeOffset At, string By, string Why, string Hash, int Changes)
{
    /// <value>Only in the response to the request that saves it: what that stops, restarts or moves, at most 100. Null: nothing.</value>
    public IReadOnlyList<Impact>? Impacts { get; init; }

    public KeyedMessage? KeyedWhy { get => KeyedText.Of(Why); init => Why = KeyedText.Link(Why, value); }
}
