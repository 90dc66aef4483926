using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.CutOver;

/// <summary>
/// Makes the topology of a cluster whose machines have added themselves. Nobody is there to answer the import's questions, so where it
/// fails, the result is an outline: enough to watch the cluster, and marked as incomplete.
/// </summary>
public static class WatchedTopology
{
    public static Sentence NotTakenOver => $"This cluster is only watched, and its agents have no heartbeat keys. Take it over first.";

    public static Sentence NameTaken(string cluster) => $"The cluster \"{cluster}\" exists, and machines cannot add themselves to it. "
        + $"Choose another name, or add the node to its topology.";

    public static Sentence HostNameTaken(string host) => $"A machine named \"{host}\" is in this cluster already. Give this one another "
        + $"host name, or revoke the other with \"clusterportal delete agent {host}\".";

    public static IEnumerable<ValidationProblem> NameProblems(string cluster, string machine) =>
        TopologyRules.Check(OfMachines(cluster, [machine])).Where(problem => problem.Severity == "error");

    /// <summary>Before anything is known of what they run.</summary>
    public static ClusterTopology OfMachines(string cluster, IReadOnlyList<string> machines) => new()
    {
        Name = cluster,
        Incomplete = true,
        Nodes = [.. machines.Select(name => new Node { Name = name, Roles = [NodeRole.Director] })],
        Quorum = machines.Count == 2 ? new() { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true } : new(),
        Paths = [Broadcast("eth0")],
    };

    /// <summary>Always a valid topology, with exactly these machines as its nodes.</summary>
    /// <param name="files">Each below a directory with its machine's name.</param>
    public static ClusterTopology OfFiles(string cluster, IReadOnlyList<string> machines, IReadOnlyList<ImportFile> files)
    {
        var bare = OfMachines(cluster, machines);
        // A pair runs that risk under the previous software too, and its topology is invalid without this.
        var request = new ImportRequest { Name = cluster, Files = files, AcceptSplitRisk = true };
        if (files.Count == 0 || ImportLimits.Check(request) is not null)
            return bare;
        var import = new Import(request, machines);
        var report = import.Report();
        if (report.Topology is { } whole && !TopologyRules.Forbid(report.Problems) && HasExactly(whole, machines))
            return machines.Count > 1 ? whole : whole with { Incomplete = true }; // a take-over must not leave a peer behind
        var outline = Outline(bare, import.Translated);
        ClusterTopology[] mostFirst = [outline, WithoutServices(outline)];
        return mostFirst.FirstOrDefault(IsValid) ?? bare;
    }

    public static bool HasExactly(ClusterTopology topology, IEnumerable<string> machines) =>
        topology.Nodes.Select(node => node.Name).ToHashSet(StringComparer.Ordinal).SetEquals(machines);

    public static IEnumerable<IpResource> VipsOf(ClusterTopology topology) =>
        topology.Groups.SelectMany(group => group.Resources).OfType<IpResource>();

    /// <summary>The VIPs and virtual services of the lines that could be read.</summary>
    private static ClusterTopology Outline(ClusterTopology bare, ClusterTopology read)
    {
        var groups = read.Groups.Where(group => group.Resources.Any(resource => resource is IpResource))
            .Select(group => new Group { Name = group.Name, Resources = [.. group.Resources.Where(IsWatchable)] }).ToList();
        var device = VipsOf(read).Select(vip => vip.Interface).FirstOrDefault(name => name is not null);
        return bare with
        {
            Timing = read.Timing,
            Nodes = [.. bare.Nodes.Select(WithItsInterfaces)],
            Paths = device is null ? bare.Paths : [Broadcast(device)],
            Groups = groups,
            VirtualServices = [.. read.VirtualServices.Where(service => groups.Exists(group => group.Name == service.Group))],
        };

        Node WithItsInterfaces(Node node) => node with { Interfaces = read.Nodes.FirstOrDefault(n => n.Name == node.Name)?.Interfaces };
    }

    private static ClusterTopology WithoutServices(ClusterTopology outline) => outline with
    {
        Timing = new(),
        Groups = [.. outline.Groups.Select(group => group with { Resources = [.. group.Resources.OfType<IpResource>()] })],
        VirtualServices = [],
    };

    private static bool IsWatchable(Resource resource) => resource is IpResource or DirectorResource;

    private static bool IsValid(ClusterTopology topology) => !TopologyRules.Forbid(TopologyRules.CheckChange(topology, stored: null));

    /// <summary>A valid topology needs a path, though observers send no heartbeats.</summary>
    private static HeartbeatPath Broadcast(string device) => new() { Name = "lan", Kind = PathKind.Broadcast, Interface = device };
}
