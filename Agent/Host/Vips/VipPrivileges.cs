using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>Keeps groups with VIPs off a node whose agent lacks a capability, as it may in a container.</summary>
internal sealed class VipPrivileges(Privileges has)
{
    private static Sentence CannotHold => $"the agent lacks the capability CAP_NET_ADMIN, so it cannot add a VIP";

    private static Sentence CannotAnnounce => $"the agent lacks the capability CAP_NET_RAW, so it cannot announce a VIP";

    /// <summary>Null: this node may hold the group's VIPs.</summary>
    public VipObstacle? ObstacleTo(Group group)
    {
        if (has.MayAddAddresses || group.Resources.OfType<IpResource>().FirstOrDefault() is not { } vip)
            return null;
        return new VipObstacle(vip.Name, ConditionState.Failing, CannotHold);
    }

    /// <summary>
    /// Adds a mark for each group that this node cannot announce. It remains the last resort, because neighbours find the VIP once their
    /// caches expire, and because all nodes may lack the capability.
    /// </summary>
    /// <param name="marks">Those of routed and cloud VIPs. A group takes only one.</param>
    public IEnumerable<ConditionReport> AddMarks(IEnumerable<ConditionReport> marks, IReadOnlyList<Group> groups)
    {
        if (has.MayAnnounce)
            return marks;
        var known = marks.ToList();
        var marked = known.Where(mark => mark.Kind == ConditionReport.DeliveryKind).Select(mark => mark.Group);
        return known.Concat(groups.Where(IsAnnounced).Select(group => group.Name).Except(marked, StringComparer.Ordinal).Select(Mark));
    }

    /// <summary>What a node that may run these groups lacks.</summary>
    public IEnumerable<Sentence> Lacks(IReadOnlyList<Group> groups)
    {
        if (groups.Any(group => ObstacleTo(group) is not null))
            yield return CannotHold;
        if (!has.MayAnnounce && groups.Any(IsAnnounced))
            yield return CannotAnnounce;
    }

    private static bool IsAnnounced(Group group) => group.Resources.OfType<IpResource>().Except(group.DeliveredVips()).Any();

    private static ConditionReport Mark(string group) => new()
    {
        Group = group,
        Name = ConditionReport.Announcement,
        Kind = ConditionReport.DeliveryKind,
        State = ConditionState.Failing,
        RulesOut = true,
        Detail = Sentence.Text(CannotAnnounce),
    };
}
