using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Attributes;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Scheduling;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Resources.Coordinated;

/// <param name="Kind">Such as post-promote.</param>
internal sealed record NoticeFailure(string Kind, Sentence Reason);

/// <summary>Publishes a copy's state, runs the notifications that are due for it, and waits for its turns.</summary>
internal sealed class CopyTurns(string clone, CopyAgent agent, AttributeClient client, CopyState initial) : IDisposable
{
    private readonly Worker _notifier = new("notify " + clone);
    private readonly Worker _publisher = new("publish " + clone);
    private readonly CancellationTokenSource _end = new();
    private readonly Lock _changing = new();
    private readonly Lock _notifying = new();
    private volatile CopyState _state = initial;
    private int _notifyIsDue;

    /// <summary>The last notification that the copy got of an action of its own.</summary>
    private (CopyAction Action, StepStage Stage) _ownNotice;

    public CopyState State => _state;

    /// <value>Until the copy restarts, or a notification of the same kind succeeds.</value>
    public NoticeFailure? FailedNotice { get; set; }

    /// <value>Notifications are under way, in a transition that ends with a promotion.</value>
    public bool LeadsToPromotion =>
        agent.NotifyTimeout > TimeSpan.Zero && Step is { Stage: not StepStage.Idle } step && step.With(CopyMarks.Promotes).Any();

    private CloneStep Step => CloneStep.In(client.Table, clone);

    public void Change(Func<CopyState, CopyState> change)
    {
        lock (_changing)
            _state = change(_state);
        _publisher.Post(Publish);
    }

    /// <summary>After each new status of the attributes.</summary>
    public void Follow()
    {
        _publisher.Post(Publish);
        if (Interlocked.Exchange(ref _notifyIsDue, 1) == 0)
            _notifier.Post(NotifyIfDue);
    }

    /// <summary>
    /// Waits until the copies have been told of the action. Without quorum a copy demotes and stops at once, and tells only itself.
    /// </summary>
    /// <returns>Null: the action needs quorum.</returns>
    public CloneStep? Begin(CopyAction action, CancellationToken cancellation)
    {
        lock (_notifying)
            _ownNotice = default;
        Change(state => state with { Wants = action });
        var step = Step;
        if (!client.WaitUntil(() => client.Access == AttributeAccess.Current && (step = Step).IsTurnOf(client.Node, State), cancellation))
        {
            Change(state => state with { Wants = CopyAction.None });
            if (action >= CopyAction.Start)
                return null;
            step = Step.Begin(action, [client.Node]) with { Id = 0, Stage = StepStage.Act };
        }

        NotifySelf(step with { Stage = StepStage.Pre });
        return step;
    }

    /// <summary>After a promotion it does not wait for the notifications: secondaries may need the VIP to finish theirs.</summary>
    public void End(CloneStep step, CopyRole role, bool failed, CancellationToken cancellation)
    {
        Change(state => new(role, failed, CopyAction.None, Math.Max(state.Finished, step.Id)) { Facts = state.Facts });
        var isTold = step.Id > 0 && client.WaitUntil(() => step.Action == CopyAction.Promote
            ? CopyState.In(client.Table, clone, client.Node).Wants == CopyAction.None
            : Step is var now && now.Id != step.Id && (now.Stage, now.Action) != (StepStage.Post, step.Action), cancellation);
        if (!isTold && step.Action == CopyAction.Demote)
            NotifySelf(step with { Stage = StepStage.Post });
    }

    public void Dispose()
    {
        _end.Cancel();
        _notifier.Dispose();
        _publisher.Dispose();
    }

    private void Publish()
    {
        var value = State.ToValue(clone, client.Node);
        if (client.Access == AttributeAccess.Current && client.Table.Find(value.Key)?.Value != value.Value)
            client.Write(value, _end.Token);
    }

    private void NotifyIfDue()
    {
        Volatile.Write(ref _notifyIsDue, 0);
        using var notifying = _notifying.EnterScope();
        var step = Step;
        if (client.Access != AttributeAccess.Current || !step.Notifies(client.Node, State))
            return;
        Notify(step);
        Change(state => state with { Finished = Math.Max(state.Finished, step.Id) });
    }

    /// <summary>A copy never skips its own: the mariadb agent makes its server read-only in the one before a demotion.</summary>
    private void NotifySelf(CloneStep step)
    {
        using var notifying = _notifying.EnterScope();
        if (State.Role != CopyRole.Stopped && _ownNotice != (step.Action, step.Stage))
            Notify(step);
    }

    /// <summary>As in Pacemaker, the transition goes on after a failed notification.</summary>
    private void Notify(CloneStep step)
    {
        if (agent.NotifyTimeout > TimeSpan.Zero)
        {
            var end = agent.Run(new ProgramTask("notify", agent.NotifyTimeout, TimeSpan.Zero), step, role: null, _end.Token);
            var kind = (step.Stage == StepStage.Pre ? "pre-" : "post-") + NotifyVariables.Verb(step.Action);
            if (end.Failure is { } failure && client.IsOnline)
                FailedNotice = new(kind, failure);
            else if (FailedNotice?.Kind == kind)
                FailedNotice = null;
        }

        if (step.Has(client.Node, CopyMarks.Acts))
            _ownNotice = (step.Action, step.Stage);
    }
}
