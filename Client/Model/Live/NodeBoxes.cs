using ClusterPortal.Client.Model.Map;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Live;

/// <summary>The clients and the nodes on the traffic's path.</summary>
/// <param name="services">Their rates add up to those of the nodes.</param>
internal sealed class NodeBoxes(ClusterStatus status, DateTimeOffset now, List<PathBox> services)
{
    private const string ClientsKey = "clients";

    private readonly ClusterView _view = ClusterView.Of(status, now);

    /// <summary>A clone without a VIP is drawn as its copies, behind the nodes.</summary>
    public static bool IsEntry(GroupView group) => !group.Declared.OnEveryMember || HasVip(group);

    /// <summary>What the node's box says. The other pages use the same words.</summary>
    public static BoxState StateOf(ClusterStatus status, NodeStatus node, DateTimeOffset now)
    {
        var state = new NodeBoxes(status, now, services: []).Node(node).State;

        // Only in the picture is it certain that such a node is not a real server too.
        return state.Text.Key == "Path_Member" ? state with { Text = new("Node_member") } : state;
    }

    public Phrase Heading()
    {
        if (_view.IsObserved || _view.Quorum is not { } quorum)
            return new("Nav_Nodes");
        return new(_view.HasQuorum ? "Path_Quorum" : "Path_NoQuorum", ("votes", quorum.Votes), ("total", quorum.VotesTotal));
    }

    /// <summary>One box, or none in a cluster without VIPs.</summary>
    public List<PathBox> Clients()
    {
        if (!_view.Groups.Any(HasVip))
            return [];
        var wanted = _view.Groups.Where(group => group.IsWanted && group.Addresses.Any()).ToList();
        var level = _view.Levels.OfCluster();
        var rate = services.Sum(service => service.Rate);
        var hasTraffic = rate > 0 && level >= ServiceLevel.Partial;
        var title = hasTraffic ? new Phrase("Path_Rate", ("n", Ages.Short((ulong)rate))) : new("Path_Clients");
        var unheld = wanted.Where(group => GroupRows.SeesAll(_view, group)).SelectMany(group => group.Addresses)
            .Where(vip => !_view.HoldersOf(vip).Any() && !_view.PendingAddresses.Contains(vip));
        var state = new BoxState(Grades.Of(level), level switch
        {
            ServiceLevel.EstimatedDown => "Level_Down",
            ServiceLevel.Unmeasured => "Served_unverified",
            _ => "Level_" + level,
        });
        return [new(ClientsKey, title, state, BoxSize.TwoLines) { Icon = "globe", Vips = [.. unheld] }];
    }

    /// <summary>A node that is only a real server has its box among those.</summary>
    public List<PathBox> Nodes()
    {
        var hosts = new ServerNodes(status.Topology);
        var realServers = status.Topology.VirtualServices.SelectMany(service => service.RealServers);
        var serving = realServers.Select(hosts.Of).ToHashSet(StringComparer.Ordinal);
        return [.. status.Nodes.Where(node => status.Topology.MayDirect(node.Name) || !serving.Contains(node.Name)).Select(Node)];
    }

    private static bool HasVip(GroupView group) => group.Declared.Resources.Any(resource => resource is IpResource);

    private static bool Owns(string node, GroupView group) => group.Owners.Contains(node, StringComparer.Ordinal);

    /// <summary>Whether the previous software would take over is not known for certain, so no node is called ready.</summary>
    private static BoxState StateOfWatched(WatchReport watch, bool isActive)
    {
        if (watch.Fault is not null)
            return new("warn", "Path_Unfit");
        return new("good", isActive ? "Path_Active" : "Path_Backup");
    }

    private bool RunsTwice(GroupView group) =>
        group is { Owners.Count: > 1, Declared.OnEveryMember: false } && !Watching.IsChanging(_view, group.Name);

    private PathBox Node(NodeStatus node)
    {
        var name = node.Name;
        var groups = _view.Groups.Where(IsEntry)
            .Where(group => Owns(name, group) || ClusterJudge.MayRun(status.Topology, group.Declared, name)).ToList();
        var isActive = groups.Exists(group => FlowTo(name, group) == Flow.Carries);
        var state = StateInMove(node) ?? StateAtRest(node, groups, isActive);
        var flows = groups.Where(HasVip).Select(group => FlowTo(name, group)).ToList();
        var directed = services.Where(service => service.Sources.Any(source => source.Key == name));
        return new(name, Phrase.Name(name), state, groups.Count > 0 ? BoxSize.ThreeLines : BoxSize.TwoLines)
        {
            Icon = state.Text.Key switch { "Node_silent" or "Node_away" => "server-off", "Path_Member" => "scale", _ => "server" },
            IsActive = isActive,
            Section = "nodes/" + Uri.EscapeDataString(name),
            Subject = node,
            Vips = [.. _view.AddressesOn(name)],
            Groups = [.. groups.Where(group => Owns(name, group) && !HasVip(group)).Select(group => group.Name)],
            Checks = NodeCheck.On(_view, name),
            Rate = directed.Sum(service => service.Rate / service.Sources.Count),
            Sources = flows.Count > 0 ? [new(ClientsKey, flows.Max())] : [],
        };
    }

    private BoxState? StateInMove(NodeStatus node)
    {
        var leaving = _view.Moves.Where(move => move.From == node.Name).ToList();
        if (_view.Moves.Any(move => move.To == node.Name))
            return new("busy", "Path_TakingOver");
        if (leaving.Exists(move => move.Cause == OrderCause.NodeLost))
            return new("bad", "Node_silent");
        if (leaving.Exists(move => move.IsFailover))
            return new("bad", "Group_failed");
        var isBystander = _view.Moves.Count > 0 && leaving.Count == 0;
        return isBystander && NodeStanding.Of(status, node, now).Word == "no-quorum" ? new("busy", "Path_Electing") : null;
    }

    private BoxState StateAtRest(NodeStatus node, List<GroupView> groups, bool isActive)
    {
        if (groups.Exists(group => RunsTwice(group) && Owns(node.Name, group)))
            return new("bad", "Path_Twice");
        if (_view.ReportOf(node.Name)?.CutOver?.Watch is { } watch)
            return StateOfWatched(watch, isActive);
        var standing = NodeStanding.Of(status, node, now);
        if (standing.Grade != "good")
            return new(standing.Grade, "Node_" + standing.Word);
        if (isActive)
            return new("good", "Path_Active");
        if (groups.Exists(group => group.Unfit.Any(candidate => candidate.Node == node.Name)))
            return new("warn", "Path_Unfit");
        return new("good", groups.Count > 0 ? "Path_Ready" : "Path_Member");
    }

    private Flow FlowTo(string node, GroupView group)
    {
        if (_view.Moves.Any(move => move.Group == group.Name && move.From == node && move.IsFailover))
            return Flow.Broken;
        if (!Owns(node, group))
            return Flow.Idle;
        var isAnnounced = group.Addresses.Take(1).All(vip => _view.AnnouncersOf(vip).Contains(node, StringComparer.Ordinal));
        return isAnnounced ? Flow.Carries : Flow.Broken;
    }
}
