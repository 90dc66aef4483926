using System.Diagnostics.CodeAnalysis;

namespace ClusterPortal.Server.Data;

/// <summary>A cluster; its revisions hang on it. A deleted one keeps its history and frees its name.</summary>
public sealed class ClusterRow
{
    public Guid Id { get; init; }

    public required string Name { get; init; }

    public DateTimeOffset CreatedAt { get; init; }

    public DateTimeOffset? DeletedAt { get; set; }

    /// <value>The newest revision's number.</value>
    public long Head { get; set; }

    /// <value>Rises with each change of this row: of two readings the higher is newer.</value>
    public long Version { get; set; }

    /// <value>The revision that last changed who votes, or how much.</value>
    public long VotersSince { get; set; }

    /// <value>The highest revision of this database's history that an agent has reported.</value>
    public long Applied { get; set; }

    /// <value>JSON: each agent whose revision is missing here and could not be recovered, with that number. Null: none.</value>
    public string? UnknownRevisions { get; set; }

    /// <value>JSON: a list of <see cref="FormerMark"/>. Null: none.</value>
    public string? FormerMarks { get; set; }

    /// <value>The number of <see cref="Trial.Base"/> while the newest revision is on trial; null: it is in force everywhere.</value>
    public long? TrialBase { get; set; }

    /// <value>The nodes that have been given the revision on trial.</value>
    public List<string> Released { get; set; } = [];

    /// <value>Its machines have added themselves, and nobody has begun a take-over. See <see cref="WatchersView"/>.</value>
    public bool IsWatched { get; set; }

    /// <value>PKCS#8 of the ECDSA P-256 key that signs revisions, sealed by data protection.</value>
    public required string SealedSigningKey { get; init; }

    /// <value>SubjectPublicKeyInfo of the same key, base64.</value>
    public required string PublicKey { get; init; }

    /// <value>The heartbeat key ring as JSON, sealed by data protection.</value>
    public required string SealedKeyRing { get; set; }
}

/// <summary>One committed version of a topology. A trigger forbids UPDATE and DELETE.</summary>
public sealed class RevisionRow
{
    public Guid ClusterId { get; init; }

    public long Number { get; init; }

    /// <value>The text that was hashed: sealed, unless an earlier release stored it.</value>
    public required string Document { get; init; }

    public required string Hash { get; init; }

    public required string PreviousHash { get; init; }

    public required string Signature { get; init; }

    public required string By { get; init; }

    public required string Why { get; init; }

    /// <value>Its <see cref="Shared.Contracts.KeyedMessage"/> as JSON; null in revisions of the first release.</value>
    public string? KeyedWhy { get; init; }

    public DateTimeOffset At { get; init; }

    /// <value>How many differences to the revision before.</value>
    public int Changes { get; init; }
}

/// <summary>One entry of the audit log, chained to the one before by its hash. A trigger forbids UPDATE and DELETE.</summary>
public sealed class AuditRow
{
    public long Id { get; init; }

    public DateTimeOffset At { get; init; }

    public required string Who { get; init; }

    public required string What { get; init; }

    public string? Cluster { get; init; }

    public required string Detail { get; init; }

    public required string Result { get; init; }

    /// <value>Keys and arguments of the texts as JSON, exactly as it was hashed; null in entries of the first release.</value>
    public string? Keyed { get; init; }

    /// <value>The client's address; null if the portal acted by itself.</value>
    public string? Address { get; init; }

    public Guid? TokenId { get; init; }

    public required string PreviousHash { get; init; }

    public required string Hash { get; init; }
}

/// <summary>An enrolled agent (or the client probe).</summary>
public sealed class AgentRow
{
    public Guid Id { get; init; }

    public Guid ClusterId { get; init; }

    public required string Node { get; init; }

    /// <value>agent or probe.</value>
    public required string Kind { get; init; }

    /// <value>SubjectPublicKeyInfo, base64.</value>
    public required string PublicKey { get; init; }

    public DateTimeOffset EnrolledAt { get; init; }

    public DateTimeOffset? RevokedAt { get; set; }
}

public sealed class EnrollmentTokenRow
{
    public Guid Id { get; init; }

