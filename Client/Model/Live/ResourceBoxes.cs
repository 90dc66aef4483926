using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Live;

/// <summary>The resources on the traffic's path, in start order. A clone has a box for each copy.</summary>
internal sealed class ResourceBoxes(ClusterStatus status, DateTimeOffset now)
{
    private readonly ClusterView _view = ClusterView.Of(status, now);

    public List<PathBox> All()
    {
        var boxes = new List<PathBox>();
        foreach (var (group, row) in _view.Groups.Zip(GroupRows.Of(status, now)))
        {
            var drawn = group.Declared.Resources.Where(resource => !resource.EndsWithLease && resource is not PrimaryResource);
            boxes.AddRange(drawn.SelectMany(resource => BoxesOf(group, resource)).Select(box => box with { Subject = row }));
        }

        return boxes;
    }

    private static PathBox Box(Resource resource, string title, BoxState state) =>
        new("resource " + title, Phrase.Name(title), state, BoxSize.TwoLines) { Icon = ClusterKind.IconOf(resource), Section = "groups" };

    private static Flow FlowOf(BoxState state, bool serves)
    {
        if (serves)
            return Flow.Carries;
        return state.Grade == "bad" ? Flow.Broken : Flow.Idle;
    }

    private IEnumerable<PathBox> BoxesOf(GroupView group, Resource resource)
    {
        var rows = ResourceRow.Of(group.Declared with { Resources = [resource] }, status, now);
        if (!group.Declared.OnEveryMember)
            return [Moving(group, rows.MinBy(row => !row.Serves)!)];
        var hosts = status.Nodes.Select(node => node.Name).Where(node => ClusterJudge.MayRun(status.Topology, group.Declared, node));
        return hosts.Select(node => Copy(group, RowOn(node), node));

        ResourceRow RowOn(string node) => rows.FirstOrDefault(row => row.Node == node) ?? new(resource, node, GroupState.Stopped, "");
    }

    private PathBox Moving(GroupView group, ResourceRow row)
    {
        var isUnseen = row.Node is null && !GroupRows.SeesAll(_view, group);
        var state = isUnseen ? new("unknown", "Sign_unknown") : StateOf(group, row, copy: null);
        var box = Box(row.Declared, row.Declared.Name, state);
        return row.Node is null ? box : box with { Sources = [new(row.Node, FlowOf(state, row.Serves))] };
    }

    private PathBox Copy(GroupView group, ResourceRow row, string node)
    {
        var title = $"{row.Declared.Name} · {node}";
        if (_view.ReportOf(node) is not { } report || (_view.IsObserved && group.Reports.Count == 0))
            return Box(row.Declared, title, new("unknown", "Sign_unknown")) with { Sources = [new(node, Flow.Idle)] };
        var copy = CopyView.On(_view, report).FirstOrDefault(one => one.Resource == row.Declared.Name);
        var state = StateOf(group, row, copy);
        var getsClients = copy?.Running?.Primary ?? _view.Groups.Any(entry => NodeBoxes.IsEntry(entry) && report.Runs(entry.Name));
        var serves = getsClients && row.Serves;
        return Box(row.Declared, title, state) with { Sources = [new(node, FlowOf(state, serves))] };
    }

    private BoxState StateOf(GroupView group, ResourceRow row, CopyView? copy)
    {
        if (row.IsHeld)
            return new("warn", "Group_held");
        var name = row.Declared.Name;
        var isEnabled = group.IsWanted && group.Enabled.Resources.Any(resource => resource.Name == name);
        var shouldRun = isEnabled && !_view.IsObserved;
        if (row.State == GroupState.Stopped && !shouldRun)
            return new("waiting", "Group_stopped");
        var reports = _view.ReportOf(row.Node ?? "")?.Resources ?? [];
        if (reports.Any(report => report.Resource == name && report.Impaired == true))
            return new("warn", "Path_Impaired");
        if (copy is not null && row.State is not (GroupState.Failed or GroupState.Blocked))
            return new(copy.State switch { null or "replicating" => "good", "needs-rebuild" => "bad", _ => "warn" }, Grades.Key(copy));
        return new(row.State == GroupState.Stopped ? "warn" : Grades.Of(row.State), "Group_" + Grades.Word(row.State));
    }
}
