namespace ClusterPortal.Server.Data;

/// <summary>
/// Where the current request came from. It flows into the work that the request starts, and from there into audit entries.
/// </summary>
/// <param name="Who">Null: the caller is not signed in, or is signing in.</param>
public sealed record AuditOrigin(string? Who, string? Address, Guid? TokenId)
{
    private static readonly AsyncLocal<AuditOrigin?> Flowing = new();

    public static AuditOrigin? Current
    {
        get => Flowing.Value;
        set => Flowing.Value = value;
    }

    /// <summary>Null for what the portal does by itself, such as a rollback, in work that a user started.</summary>
    public static AuditOrigin? Of(string who) => Current is { } origin && (origin.Who ?? who) == who ? origin : null;
}
