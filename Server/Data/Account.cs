using Microsoft.AspNetCore.Identity;

namespace ClusterPortal.Server.Data;

/// <summary>A person who may sign in.</summary>
public sealed class Account : IdentityUser<Guid>
{
    public required string Role { get; set; }

    /// <value>See <see cref="StoredRights"/>.</value>
    public string? Grants { get; set; }

    /// <value>Issuer and subject of a single sign-on user; null for a local one.</value>
    public string? ExternalId { get; set; }

    public DateTimeOffset CreatedAt { get; init; }

    public DateTimeOffset? LastSignIn { get; set; }
}