    /// <value>Empty if <see cref="AgentKinds.MayCreateCluster"/>.</value>
    public Guid ClusterId { get; init; }

    /// <value>The cluster's name, if <see cref="AgentKinds.MayCreateCluster"/>.</value>
    public string? Adopts { get; init; }

    public string? Node { get; init; }

    public required string Kind { get; init; }

    /// <value>SHA-256 of the secret. It has 256 random bits, so a fast hash is enough.</value>
    [SuppressMessage("Performance", "CA1819", Justification = "a column")]
    public required byte[] Hash { get; init; }

    public required string CreatedBy { get; init; }

    public DateTimeOffset CreatedAt { get; init; }

    public DateTimeOffset ExpiresAt { get; init; }

    public DateTimeOffset? UsedAt { get; set; }

    /// <value>The node that used it last.</value>
    public string? UsedBy { get; set; }

    /// <value>How many machines may use it, each as the node that it is recognised as. Null: one, as the node that it names.</value>
    public int? Machines { get; init; }

    /// <value>The nodes that it has enrolled.</value>
    public List<string> UsedFor { get; init; } = [];

    public DateTimeOffset? RevokedAt { get; init; }
}

public sealed class ApiTokenRow
{
    public Guid Id { get; init; }

    public required string Name { get; init; }

    public required string Role { get; init; }

    /// <value>See <see cref="StoredRights"/>.</value>
    public string? Grants { get; init; }

    /// <value>For a token that a portal writes to a file at each start: which portal and file.</value>
    public string? Slot { get; init; }

    [SuppressMessage("Performance", "CA1819", Justification = "a column")]
    public required byte[] Hash { get; init; }

    public DateTimeOffset CreatedAt { get; init; }

    public DateTimeOffset? ExpiresAt { get; init; }

    public DateTimeOffset? LastUsed { get; set; }
}

/// <summary>A one-time link that signs its bearer in.</summary>
public sealed class SignInLinkRow
{
    public Guid Id { get; init; }

    [SuppressMessage("Performance", "CA1819", Justification = "a column")]
    public required byte[] Hash { get; init; }

    /// <value>The account's name; the account is made when it is not there.</value>
    public required string Name { get; init; }

    public required string Role { get; init; }

    /// <value>See <see cref="StoredRights"/>.</value>
    public string? Grants { get; init; }

    /// <value>Null in links of the first release.</value>
    public string? CreatedBy { get; init; }

    public DateTimeOffset ExpiresAt { get; init; }

    public DateTimeOffset? UsedAt { get; set; }
}

public sealed class EventRow
{
    public long Id { get; init; }

    public Guid ClusterId { get; init; }

    /// <value>Null for what the portal itself says.</value>
    public Guid? AgentId { get; init; }

    public required string Node { get; init; }

    /// <value>The agent's own sequence.</value>
    public long? Sequence { get; init; }

    /// <value>Hybrid logical clock, microseconds.</value>
    public long Order { get; init; }

    public DateTimeOffset At { get; init; }

    public required string Kind { get; init; }

    public int Severity { get; init; }

    /// <value>A JSON object of strings.</value>
    public required string Data { get; init; }

    /// <value>A JSON object with the key and arguments of each value that is a message; null if none is.</value>
    public string? KeyedData { get; init; }

    /// <value>When it is to be sent as an alert, by the database's clock; null: never, or it is queued already.</value>
    public DateTimeOffset? AlertDue { get; init; }
}

/// <summary>The answer to a POST that carried an Idempotency-Key, kept for a day.</summary>
public sealed class IdempotencyRow
{
    public required string Who { get; init; }

    public required string Key { get; init; }

    public required string Path { get; init; }

    public required string BodyHash { get; init; }

    public DateTimeOffset At { get; init; }

    /// <value>0 while the first request is under way.</value>
    public int Status { get; set; }

    /// <value>Content type, location and body as JSON, sealed: an answer may hold a secret that is shown once.</value>
    public string? SealedAnswer { get; set; }
}

public sealed class DataProtectionKeyRow
{
    public required string Name { get; init; }

    public required string Xml { get; init; }
}
