using ClusterPortal.Shared.Topology.Kinds;

namespace ClusterPortal.Shared.Topology;

/// <summary>What other projects read from a resource's descriptor.</summary>
public static class ResourceFacts
{
    public static bool Has(this Resource resource, ResourceTraits trait) => (Of(resource).Traits(resource) & trait) == trait;

    /// <summary>Null for a director: a plan lists the changes to its table instead.</summary>
    public static ManualStep? StartStep(this Resource resource) => Of(resource).Start(resource);

    /// <inheritdoc cref="StartStep"/>
    public static ManualStep? StopStep(this Resource resource) => Of(resource).Stop(resource);

    /// <summary>What the resource does, for the kinds whose identity is their name; otherwise null. It can contain secrets.</summary>
    public static string? NamelessIdentity(this Resource resource) => Of(resource).NamelessIdentity(resource);

    private static ResourceDescriptor Of(Resource resource)
    {
        return ResourceDescriptor.Of(resource);
    }
}
