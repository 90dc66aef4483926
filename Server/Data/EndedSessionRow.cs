namespace ClusterPortal.Server.Data;

/// <summary>A session that was signed out. It is kept until no copy of its cookie can be valid.</summary>
public sealed class EndedSessionRow
{
    public Guid Id { get; init; }

    public DateTimeOffset EndedAt { get; init; }
}
