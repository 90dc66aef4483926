namespace ClusterPortal.Shared.Contracts;

/// <summary>How a running group differs from its declaration.</summary>
/// <param name="Unchanged">So many of the declared resources, counted from the first, run as declared.</param>
/// <param name="Previous">The resources that run after those.</param>
public sealed record DeferredEdit(int Unchanged, IReadOnlyList<PreviousResource> Previous);

/// <summary>A resource that runs as an earlier revision declared it.</summary>
/// <param name="Name">Its name in that revision.</param>
/// <param name="Address">Its IP address. Null unless it is a VIP.</param>
public sealed record PreviousResource(string Name, string? Address)
{
    /// <value>It is a director resource, which holds the IPVS table.</value>
    public bool IsDirector { get; init; }

    /// <value>The declared resource that differs from it only in its name or position; null: none.</value>
    public string? DeclaredAs { get; init; }
}
