using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>
/// The procedure after a commit, with or without a portal: release, watch, undo, and move the groups back. Each step is stored before it
/// acts and can be repeated, so the driver may die at any point. It has no clock and no I/O of its own, so the simulator runs it too.
/// </summary>
internal sealed class Rollout(IRolloutPolicy policy, IRolloutHost host, RolloutProgress stored, DateTimeOffset began)
{
    public static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(200);

    /// <summary>How long an agent may take to reconnect.</summary>
    public static readonly TimeSpan ReturnTimeout = TimeSpan.FromSeconds(60);

    /// <summary>After a longer absence of the driver, the state of the cluster says nothing about the change.</summary>
    public static readonly TimeSpan LongestAbsence = TimeSpan.FromMinutes(15);

    /// <summary>After a longer pause between two looks, what the judge has seen no longer shows how long a fault has lasted.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(10);

    private PlacementReturn? _return;
    private bool _wasAway = stored.Phase != RolloutPhase.Committing;
    private bool _isCancelled;
    private bool _hasAdvanced;
    private DateTimeOffset _now = began;
    private TimeSpan _inPhase;

    public RolloutProgress Progress { get; private set; } = stored;

    private bool HasWaitedTooLong => _inPhase > ReturnTimeout;

    /// <summary>Undoes the change although no harm is known.</summary>
    public Task CancelAsync()
    {
        _isCancelled = true;
        return Progress.IsUndecided ? EnterAsync(RolloutPhase.Undoing) : Task.CompletedTask;
    }

    /// <returns>Whether the next step is due at once. Otherwise it is due after <see cref="LookEvery"/>.</returns>
    public async Task<bool> AdvanceAsync(DateTimeOffset now)
    {
        CountTime(now);
        _hasAdvanced = false;
        await (Progress.Phase switch
        {
            RolloutPhase.Committing or RolloutPhase.Watching => WatchAsync(),
            RolloutPhase.Undoing => UndoAsync(),
            RolloutPhase.MovingBack => MoveBackAsync(),
            RolloutPhase.Recovering => EnterAsync(policy.Recovery(host.Look(), Progress.Rollback, _inPhase)),
            _ => Task.CompletedTask,
        });
        return _hasAdvanced;
    }

    /// <summary>A driver that stood still has not been waiting for the nodes.</summary>
    private void CountTime(DateTimeOffset now)
    {
        var hasStalled = now - _now > LongestPause;
        _inPhase += hasStalled ? LongestPause : now - _now;
        _now = now;
        if (hasStalled || _wasAway)
            policy.JudgeAnew();
        _wasAway = false;
    }

    private async Task WatchAsync()
    {
        var isCommitting = Progress.Phase == RolloutPhase.Committing;
        var standing = await host.StandingAsync();
        await (standing switch
        {
            RevisionStanding.Newest or RevisionStanding.Followed when isCommitting => EnterAsync(RolloutPhase.Watching),
            RevisionStanding.Newest or RevisionStanding.Followed => JudgeAsync(),
            RevisionStanding.InForce => EnterAsync(RolloutPhase.Confirmed),
            RevisionStanding.Awaited when !HasWaitedTooLong => Task.CompletedTask,
            _ => EnterAsync(RolloutPhase.Unconfirmed),
        });
    }

    private async Task JudgeAsync()
    {
        var step = await host.CarryOutAsync(policy.Next(host.Look(), host.Released, _now));
        _hasAdvanced = step is RolloutStep.Release;
        Progress = Progress with { Reasons = step.Reasons, MissesMember = Progress.MissesMember || step is RolloutStep.Await };
        if (step is RolloutStep.Keep keep)
            await EnterAsync(keep.Result);
        else if (step is RolloutStep.RollBack)
            await EnterAsync(RolloutPhase.Undoing);
    }

    private async Task UndoAsync()
    {
        switch (await host.StandingAsync())
        {
            case RevisionStanding.Undone undone:
                Progress = Progress with { Rollback = undone.By };
                await host.AnnounceUndoAsync(Progress);
                await EnterAsync(RolloutPhase.MovingBack);
                break;
            case RevisionStanding.Replaced replaced:
                await EnterAsync(RolloutPhase.UndoFailed, $"Revision {replaced.By} has replaced it.");
                break;
            default:
                var commit = await host.UndoAsync();
                if (!commit.Ok && HasWaitedTooLong)
                    await EnterAsync(RolloutPhase.UndoFailed, commit.Error!);
                break;
        }
    }

    private async Task MoveBackAsync()
    {
        _return ??= new PlacementReturn(policy.Owners, Progress.Rollback) { OwnPins = Progress.Pinned, IsCancellation = _isCancelled };
        if (await TryMoveBackAsync(_return))
        {
            if (_return.IsOver)
                await EnterAsync(RolloutPhase.Recovering, [.. _return.Findings.Select(Sentence.Text)]);
            return;
        }

        _return = null; // the next one repeats the commands
        if (HasWaitedTooLong)
        {
            var doubt = Sentence.Text($"Groups may not be back on their nodes, or still be pinned to them. See status.");
            await EnterAsync(RolloutPhase.Recovering, doubt);
        }
    }

    private async Task<bool> TryMoveBackAsync(PlacementReturn placement)
    {
        var view = host.Look();
        if (view.Reports.Count == 0 && !placement.IsOver)
            return false;
        var commands = placement.Next(view, _inPhase);
        var newPins = commands.Where(command => command.Verb == OperationKind.Move).Select(command => command.Group!)
            .Except(Progress.Pinned, StringComparer.Ordinal).ToList();
        if (newPins.Count > 0)
        {
            Progress = Progress with { Pinned = [.. Progress.Pinned, .. newPins] };
            await host.StoreAsync(Progress);
        }

        foreach (var command in commands)
        {
            if (await host.SendAsync(command) is { Ok: false })
                return false;
        }

        return true;
    }

    private async Task EnterAsync(RolloutPhase phase, params string[] moreReasons)
    {
        if (phase == Progress.Phase)
            return;
        _hasAdvanced = true;
        _inPhase = TimeSpan.Zero;
        Progress = Progress with { Phase = phase, Reasons = [.. Progress.Reasons, .. moreReasons] };
        await host.StoreAsync(Progress);
    }
}
