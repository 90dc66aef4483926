using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>What could take over when an action began, so its plan relied on that. A portal stores it for its successor.</summary>
/// <param name="Nodes">The nodes that ran a group or were fit to, as group/node.</param>
/// <param name="Servers">The other real servers that took clients, by <see cref="ServiceServer.Name"/>.</param>
/// <param name="Draining">The nodes that another out-of-service was still draining. The plan did not know that they would leave.</param>
internal sealed record Reserves(IReadOnlyList<string> Nodes, IReadOnlyList<string> Servers, IReadOnlyList<string> Draining)
{
    /// <param name="leaving">The real servers that the action drains.</param>
    public static Reserves Of(ClusterView view, IReadOnlyList<ServiceServer> leaving)
    {
        var nodes = view.Groups.SelectMany(FitNodes, (group, node) => NameOf(group, node));
        var servers = leaving.Select(one => one.Service).DistinctBy(service => service.Name, StringComparer.Ordinal)
            .SelectMany(service => view.HealthOf(service.Name).Taking(service), (service, server) => new ServiceServer(service, server))
            .Select(one => one.Name).Except(leaving.Select(one => one.Name), StringComparer.Ordinal);
        var draining = view.Status.Topology.Nodes.Where(node => node is { OutOfService: not null, Standby: false });
        return new([.. nodes], [.. servers], [.. draining.Select(node => node.Name)]);
    }

    public static string NameOf(GroupView group, string node) => $"{group.Name}/{node}";

    /// <summary>The nodes that their own state rules out. Lost pings count only while another node reaches more.</summary>
    public static IEnumerable<CandidateReport> Unavailable(GroupView group) => (group.Plan?.Candidates ?? [])
        .Where(candidate => candidate.Reason is ExclusionReason.NotMember or ExclusionReason.StoppedByFailure)
        .Concat(group.Unfit.Where(candidate => candidate.Reason != ExclusionReason.PingLost));

    private static IEnumerable<string> FitNodes(GroupView group) => (group.Plan?.Candidates ?? []).Except(Unavailable(group))
        .Where(candidate => candidate.Reason is not (ExclusionReason.NoRole or ExclusionReason.NotPreferred))
        .Select(candidate => candidate.Node).Union(group.Owners, StringComparer.Ordinal);
}
