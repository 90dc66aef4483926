namespace ClusterPortal.Shared.Contracts;

/// <summary>Who may do what: a viewer reads, an operator acts, an admin changes topology and access.</summary>
public static class Roles
{
    public const string Viewer = "viewer";
    public const string Operator = "operator";
    public const string Admin = "admin";
}

/// <param name="Name">The name with which the user signs in.</param>
/// <param name="Role">viewer, operator or admin.</param>
/// <param name="CreatedAt">When the account was created.</param>
/// <param name="LastSignIn">When the user last signed in; null: never.</param>
/// <param name="ETag">For If-Match: another one whenever the role or the password changes.</param>
public sealed record UserInfo(string Name, string Role, DateTimeOffset CreatedAt, DateTimeOffset? LastSignIn, string ETag)
{
    /// <value>The clusters to which the role is limited. Absent: the whole portal.</value>
    public IReadOnlyList<string>? Clusters { get; init; }

    /// <value>Lower roles elsewhere, from further groups of a single sign-on user.</value>
    public IReadOnlyList<Grant>? OtherRoles { get; init; }
}

/// <param name="Id">Names the token in routes and in the audit log. It is not the secret.</param>
/// <param name="Name">The label that it was given.</param>
/// <param name="Role">viewer, operator or admin.</param>
/// <param name="CreatedAt">When it was issued.</param>
/// <param name="ExpiresAt">When it stops being valid; null: never.</param>
/// <param name="LastUsed">About when it was last presented; null: never.</param>
/// <param name="ETag">For If-Match: a token is what it is until it is revoked.</param>
public sealed record TokenInfo(Guid Id, string Name, string Role, DateTimeOffset CreatedAt, DateTimeOffset? ExpiresAt, DateTimeOffset? LastUsed, string ETag)
{
    /// <value>The clusters to which the role is limited. Absent: the whole portal.</value>
    public IReadOnlyList<string>? Clusters { get; init; }
}

/// <param name="Token">The token as it is listed later.</param>
/// <param name="Secret">The bearer token for the Authorization header. It is shown only once.</param>
public sealed record CreatedToken(TokenInfo Token, string Secret);

/// <param name="Id">Identifies the token. It is not the secret.</param>
/// <param name="Cluster">The cluster that it admits a node to.</param>
/// <param name="Node">Only this node may use it; null: any node of the cluster's topology.</param>
/// <param name="Kind">What it enrols: agent, probe, adopt or watch.</param>
/// <param name="CreatedAt">When it was issued.</param>
/// <param name="ExpiresAt">When it stops being valid.</param>
/// <param name="UsedAt">When it was last used; null: not yet.</param>
/// <param name="UsedBy">The node that used it last.</param>
public sealed record EnrollmentTokenInfo(
    Guid Id, string Cluster, string? Node, string Kind, DateTimeOffset CreatedAt, DateTimeOffset ExpiresAt, DateTimeOffset? UsedAt,
    string? UsedBy)
{
    /// <value>How many machines may use it. Absent: one.</value>
    public int? Machines { get; init; }

    /// <value>The nodes that it has enrolled.</value>
    public IReadOnlyList<string> UsedFor { get; init; } = [];

    /// <value>When it was revoked. Absent: it was not.</value>
    public DateTimeOffset? RevokedAt { get; init; }
}

/// <param name="Token">The token as it is listed later.</param>
/// <param name="Secret">What the agent presents to enrol. It is shown only once.</param>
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
/// <param name="Id">Rises with each entry.</param>
/// <param name="At">When it was recorded.</param>
/// <param name="Who">The user, token or agent that acted.</param>
/// <param name="What">The kind of action, as a stable word.</param>
/// <param name="Cluster">The cluster concerned; null: the portal as a whole.</param>
/// <param name="Detail">What was done to what, in English.</param>
/// <param name="Result">Whether the action succeeded, or how else it ended.</param>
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
/// <param name="Number">Rises with each change of the topology, from 1.</param>
/// <param name="At">When it was saved.</param>
/// <param name="By">Who saved it.</param>
/// <param name="Why">The reason that they gave.</param>
/// <param name="Hash">Identifies its content. Nodes report the hash of the revision that they use.</param>
/// <param name="Changes">The number of differences from the previous revision.</param>
public sealed record RevisionInfo(long Number, DateTimeOffset At, string By, string Why, string Hash, int Changes)
{
    /// <value>Only in the response to the request that saves it: what that stops, restarts or moves, at most 100. Null: nothing.</value>
    public IReadOnlyList<Impact>? Impacts { get; init; }

    public KeyedMessage? KeyedWhy { get => KeyedText.Of(Why); init => Why = KeyedText.Link(Why, value); }
}
