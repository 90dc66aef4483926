using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Promotion;

/// <param name="Kind">Such as post-promote.</param>
internal sealed record NoticeFailure(string Kind, Sentence Reason);

/// <summary>When a copy may act, and who is notified. A copy that is not coordinated acts at once, and tells only itself.</summary>
internal class CopyTurns(ICopyHost host, AgentCalls calls, AttributeSession session, CopyState initial)
{
    public CopyState State { get; private set; } = initial;

    /// <value>Until the copy restarts, or a notification of the same kind succeeds.</value>
    public NoticeFailure? FailedNotice { get; set; }

    /// <value>Notifications are under way, in a transition that ends with a promotion.</value>
    public virtual bool LeadsToPromotion => false;

    protected ICopyHost Host => host;

    protected AttributeSession Session => session;

    public virtual void Change(CopyState state) => State = state;

    /// <returns>Null: the action needs quorum.</returns>
    public virtual async Routine<CloneStep?> Begin(CopyAction action, CancellationToken cancellation)
    {
        var step = CloneStep.None.Begin(action, [session.Node]) with { Stage = StepStage.Act };
        if (action is CopyAction.Promote or CopyAction.Demote)
            await RunNotification(step with { Stage = StepStage.Pre }, cancellation);
        return step;
    }

    public virtual async Routine End(CloneStep step, CopyRole role, bool failed, CancellationToken cancellation)
    {
        Change(new(role, failed));
        if (step.Action is CopyAction.Promote or CopyAction.Demote && !failed)
            await RunNotification(step with { Stage = StepStage.Post }, cancellation);
    }

    protected Routine<AgentResult> RunNotification(CloneStep step, CancellationToken cancellation) =>
        calls.Run(new("notify", host.NotifyTimeout, step), cancellation);
}
