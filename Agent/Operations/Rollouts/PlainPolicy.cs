using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>All nodes have the revision at once, and only a service that ends unannounced undoes it.</summary>
internal sealed class PlainPolicy(RolloutStart start) : IRolloutPolicy
{
    /// <summary>A member that has hung or restarted causes a failover of its own, for which the change is not to blame.</summary>
    private static readonly TimeSpan SettlingAfterAbsence = TimeSpan.FromSeconds(20);

    private readonly ClusterView _before = ClusterView.Of(start.ReadStatus());
    private ServiceWatch? _watch;
    private ServiceWatch? _recovery;
    private bool _followsAbsence;
    private DateTimeOffset _watchesSince;
    private DateTimeOffset? _missesSince;

    public IReadOnlyDictionary<string, string> Owners => PlacementReturn.OwnersIn(_before);

    public RolloutStep Next(ClusterView view, IReadOnlySet<string> released, DateTimeOffset now)
    {
        if (_watch is null)
        {
            _watch = new ServiceWatch(_before, start.ReadPlan(), start.Revision);
            _watchesSince = now;
        }

        var result = _watch.Next(view, now - _watchesSince);
        var reasons = _watch.Reasons(view).ToList();
        var isSettling = _followsAbsence && now - _watchesSince < SettlingAfterAbsence;
        var step = result switch
        {
            ServiceResult.Confirmed => new RolloutStep.Keep(RolloutPhase.Confirmed),
            ServiceResult.Unknown => AwaitSilentMembers(view, released, now),
            ServiceResult.Lost when !isSettling => AfterLoss(view.Status.Topology, reasons),
            _ => new RolloutStep.Watch([], Finding: null),
        };
        return step with { Reasons = reasons };
    }

    public void JudgeAnew()
    {
        _watch = null;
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
    private RolloutStep AfterLoss(ClusterTopology changed, List<string> reasons)
    {
        var previous = _before.Status.Topology;
        if (VoterSet.Differs(previous, changed) || previous.Nodes.Count != changed.Nodes.Count)
            return new RolloutStep.Keep(RolloutPhase.Irreversible);
        return new RolloutStep.RollBack(Sentence.Reported(reasons.FirstOrDefault()));
    }
}
