using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;

namespace ClusterPortal.Agent.Core.Membership;

/// <summary>
/// The ports of a switch return one after the other, and the first nodes form a view at once. So a node that has itself heard no quorum
/// gives the others time to follow. That delays a failover only if a node died during the pause.
/// </summary>
internal sealed class Latecomers(StepContext step, ClusterConfig cluster, PeerTable peers, Electorate quorum, ViewAgreement views)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>By absent node: the end of its wait. There is one for each absence, so a flapping link cannot prevent fencing.</summary>
    private readonly Dictionary<int, Instant> _awaitedUntil = [];

    /// <summary>Of the last installed view.</summary>
    private NodeSet _members;

    /// <summary>It has a lease and hears a quorum. Where one vote is enough, it also hears a peer.</summary>
    public bool HasContact { get; private set; }

    public Instant LostAt { get; private set; } = Instant.Past;

    public Instant ReturnedAt { get; private set; } = Instant.Past;

    /// <summary>Until then, a member may still be on its way, or report conditions and pings that failed in the pause.</summary>
    public Instant RecoveredAt => ReturnedAt + Patience;

    public bool IsRecovering => quorum.Exclusive && LostAt != Instant.Past && (!HasContact || step.Now < RecoveredAt);

    /// <summary>The nodes outside the view that must not be fenced or given up yet.</summary>
    public NodeSet Awaited { get; private set; }

    public Instant NextDeadline { get; private set; } = Instant.Never;

    public void Update(bool hasLease)
    {
        var hadContact = HasContact;
        HasContact = hasLease && (quorum.Exclusive ? quorum.Quorate(peers.Up.With(cluster.Self)) : !peers.Up.IsEmpty);
        if (hadContact && !HasContact)
            LostAt = step.Now;
        if (HasContact && !hadContact && LostAt != Instant.Past)
            ReturnedAt = step.Now;
        if (views.Installed)
            FollowView();
        FindAwaited();
    }

    private void FollowView()
    {
        var members = views.Accepted.Members;
        foreach (var absent in _members - members)
        {
            if (IsRecovering && !FellSilentLater(absent))
                _awaitedUntil[absent] = HasContact ? RecoveredAt : step.Now + Patience;
        }

        foreach (var returned in members - _members)
            _awaitedUntil.Remove(returned);
        _members = members;
    }

    /// <summary>The pause does not explain the silence of a node that some member has heard since it began.</summary>
    private bool FellSilentLater(int node)
    {
        var heardAt = peers[node].ReceivedAt;
        foreach (var other in peers.Up)
        {
            // The echo was timed by the other's clock, which drifts from this one throughout a long pause.
            if (peers[other].Last!.EchoOf(node, peers[node].Incarnation) is { Sequence: > 0 } echo)
                heardAt = Instant.Max(heardAt, peers[other].ReceivedAt - LeaseMath.OnAnotherClock(echo.Held));
        }

        return heardAt > LostAt && heardAt + (cluster.Deadtime / 2) < step.Now;
    }

    private void FindAwaited()
    {
        Awaited = NodeSet.None;
        NextDeadline = RecoveredAt > step.Now ? RecoveredAt : Instant.Never;
        foreach (var (node, until) in _awaitedUntil)
        {
            if (until <= step.Now || peers[node].Last is { ShutDown: true })
                continue;
            Awaited = Awaited.With(node);
            NextDeadline = Instant.Min(NextDeadline, until);
        }
    }
}
