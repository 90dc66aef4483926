using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model;

/// <summary>What an action would touch, in figures of now.</summary>
public static class Consequences
{
    /// <summary>The addresses that leave the node, and the active connections in its table.</summary>
    public static (IReadOnlyList<string> Addresses, long Connections) OfLosing(ClusterStatus status, string node, DateTimeOffset now)
    {
        var report = ClusterView.Of(status, now).ReportOf(node);
        List<string> held = [.. report?.HeldAddresses() ?? []];
        return (held, held.Count == 0 ? 0 : report!.Table.Services.Sum(s => s.Destinations.Sum(d => (long)d.ActiveConnections)));
    }

    /// <summary>The groups that are not idle on the node. Without a current report: by the plan, or else by its last report.</summary>
    public static IReadOnlyList<string> GroupsOn(ClusterStatus status, string node, DateTimeOffset now)
    {
        var view = ClusterView.Of(status, now);
        var last = status.Nodes.FirstOrDefault(n => n.Name == node)?.Report?.Groups ?? [];
        return [.. view.Groups.Where(IsThere).Select(group => group.Name)];

        bool IsThere(GroupView group) => !view.IsReporting(node) && group.Plan is { Target: { } target, WaitingFor: null }
            ? target == node
            : last.Any(g => g.Group == group.Name && !g.State.IsIdle());
    }
}
