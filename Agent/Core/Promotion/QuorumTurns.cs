using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Routines;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>Publishes a coordinated copy's state, runs the notifications that are due for it, and waits for its turns.</summary>
internal sealed class QuorumTurns : CopyTurns
{
    /// <summary>Covers the steps of one switchover.</summary>
    private static readonly TimeSpan NoticeValidity = TimeSpan.FromSeconds(4);

    private readonly RoutineQueue _notifications;
    private readonly RoutineJob _notifier;
    private readonly RoutineJob _publisher;

    /// <summary>The last notification that the copy got of an action of its own.</summary>
    private (CopyAction Action, StepStage Stage) _ownNotice;
    private Instant _noticeValidUntil = Instant.Past;

    public QuorumTurns(ICopyHost host, AgentCalls calls, AttributeSession session, CopyState initial)
        : base(host, calls, session, initial)
    {
        _notifications = new(session.Clock);
        _notifier = new(session.Clock, () => _notifications.Run(NotifyIfDue));
        _publisher = new(session.Clock, Publish);
    }

    public override bool LeadsToPromotion =>
        Host.NotifyTimeout > TimeSpan.Zero && Step is { Stage: not StepStage.Idle } step && step.With(CopyMarks.Promotes).Any();

    private CloneStep Step => CloneStep.In(Session.Table, Host.Clone.Name);

    private bool IsCurrent => Session.Access == AttributeAccess.Current;

    public override void Change(CopyState state)
    {
        base.Change(state);
        _publisher.Request();
    }

    /// <summary>After each new status of the attributes.</summary>
    public void Follow()
    {
        _publisher.Request();
        _notifier.Request();
    }

    /// <summary>
    /// Waits until the copies have been told of the action. Without quorum a copy demotes and stops at once, and tells only itself.
    /// </summary>
    public override async Routine<CloneStep?> Begin(CopyAction action, CancellationToken cancellation)
    {
        await _notifications.Run(async () => _ownNotice = default);
        Change(State with { Wants = action });
        var hasTurn = await Session.WaitUntil(() => IsCurrent && Step.IsTurnOf(Session.Node, State), cancellation);
        if (!hasTurn)
            Change(State with { Wants = CopyAction.None });
        if (!hasTurn && action >= CopyAction.Start)
            return null;
        var step = hasTurn ? Step : Step.Begin(action, [Session.Node]) with { Id = 0, Stage = StepStage.Act };
        await NotifySelf(step with { Stage = StepStage.Pre });
        return step;
    }

    /// <summary>After a promotion it does not wait for the notifications: secondaries may need the VIP to finish theirs.</summary>
    public override async Routine End(CloneStep step, CopyRole role, bool failed, CancellationToken cancellation)
    {
        Change(new(role, failed, CopyAction.None, Math.Max(State.Finished, step.Id)) { Facts = State.Facts });
        var isTold = step.Id > 0 && await Session.WaitUntil(() => step.Action == CopyAction.Promote
            ? CopyState.In(Session.Table, Host.Clone.Name, Session.Node).Wants == CopyAction.None
            : Step is var now && now.Id != step.Id && (now.Stage, now.Action) != (StepStage.Post, step.Action), cancellation);
        if (!isTold && step.Action == CopyAction.Demote)
            await NotifySelf(step with { Stage = StepStage.Post });
    }

    private async Routine Publish()
    {
        var value = State.ToValue(Host.Clone.Name, Session.Node);
        if (IsCurrent && Session.Table.Find(value.Key)?.Value != value.Value)
            await Session.Write(value, CancellationToken.None);
    }

    private async Routine<bool> NotifyIfDue()
    {
        var step = Step;
        if (!IsCurrent || !step.Notifies(Session.Node, State))
            return false;
        await Notify(step);
        Change(State with { Finished = Math.Max(State.Finished, step.Id) });
        return true;
    }

    /// <summary>A copy never skips its own: the mariadb agent makes its server read-only in the one before a demotion.</summary>
    private Routine<bool> NotifySelf(CloneStep step) => _notifications.Run(async () =>
    {
        var isDue = State.Role != CopyRole.Stopped && _ownNotice != (step.Action, step.Stage);
        if (isDue)
            await Notify(step);
        return isDue;
    });

    /// <summary>
    /// Clients wait for these two. pgsqlms ignores the first, and prepares an election in the second, which the cluster's comparison
    /// replaces. What is left is its test of the server's settings, and that has just passed.
    /// </summary>
    private bool IsSuperfluous(CloneStep step) =>
        step is { Stage: StepStage.Post, Action: CopyAction.Demote } or { Stage: StepStage.Pre, Action: CopyAction.Promote }
        && Host.Database is IDiskDatabase && PrimaryRecord.In(Session.Table, Host.Clone.Name) is not null
        && FailedNotice is null && Session.Clock.Now < _noticeValidUntil;

    /// <summary>As in Pacemaker, the transition goes on after a failed notification.</summary>
    private async Routine Notify(CloneStep step)
    {
        if (Host.NotifyTimeout > TimeSpan.Zero && !IsSuperfluous(step))
        {
            var end = await RunNotification(step, CancellationToken.None);
            _noticeValidUntil = end.Ok ? Session.Clock.Now + NoticeValidity : Instant.Past;
            var kind = (step.Stage == StepStage.Pre ? "pre-" : "post-") + AgentCall.VerbOf(step.Action);
            if (!end.Ok && Session.IsOnline)
                FailedNotice = new(kind, end.Word.Detail);
            else if (FailedNotice?.Kind == kind)
                FailedNotice = null;
        }

        if (step.Has(Session.Node, CopyMarks.Acts))
            _ownNotice = (step.Action, step.Stage);
    }
}
