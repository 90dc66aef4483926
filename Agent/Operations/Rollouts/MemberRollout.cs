using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>
/// A rollout without a portal: watches a revision, undoes it if it ends a service unannounced, and moves the groups back. Each step is
/// stored before it acts and can be repeated, so the driver may die at any point. It has no clock, so the simulator runs it too.
/// </summary>
internal sealed class MemberRollout(RolloutStart start, RolloutProgress stored, IRolloutMember member)
{
    /// <summary>After a longer pause between two looks, what the judge has seen no longer shows how long a fault has lasted.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(10);

    /// <summary>A member that has hung or restarted causes a failover of its own, for which the change is not to blame.</summary>
    private static readonly TimeSpan SettlingAfterAbsence = TimeSpan.FromSeconds(20);

    private readonly ClusterView _before = ClusterView.Of(start.ReadStatus());
    private readonly ClusterTopology _previous = CanonicalJson.ReadStored(start.Previous);
    private ClusterTopology? _topology;
    private ServiceWatch? _judge;
    private PlacementReturn? _return;
    private bool _followsAbsence = stored.Phase != RolloutPhase.Committing;
    private TimeSpan _now;
    private TimeSpan _waitsSince;
    private TimeSpan _judgesSince;

    public RolloutProgress Progress { get; private set; } = stored;

    private bool HasWaitedTooLong => _now - _waitsSince > Rollout.ReturnTimeout;

    /// <summary>Ends the watch, and leaves the change in force. An undo that has begun goes on.</summary>
    public void Keep()
    {
        if (Progress.IsUndecided)
            Enter(RolloutPhase.Kept);
    }

    /// <param name="now">The time since this object was made.</param>
    public void Advance(TimeSpan now)
    {
        if (now - _now > LongestPause)
        {
            _waitsSince += now - _now - LongestPause; // a driver that stood still has not been waiting for the members
            JudgeAnew();
        }

        _now = now;
        var held = member.Held;
        switch (Progress.Phase)
        {
            case RolloutPhase.Committing: AwaitCommit(held); break;
            case RolloutPhase.Watching: Watch(held); break;
            case RolloutPhase.Undoing: Undo(held); break;
            case RolloutPhase.MovingBack: MoveBack(); break;
            case RolloutPhase.Recovering: AwaitRecovery(); break;
        }
    }

    private void AwaitCommit(RevisionEnvelope held)
    {
        if (held.Hash == start.Hash)
            Enter(RolloutPhase.Watching);
        else if (held.Number >= start.Revision || HasWaitedTooLong)
            Enter(RolloutPhase.Unconfirmed);
    }

    private void Watch(RevisionEnvelope held)
    {
        if (held.Hash != start.Hash)
        {
            Enter(RolloutPhase.Unconfirmed);
            return;
        }

        if (_judge is null)
        {
            _judge = new ServiceWatch(_before, start.ReadPlan(), held.Number);
            _judgesSince = _now;
        }

        var view = Look(held.Document) ?? _before;
        var result = _judge.Next(view, _now - _judgesSince);
        Progress = Progress with { Reasons = [.. _judge.Reasons(view)] };
        var isSettling = _followsAbsence && _now - _judgesSince < SettlingAfterAbsence;
        if (result == ServiceResult.Confirmed)
            Enter(RolloutPhase.Confirmed);
        else if (result == ServiceResult.Unknown)
            AwaitSilentMember();
        else if (result == ServiceResult.Lost && !isSettling)
            Enter(ChangesMembers(view.Status.Topology) ? RolloutPhase.Irreversible : RolloutPhase.Undoing);
    }

    private void AwaitSilentMember()
    {
        if (!Progress.MissesMember)
            _waitsSince = _now;
        Progress = Progress with { MissesMember = true };
        if (HasWaitedTooLong)
            Enter(RolloutPhase.Unconfirmed);
        else
            JudgeAnew();
    }

    private void JudgeAnew()
    {
        _judge = null;
        _followsAbsence = true;
    }

    /// <summary>A removed node cannot be called back, and a second change of the voters must wait for the first.</summary>
    private bool ChangesMembers(ClusterTopology changed) =>
        VoterSet.Differs(_previous, changed) || _previous.Nodes.Count != changed.Nodes.Count;

    /// <summary>The held revision shows whether the commit has succeeded, because its answer can be lost.</summary>
    private void Undo(RevisionEnvelope held)
    {
        if (held.PreviousHash == start.Hash && held.Document == CanonicalJson.Write(_previous))
        {
            Progress = Progress with { Rollback = held.Number };
            Enter(RolloutPhase.MovingBack);
            return;
        }

        if (held.Hash != start.Hash)
        {
            Enter(RolloutPhase.UndoFailed, $"Revision {held.Number} has replaced it.");
            return;
        }

        var commit = member.Commit(held, _previous);
        if (!commit.Ok && HasWaitedTooLong)
            Enter(RolloutPhase.UndoFailed, commit.Error!);
    }

    private void MoveBack()
    {
        _return ??= new PlacementReturn(PlacementReturn.OwnersIn(_before), Progress.Rollback) { OwnPins = [.. Progress.Pinned] };
        if (!TryMoveBack(_return))
        {
            _return = null; // the next one repeats the commands
            if (HasWaitedTooLong)
                Enter(RolloutPhase.Recovering, "Groups may not be back on their nodes, or still be pinned to them. See status.");
        }
        else if (_return.IsOver)
        {
            Enter(RolloutPhase.Recovering, [.. _return.Findings.Select(finding => finding.ToString())]);
        }
    }

    private bool TryMoveBack(PlacementReturn placement)
    {
        if (Look(start.Previous) is not { } view)
            return false;
        var commands = placement.Next(view, _now - _waitsSince);
        var newPins = commands.Select(command => command.Group!).Except(Progress.Pinned, StringComparer.Ordinal).ToList();
        if (newPins.Count > 0)
        {
            Progress = Progress with { Pinned = [.. Progress.Pinned, .. newPins] };
            member.Store(Progress);
        }

        return commands.TrueForAll(command => member.Send(command).Ok);
    }

    private void AwaitRecovery()
    {
        _judge ??= new ServiceWatch(_before, new TopologyPlan([], []), Progress.Rollback) { IsRepair = true };
        if (_judge.Next(Look(start.Previous) ?? _before, _now - _waitsSince) is { } result)
            Enter(result == ServiceResult.Confirmed ? RolloutPhase.Recovered : RolloutPhase.NotRecovered);
    }

    /// <summary>There is no view while no member answers.</summary>
    /// <param name="document">The topology of this phase.</param>
    private ClusterView? Look(string document)
    {
        _topology ??= Secrets.Hide(CanonicalJson.ReadStored(document));
        var reports = member.Reports([.. _topology.Nodes.Select(node => node.Name).Where(_before.IsReporting)]);
        return reports.Count == 0 ? null : ClusterView.Of(MemberStatus.Of(_topology, reports));
    }

    private void Enter(RolloutPhase phase, params string[] moreReasons)
    {
        _waitsSince = _now;
        _topology = null;
        _judge = null;
        Progress = Progress with { Phase = phase, Reasons = [.. Progress.Reasons, .. moreReasons] };
        member.Store(Progress);
    }
}
