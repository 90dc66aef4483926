using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Live;

/// <summary>What a cluster is for, as an icon and a few words.</summary>
public sealed record ClusterKind(string Icon, Phrase Text)
{
    private const int MostNames = 3;

    public static ClusterKind Of(ClusterTopology topology)
    {
        if (topology.VirtualServices.Count > 0)
            return new("split", new("ClusterKind_Lvs", ("n", topology.VirtualServices.Count)));
        var resources = topology.Groups.SelectMany(group => group.Resources).ToList();
        var machines = resources.Count(resource => resource is VmResource);
        if (machines > 0)
            return new("monitor", new("ClusterKind_Machines", ("n", machines)));
        var services = resources.FindAll(resource => !resource.EndsWithLease && resource is not PrimaryResource);
        if (services.Count == 0)
            return OfVips(topology, resources.Count(resource => resource is IpResource));
        return new(IconOf(services[^1]), Phrase.Name(string.Join(", ", services.TakeLast(MostNames).Select(service => service.Name))));
    }

    public static string IconOf(Resource resource) => resource switch
    {
        VmResource => "monitor",
        FilesystemResource => "hard-drive",
        OcfResource { Coordinated: true } => "database",
        CommandResource => "terminal",
        _ => "box",
    };

    /// <summary>The cluster does not start the program behind such VIPs, so only the names of its checks tell what that is.</summary>
    private static ClusterKind OfVips(ClusterTopology topology, int vips)
    {
        var checks = topology.Groups.SelectMany(GroupConditions.Of).Where(condition => condition is not InterfaceCondition)
            .Select(condition => condition.Name).Distinct(StringComparer.Ordinal).Take(MostNames).ToList();
        if (checks.Count == 0)
            return new("network", new("ClusterKind_Vips", ("n", vips)));
        return new("network", new("ClusterKind_CheckedVips", ("checks", string.Join(", ", checks)), ("n", vips)));
    }
}
