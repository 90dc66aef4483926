using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model;

/// <summary>A resource of a group on one node, or on none.</summary>
/// <param name="Node">Null: it runs on no node that reports.</param>
/// <param name="Detail">Its last status text.</param>
public sealed record ResourceRow(Resource Declared, string? Node, GroupState State, string Detail)
{
    /// <value>Its last failure, on this node or on one that it has left.</value>
    public string? Error { get; init; }

    public string? FailedOn { get; init; }

    /// <value>Null for an address, of which the agent does not say it.</value>
    public DateTimeOffset? FailedAt { get; init; }

    public bool IsHeld { get; init; }

    public bool Serves => State == GroupState.Started && !IsHeld;

    /// <summary>In the order in which they start; one row for each node that has the resource.</summary>
    public static IReadOnlyList<ResourceRow> Of(Group group, ClusterStatus status, DateTimeOffset now)
    {
        var view = ClusterView.Of(status, now);
        var fresh = status.Nodes.Where(n => view.IsReporting(n.Name)).Select(n => n with { Report = view.ReportOf(n.Name) }).ToList();
        return [.. group.Resources.SelectMany(RowsOf)];

        IEnumerable<ResourceRow> RowsOf(Resource resource)
        {
            if (resource is IpResource vip && view.PendingAddresses.Contains(vip.Address))
                return [new(vip, Node: null, GroupState.Stopped, Sentence.Text($"{vip.Address} waits for the rollout."))];
            return Rows(group, resource, fresh, status.Cluster.Revision);
        }
    }

    private static IEnumerable<ResourceRow> Rows(Group group, Resource resource, List<NodeStatus> fresh, long revision)
    {
        var rows = fresh.Select(node => On(node, group, resource, revision)).OfType<ResourceRow>().ToList();
        foreach (var row in rows.DefaultIfEmpty(new ResourceRow(resource, null, GroupState.Stopped, "")))
        {
            var (node, error, at) = fresh.Where(n => n.Name == row.Node || !rows.Exists(other => other.Node == n.Name))
                .Select(n => Failure(n, group, resource)).Where(f => f.Error is not null).OrderByDescending(f => f.At).FirstOrDefault();
            yield return row with { Error = error, FailedOn = node, FailedAt = at };
        }
    }

    /// <summary>What has no report of its own, such as an address, is as its group is.</summary>
    private static ResourceRow? On(NodeStatus node, Group group, Resource resource, long revision)
    {
        if (node.Report!.Groups.Any(g => g.Group == group.Name && g.IsHeld()))
            return Held(node, group, resource);
        if (node.Report.Resources.FirstOrDefault(r => r.Resource == resource.Name && r.Group == group.Name) is { } own)
            return new ResourceRow(resource, node.Name, own.State, own.State is GroupState.Started ? own.Detail : "");
        if (!resource.EndsWithLease && node.Report.RevisionNumber < revision)
            return null; // during a rollout the node may not have the resource yet
        if (node.Report.Groups.FirstOrDefault(g => g.Group == group.Name) is { RunsUpTo: not null } part)
        {
            var runs = part.ResourcesInService(group).Contains(resource);
            return runs ? new ResourceRow(resource, node.Name, GroupState.Started, "") : null;
        }

        return node.Report.Groups.FirstOrDefault(g => g.Group == group.Name)?.State is { } state
            && (state is GroupState.Started || (resource.EndsWithLease && state is GroupState.Starting or GroupState.Stopping))
            && !group.Resources.TakeWhile(r => r != resource).Append(resource).Any(r => r.Disabled is true)
                ? new ResourceRow(resource, node.Name, state, "")
                : null;
    }

    /// <summary>VIPs and routes have gone with the lease.</summary>
    private static ResourceRow? Held(NodeStatus node, Group group, Resource resource)
    {
        if (resource.EndsWithLease || resource is RouteResource or RuleResource)
            return null;
        var isEnabled = EnabledResources.Of(group).Resources.Any(enabled => enabled.Name == resource.Name);
        return isEnabled ? new ResourceRow(resource, node.Name, GroupState.Started, "") { IsHeld = true } : null;
    }

    private static (string? Node, string? Error, DateTimeOffset? At) Failure(NodeStatus node, Group group, Resource resource) =>
        node.Report!.ResourceFailures?.FirstOrDefault(f => f.Resource == resource.Name) is { } failure
            ? (node.Name, failure.Detail, failure.Since)
            : (node.Name, node.Report.Groups.FirstOrDefault(g => g.Group == group.Name && g.FailedResource == resource.Name)?.Error, null);
}
