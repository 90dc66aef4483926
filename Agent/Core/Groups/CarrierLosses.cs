using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// A lost carrier fails a group with services only if it lasts, and another node can do better. The owner decides, because no coordinator
/// moves a group away from an owner that is merely unready.
/// </summary>
internal sealed class CarrierLosses(
    StepContext step, ClusterConfig cluster, PeerTable peers, Func<bool> needsMajority, LocalGroups groups, GroupFailures failures,
    Successors successors)
{
    /// <summary>A port that renegotiates its link is back sooner.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>A database that moves after this serves only reads until an operator has rebuilt the copy here.</summary>
    private static readonly TimeSpan PatienceWithoutCommits = TimeSpan.FromSeconds(30);

    private readonly List<Loss> _pending = [];
    private readonly List<CarrierLost> _failed = [];

    public Instant NextDeadline { get; private set; } = Instant.Never;

    public bool AnyPending => _pending.Count > 0;

    /// <summary>
    /// The group serves nobody, or is about to move. One that stays with another working VIP does not count: a direct cable between two
    /// nodes loses its carrier when the other node dies.
    /// </summary>
    public bool IsCutOff(Group declared) =>
        _pending.Exists(loss => loss.Group == declared.Name && (loss.Report.HasEveryVip || successors.AnyFor(declared)))
        || HasFailed(declared);

    public bool HasFailed(Group declared) => _failed.Exists(lost => lost.Failure.Group == declared.Name);

    public void Take(CarrierLost lost)
    {
        if (_pending.Exists(loss => loss.Report.Interface == lost.Interface && loss.Group == lost.Failure.Group))
            return;
        var mustStay = cluster.Group(lost.Failure.Group) is { } declared && successors.HaveOnlyStaleCopies(declared);
        _pending.Add(new Loss(lost, step.Now, peers.Sent.Next, mustStay));
        step.Changed = true;
    }

    public void Take(CarrierReturned returned)
    {
        _pending.RemoveAll(loss => loss.Report.Interface == returned.Interface);
        foreach (var lost in _failed.Where(lost => lost.Interface == returned.Interface))
            failures.Cleanup(lost.Failure.Group);
        _failed.RemoveAll(lost => lost.Interface == returned.Interface);
    }

    public void Advance()
    {
        NextDeadline = Instant.Never;
        if (_failed.Count > 0) // a cleanup, an edit or a new start ends a failure too
            _failed.RemoveAll(lost => groups.Find(lost.Failure.Group) is not { Failures.Count: > 0 });
        for (var i = _pending.Count - 1; i >= 0; i--)
        {
            if (Settle(_pending[i]))
                _pending.RemoveAt(i);
        }
    }

    /// <summary>False while the group goes on without its carrier.</summary>
    private bool Settle(Loss loss)
    {
        if (groups.Find(loss.Group) is not { Idle: false, Declared: { } declared } group)
            return true;
        if (group.Resources.All(resource => resource.Name != loss.Report.Failure.Resource))
            return true;
        var patience = successors.CouldNotCommit(declared) ? PatienceWithoutCommits : Patience;
        var moveAt = HasBetterNode(declared, loss) ? loss.Since + patience : Instant.Never;
        var dueAt = Instant.Min(moveAt, UnheardTakeoverAt(declared, loss));
        if (dueAt > step.Now || group.Phase is not (GroupPhase.Running or GroupPhase.Blocked))
        {
            // A new echo alone causes no evaluation.
            NextDeadline = Instant.Min(NextDeadline, dueAt > step.Now ? Instant.Min(dueAt, step.Now + cluster.Keepalive) : Instant.Never);
            return false;
        }

        _failed.Add(loss.Report);
        failures.Take(loss.Report.Failure with { NeedsAnotherNode = true });
        return true;
    }

    /// <summary>Where peers take over by themselves after deadtime, an owner that hears none of them has to let go before that.</summary>
    private Instant UnheardTakeoverAt(Group declared, Loss loss)
    {
        var services = GroupServices.StoppingWith(declared.Name, cluster.Topology);
        if (needsMajority() && services.All(group => group.Takeover != TakeoverPolicy.Timeout))
            return Instant.Never;
        var heardAt = Instant.Past;
        foreach (var other in peers.Up)
            heardAt = Instant.Max(heardAt, peers[other].ReceivedAt);
        var wait = cluster.Deadtime - (2 * cluster.Keepalive);
        return heardAt > loss.Since ? heardAt + wait + cluster.Keepalive : loss.Since + wait;
    }

    private bool HasBetterNode(Group declared, Loss loss) => !loss.MustStay && successors.AnyFor(declared, loss.Sequence);

    /// <param name="Sequence">A peer's report is newer than the loss if it echoes this packet.</param>
    /// <param name="MustStay">No other copy of the group's database was current when the carrier went.</param>
    private sealed record Loss(CarrierLost Report, Instant Since, ulong Sequence, bool MustStay)
    {
        public string Group => Report.Failure.Group;
    }
}
