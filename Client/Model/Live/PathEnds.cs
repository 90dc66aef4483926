using ClusterPortal.Client.Model.Services;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Live;

/// <summary>Where the traffic's path ends: at real servers, resources, or the copies of a clone.</summary>
internal sealed class PathEnds(ClusterStatus status, DateTimeOffset now)
{
    private readonly ClusterView _view = ClusterView.Of(status, now);
    private readonly IReadOnlyList<GroupRow> _groups = GroupRows.Of(status, now);

    /// <summary>Only the declared ones, so that a fallback does not displace them.</summary>
    public List<PathBox> Servers()
    {
        var hosts = new ServerNodes(status.Topology);
        var lost = _view.Problems.Where(problem =>
            problem.Code is ProblemCode.NodeLost or ProblemCode.NodePartitioned && _view.Moves.Count == 0)
            .Select(problem => problem.Subject)
                .Concat(_view.Moves.Where(move => move.Cause == OrderCause.NodeLost).Select(move => move.From))
            .ToHashSet(StringComparer.Ordinal);
        return
        [
            .. from row in ServiceRows.Of(status, now)
               let directors = Directors(row)
               from one in row.Servers.Zip(row.Declared?.RealServers ?? [])
               select Server(row, one.First, directors, lost.Contains(hosts.Of(one.Second) ?? "")),
        ];
    }

    public List<PathBox> Resources() =>
    [
        .. from one in _view.Groups
           let drawn = one.Declared.Resources.Where(resource => !resource.EndsWithLease && resource is not PrimaryResource).ToList()
           where drawn.Count > 0
           let rows = ResourceRow.Of(one.Declared with { Resources = drawn }, status, now)
           from resource in drawn
           from node in one.Declared.OnEveryMember ? Hosts(one) : [null]
           select Resource(one, resource.Name, node, rows.Where(row => row.Declared == resource && (node is null || row.Node == node))
               .MinBy(row => row.State != GroupState.Started)),
    ];

    private IEnumerable<string?> Hosts(GroupView clone) =>
        status.Nodes.Select(node => node.Name).Where(node => ClusterJudge.MayRun(status.Topology, clone.Declared, node));

    private List<string> Directors(ServiceRow row) =>
    [
        .. (row.Declared?.Address is { } vip ? _view.HoldersOf(vip) : _view.Group(row.Declared?.Group ?? "")?.Owners ?? [])
            .Where(node => !_view.Moves.Any(move => move.From == node && move.Cause == OrderCause.NodeLost)),
    ];

    private PathBox Server(ServiceRow row, ServerRow server, List<string> directors, bool isOnLostNode)
    {
        var rate = directors.Count == 0 ? 0 : server.Report?.Statistics?.ConnectionsPerSecond ?? 0;
        var (grade, key) = server switch
        {
            _ when isOnLostNode => (server.Grade == "bad" ? "bad" : "warn", "Path_NodeLost"),
            { State: "unknown" } when _view.Moves.Count > 0 => ("waiting", "Path_NoTraffic"),
            { State: "up" or "idle" } when directors.Count == 0 => ("waiting", "Path_NoTraffic"),
            { State: "down", Check.FailsSelfTest: true } => ("bad", "Path_FailsSelfTest"),
            { State: "down" } => ("bad", "Path_CheckFails"),
            { State: "up" } when rate > 0 => ("good", "Path_UpAt"),
            _ => (server.Grade, "Server_" + server.State),
        };
        var flow = grade == "bad" ? Flow.Broken : server.Why is null ? Flow.Carries : Flow.Idle;
        var name = server.Name ?? server.Remote;
        return new($"{row.Name} {server.Remote}", Phrase.Name(status.Topology.VirtualServices.Count > 1 ? $"{name} · {row.Name}" : name),
            grade, new(key, ("n", Ages.Short(rate))))
        {
            Section = "services/" + Uri.EscapeDataString(row.Name),
            Subject = new PathServer(row.Name, server),
            Sources = directors.ConvertAll(node => (node, flow)),
        };
    }

    /// <param name="host">The node of a clone's copy; null: the resource moves with its group.</param>
    private PathBox Resource(GroupView group, string name, string? host, ResourceRow? row)
    {
        var report = _view.ReportOf(host ?? "");
        var copy = report is null ? null : CopyView.On(_view, report).FirstOrDefault(one => one.Resource == name);
        var state = row?.State ?? GroupState.Stopped;
        var isUnseen = host is null ? row?.Node is null && !GroupRows.SeesAll(_view) : report is null;
        var isWanted = group.IsWanted && group.Enabled.Resources.Any(resource => resource.Name == name);
        var (grade, key) = state switch
        {
            _ when isUnseen => ("unknown", "Sign_unknown"),
            GroupState.Stopped when !isWanted || _view.Verdict.Word == ProblemCode.Observing => ("waiting", "Group_stopped"),
            _ when _view.ReportOf(row?.Node ?? "")?.Resources.Any(one => one.Resource == name && one.Impaired == true) == true =>
                ("warn", "Path_Impaired"),
            not (GroupState.Failed or GroupState.Blocked) when copy is not null =>
                (copy.State switch { null or "replicating" => "good", "needs-rebuild" => "bad", _ => "warn" }, Grades.Key(copy)),
            _ => (state == GroupState.Stopped ? "warn" : Grades.Of(state), "Group_" + Grades.Word(state)),
        };
        var serves = state == GroupState.Started && (copy?.Running?.Primary
            ?? (host is null
                || _view.Groups.Any(entry => PathBoxes.IsEntry(entry) && entry.Owners.Contains(host, StringComparer.Ordinal))));
        return new($"{group.Name}/{name}/{host}", Phrase.Name(host is null ? name : $"{name} · {host}"), grade, new(key))
        {
            Section = "groups",
            Subject = _groups.First(one => one.Declared.Name == group.Name),
            Sources = (host ?? row?.Node) is { } node ? [(node, serves ? Flow.Carries : grade == "bad" ? Flow.Broken : Flow.Idle)] : [],
        };
    }
}
