using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Scheduling;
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
        if (!copy.IsHealthy && copy.Act(CopyAction.Start, longest, none) is { Ok: false } failed)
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
        if (copy.State.Role == CopyRole.Primary)
            copy.Act(CopyAction.Demote, timeout, cancellation);
        copy.IsHeld = false;
        return copy.State.Role == CopyRole.Stopped ? ActionResult.Done : copy.Act(CopyAction.Stop, timeout, cancellation);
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

    private ResourceWord Monitor(TimeSpan longest, TimeSpan interval, CancellationToken cancellation)
    {
        if (copy.IsHeld && copy.State.Role == CopyRole.Primary)
            return ResourceWord.Running($"running as promoted");
        // The pgsql agent demotes by stopping its server. Recovering that copy at once would hold up the next promotion.
        if (LeaseClock.Now < copy.DemotedAt + interval)
            return ResourceWord.Running($"{clone.Name} is secondary");
        var word = copy.Monitor(longest, interval, cancellation);
        return copy.State.Role == CopyRole.Primary ? ResourceWord.Unknown($"it is primary, but the cluster has not promoted it") : word;
    }

    /// <summary>The caller takes "not running" as the end of the copy, also after a stop that failed.</summary>
    private ResourceWord Probe(CancellationToken cancellation)
    {
        var word = copy.Verify(cancellation);
        if (word.Condition == ResourceCondition.Stopped)
            copy.Turns.Change(_ => CopyState.Stopped);
        return word;
    }

    private Lock.Scope Enter()
    {
        var scope = copy.Busy.EnterScope();
        copy.Agent.Clone = clone;
        return scope;
    }
}
