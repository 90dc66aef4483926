using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Status.Changes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>All nodes have the revision at once, and only a service that ends unannounced undoes it.</summary>
internal sealed class PlainPolicy(RolloutStart start) : IRolloutPolicy
{
    /// <summary>
    /// A member that has hung or restarted causes a failover of its own, and a later revision has a rollout of its own to undo it. The
    /// change is not to blame for either.
    /// </summary>
    private static readonly TimeSpan SettlingAfterAbsence = TimeSpan.FromSeconds(20);

    /// <summary>A member that misses a question or two has not been away.</summary>
    private static readonly TimeSpan ShortAbsence = TimeSpan.FromSeconds(5);

    private readonly ClusterView _before = ClusterView.Of(start.ReadStatus());
    private ServiceWatch? _watch;
    private ChangeGoal? _goal;
    private ServiceWatch? _recovery;
    private bool _followsAbsence;
    private long _newest = start.Revision;
    private DateTimeOffset? _goneSince;
    private DateTimeOffset _watchesSince;
    private DateTimeOffset? _missesSince;

    public IReadOnlyDictionary<string, string> Owners => PlacementReturn.OwnersIn(_before);

    public RolloutStep Next(ClusterView view, IReadOnlySet<string> released, DateTimeOffset now)
    {
        NoteDisturbance(view, released, now);
        if (_watch is null)
        {
            _watch = new ServiceWatch(_before, start.ReadPlan(), start.Revision);
            _watchesSince = now;
        }

        var result = _watch.Next(view, now - _watchesSince);
        var reasons = _watch.Reasons(view).ToList();
        if (result == ServiceResult.Confirmed && start.IsTrial)
            result = JudgeGoal(view, now - _watchesSince, reasons);
        var isSettling = _followsAbsence && now - _watchesSince < SettlingAfterAbsence;
        var step = result switch
        {
            ServiceResult.Confirmed => new RolloutStep.Keep(RolloutPhase.Confirmed),
            ServiceResult.Unknown when _watch.SilentIn(view).Count == 0 => new RolloutStep.Keep(RolloutPhase.Unconfirmed),
            ServiceResult.Unknown => AwaitSilentMembers(view, released, now),
            ServiceResult.Lost when !isSettling => AfterLoss(view, reasons),
            _ => new RolloutStep.Watch([], Finding: null),
        };
        return step with { Reasons = reasons };
    }

    public void JudgeAnew()
    {
        _watch = null;
        _goal = null;
        _missesSince = null;
        _followsAbsence = true;
    }

    public RolloutPhase Recovery(ClusterView view, long rollback, TimeSpan age)
    {
        _recovery ??= new ServiceWatch(_before, new TopologyPlan([], []), rollback) { IsRepair = true };
        return _recovery.Next(view, age) switch
        {
            null => RolloutPhase.Recovering,
            ServiceResult.Confirmed => RolloutPhase.Recovered,
            _ => RolloutPhase.NotRecovered,
        };
    }

    /// <param name="reasons">Gets what is missing as its first entry.</param>
    private ServiceResult? JudgeGoal(ClusterView view, TimeSpan age, List<string> reasons)
    {
        _goal ??= new ChangeGoal(_before, start.ReadPlan(), start.Revision);
        var (missing, hasFailed) = _goal.Next(view, age);
        if (missing is null)
            return ServiceResult.Confirmed;
        reasons.Insert(0, Sentence.Text(missing));
        return hasFailed ? ServiceResult.Lost : null;
    }

    private void NoteDisturbance(ClusterView view, IReadOnlySet<string> released, DateTimeOffset now)
    {
        var isAnyGone = view.Status.Nodes.Any(node => released.Contains(node.Name) && !view.IsReporting(node.Name));
        var hasReturned = !isAnyGone && now - _goneSince > ShortAbsence;
        _goneSince = isAnyGone ? _goneSince ?? now : null;
        if (hasReturned || view.Status.Cluster.Revision > _newest)
            JudgeAnew();
        _newest = Math.Max(_newest, view.Status.Cluster.Revision);
    }

    private RolloutStep AwaitSilentMembers(ClusterView view, IReadOnlySet<string> released, DateTimeOffset now)
    {
        var since = _missesSince ?? now;
        if (now - since > Rollout.ReturnTimeout)
            return new RolloutStep.Keep(RolloutPhase.Unconfirmed);
        JudgeAnew();
        _missesSince = since;
        return new RolloutStep.Await([.. released.Where(node => !view.IsReporting(node))]);
    }

    /// <summary>A removed node cannot be called back, and a second change of the voters must wait for the first.</summary>
    private RolloutStep AfterLoss(ClusterView view, List<string> reasons)
    {
        var changed = start.Changed is null ? view.Status.Topology : CanonicalJson.ReadStored(start.Changed);
        var previous = _before.Status.Topology;
        if (start.IsFinal || VoterSet.Differs(previous, changed) || previous.Nodes.Count != changed.Nodes.Count)
            return new RolloutStep.Keep(RolloutPhase.Irreversible);
        return new RolloutStep.RollBack(Sentence.Reported(reasons.FirstOrDefault()));
    }
}
