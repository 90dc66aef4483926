using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>An agent refuses a topology with anything that it does not know, and goes on acting on the former one.</summary>
public static class OlderAgents
{
    private static readonly Version ThisRelease = new(0, 8, 0);

    /// <summary>Why the cluster may not take this change yet; null: it may.</summary>
    /// <remarks>Each field that this release adds to the topology must be named here.</remarks>
    public static PortalError? Refusal(ClusterTopology before, ClusterTopology after, ClusterStatus status) =>
        TooNew(before, after, status, ThisRelease, topology =>
            topology.Groups.Any(group => group.AcceptManualFailover is not null) ? ["acceptManualFailover"] : []);

    /// <summary>A node without a report does not count: a dead one must not block the changes that deal with its loss.</summary>
    /// <param name="fieldsOf">Names the fields of a topology that came with the release.</param>
    public static PortalError? TooNew(ClusterTopology before, ClusterTopology after, ClusterStatus status, Version release,
        Func<ClusterTopology, IEnumerable<string>> fieldsOf)
    {
        var older = status.Nodes.Where(n => n.Enrolled && Version.TryParse(n.Report?.AgentVersion, out var its) && its < release)
            .Select(n => n.Name).ToList();
        var added = older.Count == 0 ? "" : string.Join(", ", fieldsOf(after).Except(fieldsOf(before), StringComparer.Ordinal));
        return added.Length == 0 ? null : PortalError.Of(Codes.Conflict,
            $"Agents older than {release.ToString()} cannot read {added}. Upgrade {string.Join(", ", older)} first.");
    }
}
