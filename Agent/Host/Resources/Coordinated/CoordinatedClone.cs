using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Resources.Databases;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Coordinated;

/// <summary>Starts, stops and monitors a coordinated copy. While it is primary, <see cref="CoordinatedRole"/> monitors it.</summary>
internal sealed class CoordinatedClone(OcfResource clone, CoordinatedCopy copy) : IResourceKind
{
    /// <summary>As in Pacemaker, the first monitor follows at once. Many OCF agents set the promotion score there.</summary>
    public ActionResult Start(TimeSpan longest)
    {
        using var busy = Enter();
        copy.Client.AwaitQuorum();
        copy.DemotedAt = Instant.Past;
        var none = CancellationToken.None;
        var before = copy.IsInDoubt ? copy.Verify(none) : null;
        if (before is { CannotRun: true })
            return ActionResult.Failed(before.Detail) with { DidNothing = true };
        if ((copy.State.Failed || (copy.State.Role == CopyRole.Primary && !copy.IsHeld))
            && Stop(TimeSpan.FromMilliseconds(clone.StopTimeoutMs), none) is { Ok: false } refused)
            return refused;
        if (!copy.IsHealthy && Launch(longest) is { Ok: false } failed)
            return failed;
        var interval = TimeSpan.FromMilliseconds(Math.Max(1, clone.MonitorIntervalMs));
        var word = Monitor(TimeSpan.FromMilliseconds(clone.MonitorTimeoutMs), interval, none);
        return word.Condition == ResourceCondition.Running ? ActionResult.Done
            : ActionResult.Failed($"its start succeeded, but then its status was: {word.Detail}");
    }

    /// <summary>A stop also ends a primary that has refused its demotion.</summary>
    public ActionResult Stop(TimeSpan longest, CancellationToken cancellation)
    {
        using var busy = Enter();
        var timeout = TimeSpan.FromMilliseconds(clone.StopTimeoutMs); // the wait for a turn does not shorten it
        if (copy.IsInDoubt)
            copy.Verify(cancellation);
        if (copy.State.Failed && copy.TryKill())
            return ActionResult.Done;
        if (copy.State.Role == CopyRole.Primary)
            copy.Act(CopyAction.Demote, timeout, cancellation);
        copy.IsHeld = false;
        var stop = copy.State.Role == CopyRole.Stopped ? ActionResult.Done : copy.Act(CopyAction.Stop, timeout, cancellation);
        return stop.Ok || (!cancellation.IsCancellationRequested && copy.TryKill()) ? ActionResult.Done : stop;
    }

    public ResourceWord Ask(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        using var busy = Enter();
        if (interval == TimeSpan.Zero)
            return copy.IsHealthy ? copy.Word : Probe(cancellation);
        // Clients wait for that promotion, and its notifications would queue behind the monitor.
        return copy.IsHealthy && copy.Turns.LeadsToPromotion && LeaseClock.Now < copy.MonitoredAt + interval + longest
            ? copy.Word
            : Monitor(longest, interval, cancellation);
    }

    private ActionResult Launch(TimeSpan longest)
    {
        var (watch, postgres) = (copy.Watch, copy.Agent.Server as PostgresServer);
        watch.Pause();
        var found = postgres is null ? new(Reading: null) : Inspect(postgres, longest);
        var result = found.Failure is { } failure ? ActionResult.Failed(failure)
            : copy.Act(CopyAction.Start, longest, CancellationToken.None, Admit);
        if (watch.IsPaused)
            watch.Resume();
        copy.Announce();
        return result;

        // In the copy's turn, so that no promotion comes between this and its start.
        Sentence? Admit() => (postgres is null ? null : watch.Hold.Examine(postgres.Files, watch.Copies, found.Reading))
            ?? (copy.Agent.Server is null || watch.Store([watch.Copies.StartOf(copy.Client.Node)]) ? null : copy.NoQuorum());
    }

    private Inspection Inspect(PostgresServer postgres, TimeSpan longest)
    {
        if (copy.Client.Read(CancellationToken.None) is null)
            return new(Reading: null, copy.NoQuorum());
        var (watch, files) = (copy.Watch, postgres.Files);
        // The control file alone may show a divergence, also of a server that refuses to start for it.
        if (watch.Hold.Examine(files, watch.Copies, postgres.ReadControlFile()) is { } reason)
            return new(Reading: null, reason);
        if (watch.Copies is { Primary: { } primary } copies && copies.FactsOf(primary) is null && postgres.CrashedAsPrimary)
            return new(Reading: null, $"it may have diverged, and the agent of {primary} is too old to tell. Upgrade it, or run rebuild");
        var found = watch.Copies.Record is null && postgres.WasShutDown ? new(Reading: null) : postgres.Inspect(longest);
        return found with { Failure = watch.Hold.Examine(files, watch.Copies, found.Reading) ?? found.Failure };
    }

    private ResourceWord Monitor(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        if (copy.IsHeld && copy.State.Role == CopyRole.Primary)
            return ResourceWord.Running($"running as promoted");
        if (copy.Watch.Hold.Reason is { } hold)
        {
            copy.Announce();
            return ResourceWord.Unknown(hold);
        }

        // The pgsql agent demotes by stopping its server. Recovering that copy at once would hold up the next promotion.
        if (LeaseClock.Now < copy.DemotedAt + interval)
            return ResourceWord.Running($"{clone.Name} is secondary");
        var word = copy.Monitor(longest, interval, cancellation);
        if (copy.Watch.Phase == CopyPhase.Replicating)
            copy.Turns.FailedNotice = null;
        return copy.State.Role == CopyRole.Primary ? ResourceWord.Unknown($"it is primary, but the cluster has not promoted it")
            : word.Condition == ResourceCondition.Running && copy.Turns.FailedNotice is { } notice
                ? ResourceWord.Impaired($"its notification {notice.Kind} failed: {notice.Reason}")
            : word;
    }

    /// <summary>The caller takes "not running" as the end of the copy, also after a stop that failed.</summary>
    private ResourceWord Probe(CancellationToken cancellation)
    {
        var word = copy.Verify(cancellation);
        if (word.Condition == ResourceCondition.Stopped)
            copy.MarkStopped();
        return word;
    }

    private Lock.Scope Enter()
    {
        var scope = copy.Busy.EnterScope();
        copy.Agent.Clone = clone;
        return scope;
    }
}
