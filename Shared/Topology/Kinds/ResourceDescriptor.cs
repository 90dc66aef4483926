using System.Collections.Frozen;
using ClusterPortal.Shared.Topology.Rules;

namespace ClusterPortal.Shared.Topology.Kinds;

/// <summary>The untyped view of <see cref="ResourceDescriptor{T}"/>.</summary>
internal abstract class ResourceDescriptor
{
    private static readonly FrozenDictionary<Type, ResourceDescriptor> ByType = Resource.Descriptors.ToFrozenDictionary(kind => kind.Type);

    public abstract Type Type { get; }

    /// <value>What each field means, by <c>Type.jsonName</c>.</value>
    public abstract Dictionary<string, string> Fields { get; }

    public static ResourceDescriptor Of(Resource resource) => ByType.GetValueOrDefault(resource.GetType())
        ?? throw new NotSupportedException($"{resource.GetType().Name} has no descriptor. Add one to Resource.Descriptors.");

    public abstract ResourceTraits Traits(Resource resource);

    public abstract void Check(Resource resource, ClusterTopology topology, string at, Findings findings);

    public abstract Resource WithSecrets(Resource resource, SecretPlaces.Fields secrets);

    public abstract Resource WithInterfaces(Resource resource, InterfaceNames names);

    public abstract ManualStep? Start(Resource resource);

    public abstract ManualStep? Stop(Resource resource);

    public abstract Resource Canonical(Resource resource);

    public abstract string? NamelessIdentity(Resource resource);
}

/// <summary>
/// Everything about one resource kind, except how the agent runs it. A kind that omits a decision does not compile; tests find a kind
/// that needs one of the two virtual members and lacks it.
/// </summary>
internal abstract class ResourceDescriptor<T> : ResourceDescriptor
    where T : Resource
{
    public sealed override Type Type => typeof(T);

    public sealed override ResourceTraits Traits(Resource resource) => Traits((T)resource);

    public sealed override void Check(Resource resource, ClusterTopology topology, string at, Findings findings) =>
        Check((T)resource, topology, at, findings);

    public sealed override Resource WithSecrets(Resource resource, SecretPlaces.Fields secrets) => WithSecrets((T)resource, secrets);

    public sealed override Resource WithInterfaces(Resource resource, InterfaceNames names) => WithInterfaces((T)resource, names);

    public sealed override ManualStep? Start(Resource resource) => Start((T)resource);

    public sealed override ManualStep? Stop(Resource resource) => Stop((T)resource);

    public sealed override Resource Canonical(Resource resource) => Canonical((T)resource);

    public sealed override string? NamelessIdentity(Resource resource) => NamelessIdentity((T)resource);

    protected static ResourceTraits When(bool condition, ResourceTraits trait) => condition ? trait : ResourceTraits.None;

    protected static string[] Option(string name, string? value) => value is null ? [] : [name, value];

    protected abstract ResourceTraits Traits(T resource);

    protected abstract void Check(T resource, ClusterTopology topology, string at, Findings findings);

    /// <summary>Passes each field that can hold a secret through <paramref name="secrets"/>. Viewers can read all others.</summary>
    protected abstract T WithSecrets(T resource, SecretPlaces.Fields secrets);

    /// <summary>Passes each interface name through <paramref name="names"/>.</summary>
    protected abstract T WithInterfaces(T resource, InterfaceNames names);

    /// <summary>The start as a plan shows it; null if the plan shows the resource's changes in another way.</summary>
    protected abstract ManualStep? Start(T resource);

    protected abstract ManualStep? Stop(T resource);

    /// <summary>The form that is hashed. A kind with a dictionary sorts it.</summary>
    protected virtual T Canonical(T resource) => resource;

    /// <summary>For a kind whose identity contains its name: what the resource does, so that it is recognised after a rename.</summary>
    protected virtual string? NamelessIdentity(T resource) => null;
}
