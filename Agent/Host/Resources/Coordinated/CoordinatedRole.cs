using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Resources.Databases;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Coordinated;

/// <summary>Starts by promoting a coordinated copy and stops by demoting it. A secondary counts as stopped.</summary>
internal sealed class CoordinatedRole(PrimaryResource role, CoordinatedCopy copy) : IResourceKind
{
    public ActionResult Start(TimeSpan longest)
    {
        using var busy = copy.Busy.EnterScope();
        if (copy.IsHealthy && copy.State.Role == CopyRole.Primary)
        {
            copy.IsHeld = true;
            return ActionResult.Done;
        }

        var promotion = Objection(round: null) is { } reason ? ActionResult.Failed(reason)
            : copy.Act(CopyAction.Promote, longest, CancellationToken.None, Elect);
        copy.Announce();
        copy.IsHeld = copy.State.Role == CopyRole.Primary;
        // The galera agent reports success without promoting if the other primaries have just gone.
        if (promotion.Ok && role.OnEveryMember)
            copy.Verify(CancellationToken.None, Math.Max(1, role.MonitorIntervalMs));
        return promotion with { DidNothing = false };
    }

    /// <summary>A copy that has failed as primary, or that no monitor shows demoted, is stopped and then started as a secondary.</summary>
    public ActionResult Stop(TimeSpan longest, CancellationToken cancellation)
    {
        using var busy = copy.Busy.EnterScope();
        if (Ask(longest, TimeSpan.Zero, cancellation).Condition == ResourceCondition.Stopped)
            return ActionResult.Done;
        var (hadFailed, score) = (copy.State.Failed, copy.ScoreIn(copy.Client.Table));
        (copy.IsInDoubt, copy.KeptScore) = (true, hadFailed ? score : null);
        var timeout = TimeSpan.FromMilliseconds(role.StopTimeoutMs);
        copy.Watch.IsRestarting = true;
        var isKilled = hadFailed && copy.TryKill();
        if (copy.State.Role == CopyRole.Primary && copy.Act(CopyAction.Demote, timeout, cancellation).Ok && !hadFailed)
            copy.Verify(cancellation, Math.Max(1, copy.Clone.MonitorIntervalMs));
        var isDemoted = !isKilled && !copy.IsInDoubt && copy.State.Role != CopyRole.Primary;
        (copy.IsHeld, copy.DemotedAt) = (false, isDemoted ? LeaseClock.Now : Instant.Past);
        var result = isDemoted ? ActionResult.Done : Restart(cancellation);
        (copy.KeptScore, copy.Watch.IsRestarting) = (null, false);
        return result;
    }

    public ResourceWord Ask(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        using var busy = copy.Busy.EnterScope();
        var word = interval > TimeSpan.Zero ? copy.Monitor(longest, interval, cancellation)
            : copy.IsInDoubt ? copy.Verify(cancellation)
            : copy.Word;
        if (copy.IsInDoubt)
            return word;
        copy.IsHeld = copy.State.Role == CopyRole.Primary;
        if (copy.IsHeld && interval > TimeSpan.Zero && FullFolder() is { } full)
        {
            copy.Turns.Change(state => state with { Failed = true });
            return ResourceWord.Unknown($"the disk of {full} is full") with { Unreachable = true };
        }

        return !copy.IsHeld ? ResourceWord.Stopped(copy.IsHealthy ? $"{role.Of} is secondary" : word.Detail)
            : copy.IsHealthy ? word
            : ResourceWord.Unknown(word.Detail);
    }

    /// <summary>Such a server passes its monitor while writes fail. It still serves reads, unless the standbys can do better.</summary>
    private string? FullFolder() => !copy.IsHealthy
        || (copy.Watch.Reading is { } own && own.Followers.Count(follower => follower.Applied is not null) > own.NeededStandbys)
        ? (copy.Agent.Server as PostgresServer)?.Files.FullFolder
        : null;

    /// <summary>The coordinator may have chosen this node by a score or a position that has changed since.</summary>
    private Sentence? Objection(ulong? round)
    {
        var (client, watch) = (copy.Client, copy.Watch);
        // Copies that have used up the deadline still get the time for one reading.
        var (least, most) = (LeaseClock.Now + TimeSpan.FromSeconds(round is null ? 0 : 3), LeaseClock.Now + CopyTracker.RecoveryDeadline);
        if (client.Read(CancellationToken.None) is null || !client.WaitUntil(() => !copy.IsHealthy
            || !watch.Rate(score: null, round, LeaseClock.Now >= (watch.IsLate ? least : most)).IsPending, CancellationToken.None))
            return copy.NoQuorum();
        var rating = watch.Rate(copy.ScoreIn(client.Table), round, isLate: true);
        return rating.Veto ?? (copy.IsHealthy && rating.Score >= 0 ? null
            : (Sentence)$"{role.Of} has no promotion score: it is stopped here, or its data is not up to date");
    }

    /// <summary>In the copy's turn: compares new positions of all copies, and records the winner.</summary>
    private Sentence? Elect()
    {
        var (watch, node, round) = (copy.Watch, copy.Client.Node, copy.Watch.Copies.Round);
        var objection = Objection(round);
        if (objection is not null || copy.Agent.Server is not { } server)
            return objection;
        var (copies, reading) = (watch.Copies, server.ReadPatiently());
        var comparison = copies.Compare(round, isLate: true);
        if (comparison.Result == ComparisonResult.Unavailable)
            return watch.Store([new(PrimaryRecord.KeyOf(role.Of), Value: null)]) ? null : copy.NoQuorum();
        if (reading is null || comparison.Result != ComparisonResult.Current || !comparison.Nodes.Contains(node, StringComparer.Ordinal))
            return $"the copies of {role.Of} are being compared";
        var formerScore = new AttributeValue(new(AttributeScope.Permanent, copies.Record!.Node, "master-" + role.Of), Value: null);
        return watch.Store([.. copies.Promote(node, reading), formerScore, .. server.Endorse(node)]) ? null : copy.NoQuorum();
    }

    /// <summary>If the start fails or misses the deadline, the clone's monitor reports that, and another copy takes over.</summary>
    private ActionResult Restart(CancellationToken cancellation)
    {
        copy.IsInDoubt = true;
        var stop = copy.TryKill() ? ActionResult.Done
            : copy.Act(CopyAction.Stop, TimeSpan.FromMilliseconds(copy.Clone.StopTimeoutMs), cancellation);
        var clone = new CoordinatedClone(copy.Clone, copy);
        if (clone.Ask(TimeSpan.Zero, TimeSpan.Zero, cancellation) is { Condition: not ResourceCondition.Stopped } word)
            return ActionResult.Failed(stop.Failure ?? word.Detail);
        var timeout = TimeSpan.FromMilliseconds(copy.Clone.StartTimeoutMs);
        // An asynchronous primary may have writes that no standby has, so it gets all of its time.
        if (copy.Watch.Copies.Record is { IsSynchronous: true } or { IsInMemory: true } && timeout > CopyTracker.RecoveryDeadline)
            timeout = CopyTracker.RecoveryDeadline;
        if (copy.Client.IsOnline)
            clone.Start(timeout);
        return ActionResult.Done;
    }
}
