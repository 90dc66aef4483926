using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>Starts by promoting a copy and stops by demoting it. A secondary counts as stopped.</summary>
internal sealed class RoleControl(PrimaryResource role, LocalCopy copy)
{
    public static Sentence DiskHangs => $"its disk does not answer";

    private static Sentence OutlivesKill => $"its disk does not answer, and its processes cannot be killed";

    public async Routine<ActionResult> Start(TimeSpan longest)
    {
        if (copy is { IsCoordinated: true, IsHealthy: true, IsPrimary: true })
        {
            copy.OnRoleClaimed();
            return ActionResult.Done;
        }

        var election = new CopyElection(copy);
        var promotion = await election.Check() is { } reason ? ActionResult.Failed(reason)
            : await copy.Act(CopyAction.Promote, longest, CancellationToken.None, copy.IsCoordinated ? election.Elect : null,
                undo: election.Withdraw);
        copy.Host.Changed();
        copy.OnRoleClaimed();
        // The galera agent reports success without promoting if the other primaries have just gone.
        if (promotion.Ok && role.OnEveryMember)
            await copy.Verify(CancellationToken.None, Math.Max(1, role.MonitorIntervalMs));
        return promotion;
    }

    /// <summary>Where a demotion does not end the role for certain, the copy is stopped.</summary>
    public async Routine<ActionResult> Stop(TimeSpan longest, CancellationToken cancellation)
    {
        if (copy.HasHungDisk)
            return await Abandon();
        if ((await Ask(TimeSpan.FromMilliseconds(role.MonitorTimeoutMs), TimeSpan.Zero,
            cancellation)).Condition == ResourceCondition.Stopped)
            return ActionResult.Done;
        var yields = MustYield();
        copy.OnLeavingRole();
        var result = yields ? await Yield(cancellation) : await Resign(longest, cancellation);
        copy.OnRoleLeft();
        if (yields)
            copy.Watch.Resume(); // the comparison need not wait for this copy any longer
        return result;
    }

    public async Routine<ResourceWord> Ask(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        if (copy is { HasHungDisk: true, Host.Database: IDiskDatabase dying } && !(await dying.HasEnded() && await copy.TryKill()))
            return ResourceWord.Unknown(OutlivesKill);

        // The OCF agent would take the scores of the standbys that cannot reach the VIP. The server's answer shows that it runs.
        var isCutOff = copy.Session.TroubleOf(role.Of) != RoleTrouble.None && copy.Watch is { Reading.IsPrimary: true, IsStray: false };
        if (interval > TimeSpan.Zero && isCutOff && copy is { IsHeld: true, IsHealthy: true })
            return copy.Word;
        var word = interval > TimeSpan.Zero || !copy.IsCoordinated ? await copy.Monitor(longest, interval, cancellation)
            : await copy.Refresh(cancellation) ?? copy.Word;
        if (copy.IsInDoubt)
            return word;
        if (copy.HasKilledPromotion)
            return ResourceWord.Unknown($"the failed promotion of {role.Of} may still take effect");
        copy.OnRoleClaimed();
        if (copy.IsHeld && interval > TimeSpan.Zero && copy.Watch is { IsStray: true, Copies.Record.Node: var successor })
        {
            copy.OnMustBeKilled();
            return ResourceWord.Unknown($"the copy on {successor} has replaced it as primary") with { Unreachable = true };
        }

        if (copy.IsHeld && interval > TimeSpan.Zero && await FullFolder() is { } full)
        {
            copy.OnMustBeKilled();
            return ResourceWord.Unknown(CopyHold.DiskIsFull(full)) with { Unreachable = true };
        }

        if (copy.IsHeld && interval > TimeSpan.Zero && StandbyHasBetterDisk(longest))
        {
            copy.OnDiskHung();
            return ResourceWord.Unknown(DiskHangs) with { Unreachable = true };
        }

        // The server itself works, so it is demoted and keeps its data.
        if (copy.IsHeld && interval > TimeSpan.Zero && copy.Watch.Reading?.WriteObstacle is { } obstacle
            && StandbysCouldCommit(copy.Watch.Reading))
            return ResourceWord.Unknown(obstacle) with { Unreachable = true };

        // The monitor passes, because the server keeps connections for superusers. The clients would fill a standby too.
        if (copy is { IsHeld: true, IsHealthy: true, Watch.Reading.TurnsClientsAway: true } && !word.IsImpaired)
            return ResourceWord.Impaired($"it refuses new clients, because max_connections is reached");

        return !copy.IsHeld ? ResourceWord.Stopped(copy.IsHealthy ? $"{role.Of} is secondary" : word.Detail)
            : copy.IsHealthy ? word
            : ResourceWord.Unknown(word.Detail);
    }

    /// <summary>Under the mark no other copy could take over.</summary>
    private bool MustYield() => copy.Host.Database is not null && copy.Session.TroubleOf(role.Of) == RoleTrouble.Yields
        && copy.Watch.Copies.Record is { IsAlone: false };

    private async Routine<ActionResult> Resign(TimeSpan longest, CancellationToken cancellation)
    {
        var demotion = copy.IsCoordinated ? await DemoteInTurn(cancellation) : await Demote(longest, cancellation);
        return demotion ?? await Recover(cancellation);
    }

    /// <summary>
    /// Stops the copy, so that the standbys are compared as after its power loss. Demoted, it would outrank them by writes that it could
    /// not send, and would later confirm commits that it does not have. A kill leaves no shutdown checkpoint by which it diverges.
    /// </summary>
    private async Routine<ActionResult> Yield(CancellationToken cancellation)
    {
        copy.OnRoleDoubted();
        if (!await copy.TryKill())
            await DemoteInTurn(cancellation);
        var stop = await StopCopy(cancellation);
        if (stop.Ok)
            copy.OnYielded();
        return stop;
    }

