using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources;

/// <summary>
/// One resource within its own times. What counts is not what a start or stop answers, but what the resource's kind says afterwards.
/// </summary>
/// <param name="history">Shared by all controls of one agent.</param>
internal sealed class ResourceControl(Resource resource, IResourceKind kind, ResourceHistory? history = null)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);

    private readonly ResourceHistory _history = history ?? new ResourceHistory();
    private readonly HungStart _hungStart = new(resource);
    private readonly TimeSpan _stopTimeout = TimeSpan.FromMilliseconds(resource.StopTimeoutMs);

    /// <value>
    /// For the status to confirm a start that has ended. A unit's own time is for a start under way, and would only delay the failover of
    /// a daemon that has died at once.
    /// </value>
    public TimeSpan ConfirmWithin { get; init; } = TimeSpan.FromMilliseconds(resource.StartTimeoutMs);

    /// <summary>Null when it runs, or why not.</summary>
    public Sentence? Start(CancellationToken cancellation = default)
    {
        var began = LeaseClock.Now;
        return Launch() ?? Confirm(ConfirmBy(began), cancellation);
    }

    /// <summary>For a <see cref="Launch"/> that has ended now.</summary>
    public Instant ConfirmBy(Instant began) =>
        Instant.Min(began + TimeSpan.FromMilliseconds(resource.StartTimeoutMs), LeaseClock.Now + ConfirmWithin);

    /// <summary>Runs the start, which then needs <see cref="Confirm"/>. Null, or why it failed.</summary>
    public Sentence? Launch()
    {
        var timeout = TimeSpan.FromMilliseconds(resource.StartTimeoutMs);
        var start = _history.TakeStopped(resource) && resource is OcfResource ? kind.StartStopped(timeout) : kind.Start(timeout);
        _hungStart.Remember(start.Survivors);
        if (start.DidNothing)
            _history.CannotRun(resource.Name);
        else
            _history.MayRun(resource.Name);
        return start.Failure;
    }

    /// <summary>Null when it is stopped for certain. Until its time is over a stop that failed is tried again.</summary>
    public Sentence? Stop(CancellationToken cancellation)
    {
        for (var until = LeaseClock.Now + _stopTimeout; ; cancellation.WaitHandle.WaitOne(Pause))
        {
            var left = until - LeaseClock.Now;
            var hung = _hungStart.Word(); // it may complete during the stop, which then has to run again
            var stop = kind.Stop(left > Pause ? left : Pause, cancellation);
            var refusal = stop.Failure;
            var word = hung ?? Ask(TimeSpan.Zero, cancellation);
            if (Proves(word, refusal))
                return Stopped();
            if (stop.IsFinal || LeaseClock.Now + Pause >= until || cancellation.IsCancellationRequested)
                return refusal ?? (Sentence)$"its stop succeeded, but then its status was: {word!.Detail}";
        }
    }

    /// <summary>
    /// As <see cref="Stop"/>, of what may not run at all. A command's stop is run in any case:
    /// its monitor may know no more than that it is not well.
    /// </summary>
    /// <param name="ran">It answered, and did not say that it was stopped.</param>
    public Sentence? Clear(out bool ran, CancellationToken cancellation)
    {
        var word = Probe(cancellation);
        ran = word is not null && !IsStopped(word);
        return resource is not CommandResource && IsStopped(word) ? Stopped() : Stop(cancellation);
    }

    /// <summary>Where its group does not run. A status that fails shows no copy, and must not make a later stop doubtful.</summary>
    public bool HasCopy(CancellationToken cancellation) =>
        Ask(TimeSpan.Zero, cancellation) is { Condition: ResourceCondition.Running } or { InUse: true };

    /// <summary>As <see cref="Start"/>, of what a probe has found. A start program might launch a second daemon.</summary>
    public Sentence? Adopt(CancellationToken cancellation) =>
        kind.StartsInBackground && Probe(cancellation) is { Condition: ResourceCondition.Running } ? null : Start(cancellation);

    /// <summary>Asks once, to find out.</summary>
    public ResourceWord? Probe(CancellationToken cancellation)
    {
        var word = Ask(TimeSpan.Zero, cancellation);
        if (word is { CannotRun: true })
            _history.CannotRun(resource.Name);
        else if (word is { Condition: not ResourceCondition.Stopped })
            _history.MayRun(resource.Name);
        return word;
    }

    public ResourceWord? Ask(CancellationToken cancellation) => Ask(TimeSpan.FromMilliseconds(resource.MonitorIntervalMs), cancellation);

    private ResourceWord? Ask(TimeSpan interval, CancellationToken cancellation)
    {
        // First, or the start could complete and end between the two questions.
        var hung = _hungStart.Word();
        var word = kind.Ask(TimeSpan.FromMilliseconds(resource.MonitorTimeoutMs), interval, cancellation);
        if (!cancellation.IsCancellationRequested)
            _history.Saw(resource, word);
        return word is { Condition: ResourceCondition.Running } ? word : hung ?? word;
    }

    /// <summary>A stop that came before the daemon has written its PID file would succeed and leave it running.</summary>
    public Sentence? Confirm(Instant until, CancellationToken cancellation)
    {
        for (var pause = FirstPause; ; pause = pause * 2 < Pause ? pause * 2 : Pause)
        {
            if (Ask(TimeSpan.Zero, cancellation) is not { Condition: not ResourceCondition.Running } word)
                return null;
            var isFinal = word.CannotRun
                || (word is { Condition: ResourceCondition.Stopped, InTransition: false } && !kind.StartsInBackground);
            if (isFinal || LeaseClock.Now >= until || cancellation.WaitHandle.WaitOne(pause))
                return $"its start succeeded, but then its status was: {word.Detail}";
        }
    }

    private bool Proves(ResourceWord? word, Sentence? refusal) => word switch
    {
        null => refusal is null || _history.NeverRan(resource.Name),
        { Condition: ResourceCondition.Unwell } => refusal is null,
        { CannotRun: true } when resource is CommandResource && refusal is null => true,
        _ => IsStopped(word),
    };

    private bool IsStopped(ResourceWord? word) =>
        word is { Condition: ResourceCondition.Stopped } || (word is { CannotRun: true } && _history.NeverRan(resource.Name));

    private Sentence? Stopped()
    {
        _history.Stopped(resource.Name);
        return null;
    }
}
