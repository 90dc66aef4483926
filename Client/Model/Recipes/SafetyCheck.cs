using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>One line of a new cluster's checklist.</summary>
/// <param name="Key">Names its texts: <c>Safe_</c> and <c>SafeText_</c> plus the key.</param>
/// <param name="Grade">good, warn, or waiting for what only the user can check.</param>
/// <param name="Subject">The paths, groups, nodes or port that the text names.</param>
public sealed record SafetyCheck(string Key, string Grade, string Subject = "")
{
    public bool IsMet => Grade == "good";

    public static IEnumerable<SafetyCheck> All(ClusterTopology topology) =>
        [Paths(topology), Voters(topology), .. Fencing(topology), .. Firewall(topology)];

    /// <summary>The checklist says the same, and how the page can correct it.</summary>
    public static bool Covers(ValidationProblem problem) => problem.Code is "single-path" or "split-risk";

    /// <summary>Paths count as one if they have the same addresses, or if one is on the VIPs' interface beside a unicast path.</summary>
    public static SafetyCheck Paths(ClusterTopology topology)
    {
        var unicast = topology.Paths.Where(p => p.Kind is PathKind.Unicast)
            .Where(p => topology.Nodes.All(n => n.Addresses.Any(a => a.Path == p.Name)))
            .DistinctBy(p => List(topology.Nodes.SelectMany(n => n.Addresses).Where(a => a.Path == p.Name).Select(a => a.Address)),
                StringComparer.Ordinal)
            .ToList();
        var shared = topology.Groups.SelectMany(g => g.Resources).OfType<IpResource>().Select(ip => ip.Interface).OfType<string>();
        var others = topology.Paths.Where(p => p.Kind is not PathKind.Unicast)
            .DistinctBy(p => p.Interface ?? p.Network ?? p.Device, StringComparer.Ordinal)
            .Where(p => !unicast.Exists(u => u.Name == "lan") || !shared.Contains(p.Interface, StringComparer.Ordinal));
        var separate = others.Concat(unicast).Select(p => p.Name).ToList();
        return separate.Count > 1 ? new("Paths", "good", List(separate)) : new("OnePath", "warn");
    }

    private static SafetyCheck Voters(ClusterTopology topology) =>
        topology.Nodes.Where(n => n.Votes > 0).Select(n => n.Name).ToList() is { Count: > 2 } voters ? new("Voters", "good", List(voters))
        : new(topology.Quorum.Policy is QuorumPolicy.TwoNode ? "TwoNode" : "FewVoters", "warn");

    public static IEnumerable<SafetyCheck> Fencing(ClusterTopology topology)
    {
        var groups = topology.Groups.Where(g => g.Resources.Any(GroupTakeover.OutlivesAgent))
            .ToLookup(g => g.Takeover is TakeoverPolicy.Timeout, g => g.Name);
        var sharesDisk = topology.Groups.SelectMany(g => g.Resources).Any(r => r is FilesystemResource { FsType: "ocfs2" or "gfs2" });
        if (groups.Count == 0 && topology.FenceDevices.Count == 0 && !sharesDisk)
            yield return new("NoFencingNeeded", "good");
        if (groups.Contains(true))
            yield return new("Timeout", "warn", List(groups[true]));
        if (!groups.Contains(false))
            yield break;
        var isFenced = topology.FenceDevices.Count > 0 && topology.Nodes.Where(n => n.Roles.Contains(NodeRole.Director))
            .All(n => topology.FenceDevices.Any(d => d.Nodes.Contains(n.Name, StringComparer.Ordinal)));
        yield return new(isFenced ? "Fenced" : "Unfenced", isFenced ? "good" : "warn", List(groups[false]));
    }

    private static IEnumerable<SafetyCheck> Firewall(ClusterTopology topology) =>
        topology.Paths.Where(p => p.Kind is not PathKind.Serial).Select(p => new SafetyCheck("Port", "waiting", $"{p.Port}")).Distinct();

    private static string List(IEnumerable<string> names) => string.Join(", ", names);
}
