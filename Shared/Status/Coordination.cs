using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>A quorum whose members do not agree on a view has no coordinator. What runs goes on, but nothing is started or moved.</summary>
internal static class Coordination
{
    /// <summary>The nodes that most likely hold the view up; none if there is a coordinator, or no quorum.</summary>
    public static IReadOnlyList<string> HeldUpBy(ClusterTopology topology, IEnumerable<NodeReport> fresh)
    {
        var quorate = fresh.Where(r => r.Membership.Quorate).ToList();
        if (quorate.Count == 0 || quorate.Exists(r => r.Membership.Coordinator is not null))
            return [];
        if (Named(r => r.Warns(NodeWarning.StateUnwritable) || r.Warns(NodeWarning.DiskRefuses)) is [_, ..] unable)
            return unable;
        if (quorate.TrueForAll(r => r.Membership is { ViewTerm: 0, ViewMembers.Count: 0 }))
            return []; // all have just started, and nothing runs yet

        // A node that has just started has no term, and waits for a proposal like the others.
        var newest = quorate.Max(r => r.Membership.ViewTerm);
        if (Named(r => r.Membership.ViewTerm > 0 && r.Membership.ViewTerm < newest) is [_, ..] behind)
            return behind;
        var members = quorate.SelectMany(r => r.Membership.Partition).Distinct(StringComparer.Ordinal).ToList();
        if (members.FindAll(member => quorate.TrueForAll(r => r.Node != member)) is [_, ..] silent)
            return silent;

        // The best node proposes the view.
        return [quorate.Select(r => r.Node).OrderByDescending(name => topology.Nodes.FirstOrDefault(n => n.Name == name)?.Priority)
            .ThenBy(name => name, StringComparer.Ordinal).First()];

        List<string> Named(Func<NodeReport, bool> suspect) => [.. quorate.Where(suspect).Select(r => r.Node)];
    }

    /// <summary>It has left the cluster because it cannot store its state; no partition has cut it off.</summary>
    public static bool HasWithdrawn(NodeReport report) =>
        report.Membership is { Quorate: false, Standby: true } && report.Warns(NodeWarning.StateUnwritable);
}
