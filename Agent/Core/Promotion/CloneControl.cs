using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>Starts, stops and monitors a copy. It runs in either role; <see cref="RoleControl"/> changes the role.</summary>
internal sealed class CloneControl(LocalCopy copy)
{
    private static CancellationToken None => CancellationToken.None;

    /// <value>A primary under 0.7.0 counts on the topology's time for the end of a standby that is cut off.</value>
    private TimeSpan StopTimeout => copy is { Session.IsOnline: false, Host.Database: IDiskDatabase }
        ? copy.Host.DeclaredStopTimeout
        : TimeSpan.FromMilliseconds(copy.Clone.StopTimeoutMs);

    /// <value>The successor's group may have to start other resources before the role. Its own timeouts limit that.</value>
    private bool AwaitsSuccessor
    {
        get
        {
            var isComing = copy.HasYielded && copy.Session.TroubleOf(copy.Clone.Name) == RoleTrouble.StartsElsewhere;
            return copy.Watch.Copies.Primary is null && (copy.Now < copy.YieldsUntil || isComing);
        }
    }

    /// <summary>A primary that the cluster holds is left alone. Any other primary loses its role first.</summary>
    /// <param name="deadline">Of a recovery in place.</param>
    public async Routine<ActionResult> Start(TimeSpan longest, Instant? deadline = null)
    {
        if (copy.IsCoordinated)
            await copy.Session.AwaitQuorum();
        await copy.Session.WaitUntil(() => !AwaitsSuccessor, None);
        copy.OnStarting();
        if (await ProbeBeforeStart() is { CannotRun: true } before && copy.IsCoordinated)
            return ActionResult.Failed(before.Detail) with { DidNothing = true };
        if (await Clear(longest) is { Ok: false } refused)
            return refused;
        // The start of a running secondary restores a score that only this node stores.
        var isStarted = copy.IsHealthy && (copy.IsCoordinated || copy.IsPrimary);
        if (!isStarted && await Launch(longest, deadline) is { Ok: false } failed)
            return failed;
        return copy.IsCoordinated ? await MonitorAtOnce() : ActionResult.Done;
    }

    /// <summary>A primary is demoted first.</summary>
    public async Routine<ActionResult> Stop(TimeSpan longest, CancellationToken cancellation)
    {
        var timeout = copy.IsCoordinated ? StopTimeout : longest; // the wait for a turn does not shorten it
        await copy.Refresh(cancellation);
        if (copy.State.Failed && await copy.TryKill())
            return ActionResult.Done;
        var mayRefuse = copy is { IsCoordinated: false, IsHealthy: true }; // DRBD does while its device is open
        if (copy.IsPrimary)
            copy.OnRoleDoubted();
        if (copy.IsPrimary && await copy.Act(CopyAction.Demote, timeout, cancellation) is { Ok: false } refused && mayRefuse)
            return refused;
        copy.OnRoleReleased();
        var stop = copy is { IsCoordinated: true, State.Role: CopyRole.Stopped } ? ActionResult.Done
            : await copy.Act(CopyAction.Stop, timeout, cancellation);
        return stop.Ok || (!cancellation.IsCancellationRequested && await copy.TryKill()) ? ActionResult.Done : stop;
    }

    public async Routine<ResourceWord> Ask(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        if (interval == TimeSpan.Zero)
            return copy is { IsCoordinated: true, IsHealthy: true } ? copy.Word : await copy.Probe(cancellation);
        if (copy.HasYielded)
            return await Rejoin();
        // Clients wait for that promotion, and its notifications would queue behind the monitor.
        return copy.IsHealthy && copy.AwaitsPromotion && copy.Now < copy.MonitoredAt + interval + longest
            ? copy.Word
            : await Monitor(longest, interval, cancellation);
    }

    private async Routine<ResourceWord> Rejoin()
    {
        if (AwaitsSuccessor || !copy.Session.IsOnline)
            return ResourceWord.Running($"it is stopped until another copy has become the primary");
        var start = await Start(TimeSpan.FromMilliseconds(copy.Clone.StartTimeoutMs));
        return start.Failure is { } failure ? ResourceWord.Unknown(failure) : copy.Word;
    }

    /// <summary>A comparison waits for the copy from now on.</summary>
    private async Routine<ResourceWord?> ProbeBeforeStart()
    {
        copy.Watch.Pause();
        var word = await copy.Refresh(None);
        copy.Watch.Resume();
        return word;
    }

    /// <summary>The other copies of a coordinated clone must see a stop before the next start.</summary>
    private async Routine<ActionResult> Clear(TimeSpan longest) => copy switch
    {
        { IsCoordinated: true } and ({ State.Failed: true } or { IsPrimary: true, IsHeld: false }) => await Stop(longest, None),
        { IsHealthy: true, IsPrimary: true, IsHeld: false } => await copy.Act(CopyAction.Demote, longest, None),
        _ => ActionResult.Done,
    };

    private async Routine<ActionResult> Launch(TimeSpan longest, Instant? deadline)
    {
        var admission = new CopyAdmission(copy);
        copy.Watch.Pause();
        var found = await admission.Inspect(copy.Shorten(longest, deadline), mayOverrun: deadline is null);
        var result = found.Failure is { } failure ? ActionResult.Failed(failure)
            : await copy.Act(CopyAction.Start, longest, None, () => admission.Admit(found.Reading), deadline);
        if (copy.Watch.IsPaused)
            copy.Watch.Resume();
        copy.Host.Changed();
        return result;
    }

    /// <summary>As in Pacemaker. Many OCF agents set the promotion score there.</summary>
    private async Routine<ActionResult> MonitorAtOnce()
    {
        var interval = TimeSpan.FromMilliseconds(Math.Max(1, copy.Clone.MonitorIntervalMs));
        var word = await Monitor(TimeSpan.FromMilliseconds(copy.Clone.MonitorTimeoutMs), interval, None);
        return word.Condition == ResourceCondition.Running ? ActionResult.Done
            : ActionResult.Failed($"its start succeeded, but then its status was: {word.Detail}");
    }

    /// <summary>A primary that no group holds is a failure: another node may be promoted beside it.</summary>
    private async Routine<ResourceWord> Monitor(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        if (copy is { IsCoordinated: true, IsHeld: true, IsPrimary: true })
            return WithNotice(ResourceWord.Running($"running as promoted")); // its role monitors it
        if (copy.Hold is { } hold)
        {
            copy.Host.Changed();
            return ResourceWord.Unknown(hold);
        }

        // The pgsql agent demotes by stopping its server. Recovering that copy at once would hold up the next promotion.
        if (copy.Now < copy.DemotedAt + interval)
            return ResourceWord.Running($"{copy.Clone.Name} is secondary");
        var word = await copy.Monitor(longest, interval, cancellation);
        return copy.IsPrimary && (copy.IsCoordinated || !copy.IsHeld)
            ? ResourceWord.Unknown($"it is primary, but the cluster has not promoted it") with { IsStrayPrimary = true }
            : WithNotice(word);
    }

    private ResourceWord WithNotice(ResourceWord word)
    {
        if (copy.Watch is { Phase: CopyPhase.Replicating } or { Phase: CopyPhase.Primary, Reading.Followers.Count: > 0 })
            copy.OnReplicating();
        return word is { Condition: ResourceCondition.Running, IsImpaired: false } && copy.FailedNotice is { } notice
            ? ResourceWord.Impaired($"its notification {notice.Kind} failed: {notice.Reason}")
            : word;
    }
}