    /// <summary>Each action of the OCF agent would wait for the disk until its timeout. If the kill fails, only fencing helps.</summary>
    private async Routine<ActionResult> Abandon()
    {
        copy.OnRoleDoubted();
        return await copy.TryKill() ? ActionResult.Done : ActionResult.Failed(OutlivesKill) with { IsFinal = true };
    }

    /// <summary>A healthy DRBD primary refuses while its device is open, and the caller repeats the demotion.</summary>
    /// <returns>Null: the copy has to stop.</returns>
    private async Routine<ActionResult?> Demote(TimeSpan longest, CancellationToken cancellation)
    {
        if (copy is { HasKilledPromotion: true, IsPrimary: false })
            return null;
        var hadFailed = copy is { IsPrimary: true, IsHealthy: false };
        var demotion = await copy.Act(CopyAction.Demote, longest, cancellation);
        return copy.HasKilledPromotion || (hadFailed && !demotion.Ok) ? null : demotion;
    }

    /// <summary>The other copies have been told of the demotion, so it is not repeated.</summary>
    /// <returns>Null: the copy has to stop, because it has failed or no monitor shows it demoted.</returns>
    private async Routine<ActionResult?> DemoteInTurn(CancellationToken cancellation)
    {
        var (hadFailed, timeout) = (copy.State.Failed || copy.HasKilledPromotion, TimeSpan.FromMilliseconds(role.StopTimeoutMs));
        copy.OnRoleDoubted();
        var isKilled = hadFailed && await copy.TryKill();
        if (copy.IsPrimary && !hadFailed)
            timeout -= await Checkpoint(timeout / 2, cancellation);
        if (copy.IsPrimary && (await copy.Act(CopyAction.Demote, timeout, cancellation)).Ok && !hadFailed)
            await copy.VerifyDemotion(cancellation);
        copy.OnRoleReleased();
        if (isKilled || copy.IsInDoubt || copy.IsPrimary)
            return null;
        copy.OnDemotionProven();
        return ActionResult.Done;
    }

    /// <summary>Clients are still served, whereas they wait for the checkpoint of a shutdown. A loss of quorum ends the wait.</summary>
    /// <returns>The time that it has taken.</returns>
    private async Routine<TimeSpan> Checkpoint(TimeSpan longest, CancellationToken cancellation)
    {
        if (copy.Host.Database is not IDiskDatabase disk || !copy.Session.IsOnline)
            return TimeSpan.Zero;
        var began = copy.Now;
        var checkpoint = disk.Checkpoint(longest);
        await copy.Session.WaitUntil(() => checkpoint.IsCompleted || copy.Now >= began + longest, cancellation);
        return copy.Now - began < longest ? copy.Now - began : longest;
    }

    /// <summary>
    /// Stops the copy, and starts it as a secondary. If that start fails, misses its deadline or is left out, the clone's monitor reports
    /// it, and another copy takes over.
    /// </summary>
    private async Routine<ActionResult> Recover(CancellationToken cancellation)
    {
        var wasInterrupted = copy.HasKilledPromotion;
        if (await StopCopy(cancellation) is { Ok: false } failed)
            return failed;
        var timeout = TimeSpan.FromMilliseconds(copy.Clone.StartTimeoutMs);
        Instant? deadline = copy.Host.Database is not null && copy.Watch.Copies.Record is { HasDeadline: true }
            ? copy.Now + CopyTracker.RecoveryDeadline
            : null;
        if (copy.IsCoordinated ? copy.Session.IsOnline : wasInterrupted)
            await new CloneControl(copy).Start(timeout, deadline);
        if (!copy.IsHealthy && deadline is not null)
            copy.OnRecoveryFailed();
        return ActionResult.Done;
    }

    private async Routine<ActionResult> StopCopy(CancellationToken cancellation)
    {
        copy.OnRoleDoubted();
        var stop = await copy.TryKill() ? ActionResult.Done
            : await copy.Act(CopyAction.Stop, TimeSpan.FromMilliseconds(copy.Clone.StopTimeoutMs), cancellation);
        if (await copy.Probe(cancellation) is { Condition: not ResourceCondition.Stopped } word)
            return ActionResult.Failed(stop.Failure ?? word.Detail);
        return ActionResult.Done;
    }

    /// <summary>Such a server passes its monitor while writes fail. It still serves reads, unless the standbys can do better.</summary>
    private async Routine<string?> FullFolder()
    {
        if (copy.Host.Database is not IDiskDatabase disk || (copy.IsHealthy && !StandbysCouldCommit(copy.Watch.Reading)))
            return null;
        return (await disk.LookAtFiles()).FullFolder;
    }

    /// <summary>Without fencing, no standby could start before the disk is back. Under the mark, none could at all.</summary>
    private bool StandbyHasBetterDisk(TimeSpan timeout) => copy.Watch.Stall.CallsForFailover(timeout) && copy.Host.CanBeFenced
        && copy.Watch.Copies.Record is { IsAlone: false } && StandbysCouldCommit(copy.Watch.Stall.LastReading);

    /// <summary>One standby could take over, and may commit alone, or enough others would be left to confirm its commits.</summary>
    private bool StandbysCouldCommit(CopyReading? own)
    {
        if (own is null || copy.Watch.Copies.ReplicatingCopies == 0)
            return false;
        var needed = copy.Watch.Commits.Patience is null ? own.NeededStandbys : 0;
        return own.Followers.Count(follower => follower.Applied is not null) > needed;
    }
}
