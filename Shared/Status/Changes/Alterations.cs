namespace ClusterPortal.Shared.Status.Changes;

/// <summary>What a revision alters, by name.</summary>
public record Alterations
{
    /// <value>The groups that are added, removed or altered.</value>
    public IReadOnlyList<string> Groups { get; init; } = [];

    /// <value>The resources that are added or altered.</value>
    public IReadOnlyList<string> Resources { get; init; } = [];

    /// <value>The virtual services that are added or altered.</value>
    public IReadOnlyList<string> Services { get; init; } = [];

    /// <value>The fence devices that are added or altered.</value>
    public IReadOnlyList<string> FenceDevices { get; init; } = [];
}
