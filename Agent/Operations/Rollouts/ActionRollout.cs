using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>
/// The rollout of an action, such as a move: watch each step until the cluster shows its goal, begin the next, and undo one that fails.
/// It stores nothing, because the cluster shows how far an action is. It has no clock and no I/O of its own.
/// </summary>
internal sealed class ActionRollout(IActionHost host)
{
    /// <summary>After this long, even the time of starts and stops counts against a step's limit.</summary>
    private static readonly TimeSpan LongestUnderWay = TimeSpan.FromHours(1);

    /// <param name="step">The host has begun it already.</param>
    public async Task<(ActionStep Result, ClusterStatus End)> FollowAsync(ActionPlan step)
    {
        var (result, end) = await WatchAsync(step);
        if (FailureOf(result) is { } reason && step.Undo(end) is { } undo)
            return await UndoAsync(undo, reason);
        if (result is ActionStep.Failed && step.Afterwards(end, true) is { } tidying)
        {
            await host.BeginAsync(tidying, isUndo: true);
            await WatchAsync(tidying);
        }

        if (result is not ActionStep.Done)
            return (result, end);

        host.Report(step, end);
        if (step.Unmet(end) is { } unmet)
            return (new ActionStep.Failed(unmet), end);
        if (step.Afterwards(end, false) is not { } next)
            return (result, end);
        await host.BeginAsync(next, isUndo: false);
        return await FollowAsync(next);
    }

    /// <summary>Null: the step has not failed.</summary>
    private static Sentence? FailureOf(ActionStep result) => result switch
    {
        ActionStep.Failed failed => failed.Reason,
        ActionStep.TimedOut late => $"After {late.After.TotalSeconds:0} s, {late.For}.",
        _ => null,
    };

    private async Task<(ActionStep Result, ClusterStatus End)> UndoAsync(ActionPlan undo, Sentence reason)
    {
        await host.BeginAsync(undo with { Why = $"The action is undone. {reason}" }, isUndo: true);
        var (result, end) = await FollowAsync(undo);
        Sentence state = result switch
        {
            ActionStep.Done => $"{undo.Subject} is back in service, and clients are served again. Do not switch it off.",
            ActionStep.Withdrawn => $"{undo.Subject} is back in service. See status.",
            _ => $"{undo.Subject} is back in service, but clients are not served yet. See status.",
        };
        return (new ActionStep.Failed($"The action is undone. {Paragraph.Closed(reason)} {state}"), end);
    }

    private async Task<(ActionStep Result, ClusterStatus End)> WatchAsync(ActionPlan step)
    {
        var limit = step.ThroughWithin;
        var began = host.Elapsed;
        var lookedAt = began;
        var underWay = TimeSpan.Zero;
        while (true)
        {
            var now = (await host.LookAsync()).WithoutWatch();
            var result = step.Next(now);
            if (result is not ActionStep.Waiting waiting)
                return (result, now);
            if (underWay < LongestUnderWay && step.IsUnderWay(now))
                underWay += host.Elapsed - lookedAt;
            lookedAt = host.Elapsed;
            if (lookedAt - began > limit + underWay)
                return (new ActionStep.TimedOut(waiting.For, limit + underWay), now);
            await host.PauseAsync(waiting.For);
        }
    }
}
