using ClusterPortal.Agent.Host.Programs;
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

    public static string DefaultOcfRoot => Environment.GetEnvironmentVariable("OCF_ROOT") ?? "/usr/lib/ocf";
}

internal static class ResourceKinds
{
    /// <summary>Null for addresses and directors, which the agent holds itself.</summary>
    public static IResourceKind? Of(Resource resource, KindSurroundings around) => resource switch
    {
        SystemdResource systemd => SystemdUnit.Of(systemd),
        LsbResource lsb => InitScript.Of(lsb),
        OcfResource { Promotable: true } clone when around.Copies is { } copies => new PromotableCopy(clone, around, copies),
        PrimaryResource role => new PrimaryRole(role, around, around.Copies ?? throw new ArgumentException("No copies.", nameof(around))),
        OcfResource ocf => OcfAgent.Of(ocf, around),
        CommandResource command => Command.Of(command),
        FilesystemResource filesystem => new MountedFilesystem(filesystem),
        VmResource vm => new VirtualMachine(vm),
        RouteResource route => new DeclaredRoute(route, around.Kernel),
        RuleResource rule => new DeclaredRule(rule, around.Kernel),
        _ => null,
    };

    /// <summary>The unit or program that the resource needs and this node lacks; null: none.</summary>
    public static string? Missing(Resource resource) => resource switch
    {
        SystemdResource systemd => SystemdUnit.IsMissing(systemd.Unit) ? SystemdUnit.FullName(systemd.Unit) : null,
        LsbResource lsb => Absent(InitScript.PathOf(lsb.Script)),
        OcfResource ocf => Absent(OcfAgent.PathOf(ocf, KindSurroundings.DefaultOcfRoot)),
        CommandResource command => command.Start.Take(1).Concat(command.Stop.Take(1)).Concat(command.Monitor.Take(1))
            .FirstOrDefault(program => Absent(program) is not null),
        VmResource => Absent("virsh"),
        _ => null,
    };

    private static string? Absent(string program) => ProgramRun.Find(program) is null ? program : null;
}
