using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// Where one vote is enough, a lone node may be the one that was cut off. It starts and fences nothing while its links are down, and
/// listens for the owner after they have returned. See "Pairs" in docs/dev/protocol.md.
/// </summary>
internal sealed class Listening(
    StepContext step, ClusterConfig cluster, LocalNode self, Electorate quorum, ViewAgreement views, OwnLinks links,
    OwnDismissal dismissal, LocalGroups groups)
{
    /// <summary>A node that has left the cluster fences none of its former peers.</summary>
    public bool HasLeft => self.Dismissed || cluster.Declared(cluster.Self) is null;

    /// <summary>
    /// Its links went before it noticed that its peer is silent. The peer may take over, so an order from before must not be obeyed yet.
    /// </summary>
    public bool HoldsOrders =>
        !quorum.Exclusive && views.Accepted.Members.Count > 1 && (links.CutOff || After(links.ReturnedAt) > step.Now);

    /// <summary>The changes that could end after the links have returned. A VIP's lost carrier would wait for that end too.</summary>
    public IEnumerable<LocalGroup> Overtaken => quorum.Exclusive || views.Accepted.Members.Count < 2 || !links.CutOff ? []
        : groups.All.Where(group => group is { Phase: GroupPhase.Changing, NeedsLease: true } && !groups.IsUnmanaged(group)
            && (!group.Serves || group.Resources.Any(resource => resource is IpResource { TrackCarrier: not false })));

    /// <summary>Why the peers' silence proves nothing yet; null: it does.</summary>
    /// <param name="group">It also waits after the return of what that group needs of the host, such as its network's route.</param>
    public Wait? Pending(string? group = null)
    {
        if (quorum.Exclusive || views.Accepted.Members.Count > 1)
            return null;
        if (dismissal.Rival.Until > step.Now)
            return new Wait(WaitReason.Revision, dismissal.Rival.Node) { Until = dismissal.Rival.Until };
        if (links.CutOff)
            return new Wait(WaitReason.Link, cluster.Name(cluster.Self));
        var until = After(Instant.Max(links.ReturnedAt, (group is null ? null : groups.Get(group).HostReadyAgainAt) ?? Instant.Past));
        return until > step.Now ? new Wait(WaitReason.Link, cluster.Name(cluster.Self)) { Until = until } : null;
    }

    public void Take(LinksChanged changed) =>
        links.Take(changed, listens: After(links.ReturnedAt) > step.Now, groups.All.Any(group => group.State == GroupState.Starting));

    /// <summary>A switch port may forward only seconds after its carrier is up. A heartbeat since the return shows that it does.</summary>
    private Instant After(Instant returned) => returned == Instant.Past || links.LastHeard > returned
        ? Instant.Past
        : Instant.Max(returned + HostNeeds.Steady, returned + cluster.Deadtime);
}
