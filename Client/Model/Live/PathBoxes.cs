using ClusterPortal.Client.Model.Map;
using ClusterPortal.Client.Model.Services;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Live;

/// <summary>The clients, the groups and the nodes on the traffic's path.</summary>
internal sealed class PathBoxes(ClusterStatus status, DateTimeOffset now)
{
    private const string ClientsKey = "clients";

    private readonly ClusterView _view = ClusterView.Of(status, now);

    /// <summary>A clone without a VIP is drawn as its copies, behind the nodes.</summary>
    public static bool IsEntry(GroupView group) => !group.Declared.OnEveryMember || group.Declared.Resources.Any(r => r is IpResource);

    public List<PathBox> Clients()
    {
        if (!status.Topology.Groups.Any(group => group.Resources.Any(resource => resource is IpResource)))
            return [];
        var levels = _view.Groups.Where(group => group.IsWanted && group.Addresses.Any()).Select(group => _view.Levels.Now(group.Name))
            .DefaultIfEmpty(ServiceLevel.Unmeasured).ToList();
        var level = levels.Min() < ServiceLevel.Partial && levels.Max() >= ServiceLevel.Reachable ? ServiceLevel.Partial : levels.Min();
        var rate = ServiceSums.Of(status, now).Sum(sum => (double)(sum.Carries?.Cps ?? 0));
        var title =
            rate > 0 && level >= ServiceLevel.Partial ? new Phrase("Path_Rate", ("n", Ages.Short((ulong)rate))) : new("Path_Clients");
        return [new(ClientsKey, title, Grades.Of(level), new("Level_" + level))];
    }

    public List<PathBox> Groups() =>
        [.. _view.Groups.Zip(GroupRows.Of(status, now)).Where(one => IsEntry(one.First)).Select(one => Group(one.First, one.Second))];

    /// <summary>A node that is only a real server has its box among those.</summary>
    public List<PathBox> Nodes()
    {
        var hosts = new ServerNodes(status.Topology);
        var servers =
            status.Topology.VirtualServices.SelectMany(service => service.RealServers).Select(hosts.Of).ToHashSet(StringComparer.Ordinal);
        return [.. status.Nodes.Where(node => status.Topology.MayDirect(node.Name) || !servers.Contains(node.Name)).Select(Node)];
    }

    private PathBox Group(GroupView group, GroupRow row)
    {
        var vips = group.Declared.Resources.OfType<IpResource>().ToList();
        var (level, on) = (_view.Levels.Now(group.Name), string.Join(", ", row.Nodes));
        var (grade, key) = row switch
        {
            _ when _view.Moves.FirstOrDefault(move => move.Group == group.Name) is { } move =>
                move.IsFailover ? ("bad", "Path_FailingOver") : ("busy", "Path_Moving"),
            { IsUnknown: true } => ("unknown", "Sign_unknown"),
            _ when _view.Verdict.Word == ProblemCode.Observing => ("waiting", "Node_observing"),
            { Nodes.Count: 0 } => group.IsWanted ? ("bad", "Path_Nowhere") : ("waiting", "Group_stopped"),
            { State: not GroupState.Started } => (Grades.Of(row.State), "Group_" + Grades.Word(row.State)),
            { Nodes.Count: > 1, Declared.OnEveryMember: false } => ("bad", "Path_Twice"),
            _ when level < ServiceLevel.Partial => ("bad", "Path_DownOn"),
            _ => (level == ServiceLevel.Partial ? "warn" : "good", "Path_On"),
        };
        var title = vips.Count switch { 0 => group.Name, 1 => vips[0].Address, _ => $"{vips[0].Address} +{Ages.Count(vips.Count - 1)}" };
        return new(group.Name, Phrase.Name(title), grade, new(key, ("node", on)))
        {
            IsActive = true,
            Subject = row,
            Sources = vips.Count == 0
                ? [] : [(ClientsKey, grade switch { "bad" => Flow.Broken, "good" or "warn" => Flow.Carries, _ => Flow.Idle })],
        };
    }

    private PathBox Node(NodeStatus node)
    {
        var groups = _view.Groups.Where(IsEntry)
            .Where(group => group.Owners.Contains(node.Name, StringComparer.Ordinal)
                || ClusterJudge.MayRun(status.Topology, group.Declared, node.Name)).ToList();
        List<(string Key, Flow Flow)> sources = [.. groups.Select(group => (group.Name, FlowTo(node.Name, group)))];
        var isActive = sources.Exists(source => source.Flow == Flow.Carries);
        var (grade, key) = NodeStanding.Of(status, node, now) switch
        {
            _ when _view.Moves.Any(move => move.To == node.Name) => ("busy", "Path_TakingOver"),
            _ when _view.Moves.Any(move => move.From == node.Name && move.Cause == OrderCause.NodeLost) => ("bad", "Node_silent"),
            _ when _view.Moves.Any(move => move.From == node.Name && move.IsFailover) => ("bad", "Group_failed"),
            (_, "no-quorum") when _view.Moves.Count > 0 && _view.Moves.All(move => move.From != node.Name) => ("busy", "Path_Electing"),
            (not "good" and var own, var word) => (own, "Node_" + word),
            _ when isActive => ("good", "Path_Active"),
            _ when groups.Exists(group => group.Unfit.Any(candidate => candidate.Node == node.Name)) => ("warn", "Path_Unfit"),
            _ => ("good", groups.Count > 0 ? "Path_Ready" : "Node_member"),
        };
        return new(node.Name, Phrase.Name(node.Name), grade, new(key))
        {
            IsActive = isActive,
            Section = "nodes/" + Uri.EscapeDataString(node.Name),
            Subject = node,
            Sources = sources,
        };
    }

    private Flow FlowTo(string node, GroupView group) =>
        _view.Moves.Any(move => move.Group == group.Name && move.From == node && move.IsFailover) ? Flow.Broken
        : !group.Owners.Contains(node, StringComparer.Ordinal) ? Flow.Idle
        : group.Addresses.FirstOrDefault() is { } vip && !_view.AnnouncersOf(vip).Contains(node, StringComparer.Ordinal) ? Flow.Broken
        : Flow.Carries;
}
