using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>One look at the host by an observing agent, and what follows from it.</summary>
internal sealed record Observation(string Node, HostFindings Host, IReadOnlyList<Predecessor> Predecessors)
{
    private const int MostLines = 100;

    public static bool AllStandby(ClusterTopology topology) => topology.Groups.Count > 0
        && topology.Nodes.Where(n => topology.Groups.Any(g => NeedsOwner(g) && Planner.IsCandidate(topology, g, n.Name)))
        .ToList() is [_, ..] able
        && able.TrueForAll(n => n.Standby);

    /// <summary>
    /// Whether a node that observes only because of a standby joins now: the standby has ended, or it has nothing to lose. When another
    /// node's standby ends first, this one has to join too, or both would run the group.
    /// </summary>
    public bool EndsObserving(CutOverRecord before, bool standby) => Predecessors.Count == 0 && before.Retired.Count == 0
        && !AllStandby(Host.Topology)
        && (before.AllStandby || (before.Standby && (!standby || (Host.Groups.Count == 0 && !before.HadPredecessor))));

    /// <param name="ipvsObstacle">Why the node cannot balance, if it cannot.</param>
    public CutOverReport Report(bool standby, Sentence? ipvsObstacle) => new()
    {
        Observing = true,
        Predecessors = Predecessor.Names(Predecessors),
        Groups = [.. Host.Groups.Where(g => g.IsComplete && !g.Group.OnEveryMember).Select(g => g.Group.Name)],
        PartialGroups = [.. Host.Groups.Where(g => !g.IsComplete).Select(g => g.Group.Name)],
        Differences = [.. Host.Differences.Take(MostLines).Select(Sentence.Text)],
        Obstacles = [.. Host.Groups.Select(g => Obstacle(g, standby, ipvsObstacle)).OfType<Sentence>()
            .Concat(Host.Unprobed.Where(group => !group.Disabled).Select(group => (Sentence)
                $"The replicated database in {group.Name} cannot be taken over while it runs. See docs/guides/pacemaker.md."))
            .Concat(Host.Topology.Incomplete == true ? [ProblemRemedies.CompleteTopology] : [])
            .Concat(Retirement.Obstacles(Predecessors)).Distinct().Take(MostLines).Select(Sentence.Text)],
    };

    // A voter is a candidate for a group without addresses, but is rarely meant to run it.
    private static bool NeedsOwner(Group group) => group.Resources.Any(r => r.EndsWithLease);

    private Sentence? Obstacle(FoundGroup found, bool standby, Sentence? ipvsObstacle)
    {
        var name = found.Group.Name;
        if (!found.IsComplete)
            return $"The group {name} runs only in part, without {string.Join(", ", found.Missing.Take(10))}. Start or stop all of it.";
        if (!Planner.IsCandidate(Host.Topology, found.Group, Node) || found.Group.Disabled)
            return $"The group {name} runs here, and the topology does not allow that. Change the topology.";
        if (standby)
            return $"The group {name} runs here, and this node is on standby. End the standby first.";
        return found.Group.Resources.Any(r => r is DirectorResource) ? ipvsObstacle : null;
    }
}
