using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Kinds;

/// <summary>What a resource may want to know of the node it is on.</summary>
/// <param name="Node">The node's name.</param>
/// <param name="Nodes">How many nodes the cluster has.</param>
internal sealed record KindSurroundings(IKernel Kernel, string Node, int Nodes)
{
    /// <value>The folder of all OCF agents; the environment variable is the API's own.</value>
    public string OcfRoot { get; init; } = DefaultOcfRoot;

    /// <value>Required for promotable clones and their primary roles.</value>
    public PromotableCopies? Copies { get; init; }

    /// <value>Gives a promotable clone the timeouts that are in force. Its role may stop and start it too.</value>
    public Func<OcfResource, OcfResource> WithTimeouts { get; init; } = clone => clone;

    public static string DefaultOcfRoot => Environment.GetEnvironmentVariable("OCF_ROOT") ?? "/usr/lib/ocf";
}

/// <summary>How this node runs one resource.</summary>
/// <param name="Create">Null for addresses and directors, which the agent holds itself.</param>
/// <param name="Programs">What must be installed.</param>
/// <param name="Unit">The systemd unit that a shutdown would stop out of the group's order.</param>
/// <param name="Directory">The mount point that a shutdown would unmount out of the group's order.</param>
internal sealed record KindSupport(
    Func<KindSurroundings, IResourceKind>? Create, IEnumerable<string> Programs, string? Unit, string? Directory);

internal static class ResourceKinds
{
    public static KindSupport Support(Resource resource) => resource switch
    {
        IpResource or DirectorResource => new(Create: null, [], Unit: null, Directory: null),
        SystemdResource unit => new(_ => SystemdUnit.Of(unit), [], SystemdUnit.FullName(unit.Unit), Directory: null),
        LsbResource lsb => new(_ => InitScript.Of(lsb), [InitScript.PathOf(lsb.Script)], InitScript.UnitOf(lsb), Directory: null),
        OcfResource ocf => new(around => Ocf(ocf, around), [OcfAgent.PathOf(ocf, KindSurroundings.DefaultOcfRoot)],
            Unit: null, ocf.Has(ResourceTraits.Mounts) ? ocf.Parameters.GetValueOrDefault("directory") : null),
        PrimaryResource role => new(around => Role(role, around), [], Unit: null, Directory: null),
        CommandResource command => new(_ => Command.Of(command),
            [.. command.Start.Take(1), .. command.Stop.Take(1), .. command.Monitor.Take(1)], Unit: null, Directory: null),
        FilesystemResource mount => new(_ => new MountedFilesystem(mount), [], Unit: null, mount.Directory),
        VmResource machine => new(_ => new VirtualMachine(machine), ["virsh"], Unit: null, Directory: null),
        RouteResource route => new(around => new DeclaredRoute(route, around.Kernel), [], Unit: null, Directory: null),
        RuleResource rule => new(around => new DeclaredRule(rule, around.Kernel), [], Unit: null, Directory: null),
        _ => throw new NotSupportedException($"The agent cannot run a {resource.GetType().Name}. Add it to ResourceKinds."),
    };

    /// <summary>Null for addresses and directors.</summary>
    public static IResourceKind? Of(Resource resource, KindSurroundings around) => Support(resource).Create?.Invoke(around);

    /// <summary>The unit or program that the resource needs and this node lacks; null: none.</summary>
    public static string? Missing(Resource resource) => resource is SystemdResource { Unit: var unit } && SystemdUnit.IsMissing(unit)
        ? SystemdUnit.FullName(unit)
        : Support(resource).Programs.FirstOrDefault(program => ProgramRun.Find(program) is null);

    private static IResourceKind Ocf(OcfResource ocf, KindSurroundings around) =>
        ocf.Promotable is true && around.Copies is { } copies ? copies.KindOf(ocf, role: null, around) : OcfAgent.Of(ocf, around);

    private static PromotableKind Role(PrimaryResource role, KindSurroundings around) =>
        around.Copies?.KindOf(around.Copies.Find(role.Of), role, around) ?? throw new ArgumentException("No copies.", nameof(around));
}
