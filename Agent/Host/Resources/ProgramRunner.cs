using System.Collections.Concurrent;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterPortal.Agent.Host.Resources;

/// <summary>
/// Starts, stops and monitors what is neither address nor director: one thing after another for each group, on threads of their own, for it
/// may take minutes.
/// </summary>
/// <param name="nodes">How many nodes the cluster has now.</param>
/// <param name="changed">Called on another thread when <see cref="Reports"/> has something new.</param>
public sealed partial class ProgramRunner(IKernel kernel, string node, Func<int> nodes, Action changed, TimeProvider time)
    : IProgramRunner, IDisposable
{
    /// <summary>Between the probes of a resource whose stop has failed.</summary>
    private static readonly TimeSpan BlockedInterval = TimeSpan.FromSeconds(2);

    /// <summary>Between the status calls for a unit that systemd is starting or stopping.</summary>
    private static readonly TimeSpan TransitionInterval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, Worker> _workers = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, ResourceReport> _reports = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Resource, CancellationTokenSource> _monitored = new(ReferenceEqualityComparer.Instance);
    private readonly ConcurrentDictionary<Resource, byte> _kept = new(ReferenceEqualityComparer.Instance);
    private readonly ConcurrentDictionary<Resource, Instant> _unconfirmed = new(ReferenceEqualityComparer.Instance);
    private readonly CancellationTokenSource _end = new();
    private readonly ResourceHistory _history = new();
    private readonly ResourceFailures _failures = new();
    private readonly MigrationRunner _migrations = new();
    private readonly ProbeRunner _probes = new();

    /// <value>Called on another thread when a route of that group was missing and is back.</value>
    public Action<string, Resource>? RouteRestored { get; init; }

    /// <value>Called before each start; returns why the resource may not start.</value>
    public Func<string, Resource, Sentence?>? WaitForAccess { get; init; }

    /// <value>Called on another thread when a resource that was found running at the agent's start has been stopped.</value>
    public Action<string, Resource>? LeftOverStopped { get; init; }

    /// <value>Asks whether that group's VIP answers as it would a client. It may take some seconds.</value>
    public Func<string, CancellationToken, bool> IsServed { get; set; } = (_, _) => false;

    /// <value>Null: nothing is recorded for the next process.</value>
    public StartedResources? Started { get; init; }

    /// <inheritdoc cref="KindSurroundings.Copies"/>
    public PromotableCopies? Copies { get; init; }

    /// <value>Null: the agent does not run under systemd.</value>
    public ShutdownOrder? Order { get; init; }

    public ActionTimeouts Timeouts { get; init; } = new(() => null);

    public ILogger Log { get; init; } = NullLogger.Instance;

    /// <value>What was started here, or could not be stopped. Readable from any thread.</value>
    public IReadOnlyList<ResourceReport> Reports => [.. _reports.Values.OrderBy(r => r.Resource, StringComparer.Ordinal)];

    /// <inheritdoc cref="ResourceFailures.All"/>
    public IReadOnlyList<ResourceReport>? Failures => _failures.All;

    public ResourceTimeLog Times { get; } = new();

    /// <param name="done">On another thread: null, or why it did not start.</param>
    public void Start(string group, Resource resource, Action<Sentence?> done) => Start(group, resource, confirms: true, done);

    public void Launch(string group, Resource resource, Action<Sentence?> done) => Start(group, resource, confirms: false, done);

    public void Confirm(string group, Resource resource, Action<Sentence?> done) => Of(group).Post(() =>
    {
        var refusal = Confirm(resource);
        Say(group, resource, refusal is null ? GroupState.Started : GroupState.Failed, refusal);
        done(refusal);
    });

    private void Start(string group, Resource resource, bool confirms, Action<Sentence?> done)
    {
        _probes.Cancel(group);
        Of(group).Post(GroupConditions.IsStoredScript(resource) ? () => done(null) : () =>
        {
            Say(group, resource, GroupState.Starting);
            var refusal = WaitForAccess?.Invoke(group, resource);
            Started?.Add(group, resource);
            var (began, adopts) = (LeaseClock.Now, refusal is null && _probes.TakeFound(group, resource));
            var control = ControlToAct(resource);
            refusal ??= adopts ? control.Adopt(_end.Token) : confirms ? control.Start(_end.Token) : control.Launch();
            if (refusal is null && !adopts && !confirms)
                _unconfirmed[resource] = control.ConfirmBy(began);
            if (refusal is null && !adopts)
                Times.Started(group, resource.Name, LeaseClock.Now - began);
            if (refusal is not null || confirms)
                Say(group, resource, refusal is null ? GroupState.Started : GroupState.Failed, refusal);
            done(refusal);
            if (refusal is null)
                Keep(group, resource);
        });
    }

    /// <param name="done">On another thread: null once its own kind says that it is stopped, or why that is not certain.</param>
    public void Stop(string group, Resource resource, Action<Sentence?> done)
    {
        EndMonitor(resource); // a status program that hangs would hold the stop up
        _migrations.Abort(group);
        _probes.Cancel(group);
        Of(group).Post(() =>
        {
            Confirm(resource); // a stop before the daemon has written its PID file would leave it running
            var (began, ran) = (LeaseClock.Now, _reports.GetValueOrDefault(resource.Name)?.State == GroupState.Started);
            Say(group, resource, GroupState.Stopping);
            var refusal = Release(resource, control => control.Stop(_end.Token));
            if (refusal is null && ran)
                Times.Stopped(group, resource.Name, LeaseClock.Now - began);
            if (refusal is null)
                Forget(group, resource);
            else
                Say(group, resource, GroupState.Blocked, refusal);
            done(refusal);
        });
    }

    public void Migrate(MigrateGroup order, Action<Sentence?> done)
    {
        _probes.Cancel(order.Group);
        var step = _migrations.Prepare(order, _end.Token);
        Of(order.Group).Post(() =>
        {
            var (refusal, now) = (step(), time.GetUtcNow());
            if (refusal is not null && order.Step != MigrationStep.Discard)
            {
                var report = new ResourceReport { Resource = order.Machine.Name, Group = order.Group, Since = now, At = now };
                _failures.Note(report with { State = GroupState.Failed, Detail = Sentence.Text($"live migration failed: {refusal}") });
            }

            done(refusal);
        });
    }

    public void Probe(ProbeGroup order, Action<IReadOnlyList<Resource>> done)
    {
        var probe = _probes.Prepare(order, Control, _end.Token);
        Of(order.Group).Post(() =>
        {
            if (probe() is { } found)
                done(found);
        });
    }

    /// <summary>Until it is stopped: asks at its interval, and says each time that it stops being well.</summary>
    public void Monitor(string group, Resource resource, Action<GroupFailure> failed)
    {
        if (!GroupConditions.IsStoredScript(resource))
            Of(group).Post(() => Keep(group, resource)); // it may have been adopted
        var monitoring = new CancellationTokenSource();
        if (resource.MonitorIntervalMs > 0 && !GroupConditions.IsStoredScript(resource) && _monitored.TryAdd(resource, monitoring))
            MonitorLater(new Monitoring(group, resource, failed, monitoring.Token));
    }

    public void EndMonitor(Resource resource)
    {
        if (_monitored.TryRemove(resource, out var monitoring))
            monitoring.Cancel();
    }

    public void AwaitEnd(string group, Resource resource, Action ended)
    {
        var waiting = new CancellationTokenSource();
        if (_monitored.TryAdd(resource, waiting)) // the next stop cancels it
            ProbeLater();

        void ProbeLater() => Of(group).PostAt(LeaseClock.Now + BlockedInterval, () =>
        {
            if (waiting.IsCancellationRequested || Control(resource).Probe(waiting.Token) is not { } word)
                return;
            if (word.Condition is ResourceCondition.Stopped)
                ended();
            else
                ProbeLater();
        });
    }

    public void Retain(string group, Resource resource, Action<bool> done) => Of(group).Post(() =>
    {
        var word = GroupConditions.IsStoredScript(resource) ? null : Control(resource).Probe(_end.Token);
        var runs = word is null or { Condition: ResourceCondition.Running };
        if (runs && _monitored.TryRemove(resource, out var waiting))
            waiting.Cancel();
        if (runs && _reports.ContainsKey(resource.Name))
            Say(group, resource, GroupState.Started, word?.Detail);
        done(runs);
    });

    /// <summary>Asks whether an earlier life of this agent left all of these running.</summary>
    /// <param name="done">On another thread.</param>
    public void Find(string group, IReadOnlyList<Resource> resources, Action<bool> done) => Of(group).Post(() =>
    {
        var words = resources.Select(r => (Resource: r, Word: Control(r).Probe(_end.Token))).TakeWhile(r => r.Word is { Condition: ResourceCondition.Running }).ToList();
        if (words.Count == resources.Count)
            words.ForEach(r => Say(group, r.Resource, GroupState.Started, r.Word!.Detail));
        done(words.Count == resources.Count);
    });

    /// <inheritdoc cref="StartedResources.SetRun"/>
    public void Record(Group run) => Of(run.Name).Post(() => Started?.SetRun(run));

    /// <summary>What an earlier life of this agent may have left is stopped.</summary>
    /// <param name="done">On another thread: null when it does not run, or why that is not certain.</param>
    public void Clear(string group, Resource resource, Action<Sentence?> done) => Of(group).Post(() =>
    {
        var ran = false;
        var refusal = Release(resource, control => control.Clear(out ran, _end.Token));
        if (refusal is null)
            Forget(group, resource);
        if (refusal is null && ran)
            LeftOverStopped?.Invoke(group, resource);
        done(refusal);
    });

    /// <summary>No route or rule is restored any more.</summary>
    public void PassOn()
    {
        foreach (var (_, monitoring) in _monitored.Where(pair => pair.Key.Has(ResourceTraits.RoutingEntry)))
            monitoring.Cancel();
    }

    public void Dispose()
    {
        _end.Cancel();
        foreach (var monitoring in _monitored.Values)
            monitoring.Cancel();
        Copies?.Dispose();
        foreach (var worker in _workers.Values)
            worker.Dispose();
    }

    private void MonitorLater(Monitoring monitoring) => Of(monitoring.Group).PostAt(
        LeaseClock.Now + (monitoring.TransitionSince is null ? Interval(monitoring.Resource) : TransitionInterval), () =>
        {
            var (group, resource, failed, cancellation) = monitoring;
            if (cancellation.IsCancellationRequested)
                return;
            var began = LeaseClock.Now;
            var word = Control(resource).Ask(cancellation);
            if (resource.Has(ResourceTraits.RoutingEntry) && word?.Condition is ResourceCondition.Stopped)
                word = Restore(group, resource, cancellation);
            if (monitoring.Well)
                word = word?.AfterRunning(() => IsServed(group, cancellation));
            if (cancellation.IsCancellationRequested || word is null)
                return;
            var runs = word.Condition is ResourceCondition.Running;
            var since = monitoring.TransitionSince ?? LeaseClock.Now;
            if (!runs && word.InTransition && monitoring.Well && LeaseClock.Now - since < LongestRestart(resource))
            {
                Say(group, resource, GroupState.Starting, word.Detail);
                MonitorLater(monitoring with { TransitionSince = since });
                return;
            }

            Say(group, resource, runs ? GroupState.Started : GroupState.Failed, word.Detail, word.IsImpaired);
            if (monitoring.Well && !runs)
                failed(word.AsFailure(group, resource.Name) with { WellAt = monitoring.WellAt });
            MonitorLater(monitoring with { Well = runs, WellAt = runs ? began : monitoring.WellAt, TransitionSince = null });
        });

    /// <summary>Network managers flush routes, and looking is cheap.</summary>
    private static TimeSpan Interval(Resource resource) =>
        TimeSpan.FromMilliseconds(
            resource.Has(ResourceTraits.RoutingEntry) ? Math.Min(resource.MonitorIntervalMs, 1_000) : resource.MonitorIntervalMs);

    /// <summary>
    /// The route may have gone with the address that its gateway needs, which is being restored too: so it is tried for two seconds.
    /// </summary>
    private ResourceWord? Restore(string group, Resource route, CancellationToken cancellation)
    {
        var control = Control(route);
        for (var tries = 1; control.Start(cancellation) is { } refusal; tries++)
        {
            if (tries == 20 || cancellation.WaitHandle.WaitOne(TimeSpan.FromMilliseconds(100)))
                return new ResourceWord(ResourceCondition.Stopped, refusal);
        }

        RouteRestored?.Invoke(group, route);
        return control.Ask(cancellation);
    }

    private Sentence? Confirm(Resource resource) =>
        _unconfirmed.TryRemove(resource, out var until) ? Control(resource).Confirm(until, _end.Token) : null;

    private TimeSpan LongestRestart(Resource resource)
    {
        var timed = Timeouts.InForce(resource);
        return TimeSpan.FromMilliseconds((long)timed.StopTimeoutMs + timed.StartTimeoutMs);
    }

    /// <summary>For a status call, which needs none of the resource's own times.</summary>
    private ResourceControl Control(Resource resource) => ControlOf(Timeouts.Declared(resource));

    private ResourceControl ControlToAct(Resource resource) => ControlOf(Timeouts.InForce(resource));

    private ResourceControl ControlOf(Resource timed)
    {
        var around = new KindSurroundings(kernel, node, nodes()) { Copies = Copies, WithTimeouts = Timeouts.InForce };
        return new(timed, ResourceKinds.Of(timed, around)!, _history)
        {
            ConfirmWithin = TimeSpan.FromMilliseconds(Timeouts.Declared(timed).StartTimeoutMs),
        };
    }

    private Worker Of(string group) => _workers.GetOrAdd(group, name => new Worker("group " + name));

    private void Say(string group, Resource resource, GroupState state, Sentence? said = null, bool impaired = false)
    {
        var (now, detail) = (time.GetUtcNow(), Sentence.TextOrNull(said) ?? "");
        var before = _reports.GetValueOrDefault(resource.Name);
        var same = before?.State == state && before.Detail == detail;
        _reports[resource.Name] = new ResourceReport
        {
            Resource = resource.Name,
            Group = group,
            State = state,
            Impaired = impaired ? true : null,
            Detail = detail,
            Since = before?.State == state ? before.Since : now,
            At = now,
        };
        _failures.Note(_reports[resource.Name]);
        if (before?.State != state)
            LogState(Log, resource.Name, group, Name(state), detail.Length == 0 ? "" : ": " + detail);
        if (!same)
            changed();
    }

    private void Keep(string group, Resource resource)
    {
        if (!_kept.TryAdd(resource, 0))
            return;
        Started?.Add(group, resource);
        Order?.Hold(resource);
    }

    private Sentence? Release(Resource resource, Func<ResourceControl, Sentence?> stop)
    {
        _kept.TryRemove(resource, out _);
        return Order is null ? Stop() : ShutdownOrder.Release(resource, Stop);

        Sentence? Stop() => GroupConditions.OnlyMonitors(resource) ? null : stop(ControlToAct(resource));
    }

    private void Forget(string group, Resource resource)
    {
        Started?.Remove(group, resource);
        if (!_reports.TryRemove(resource.Name, out _))
            return;
        LogState(Log, resource.Name, group, Name(GroupState.Stopped), "");
        changed();
    }

    private static string Name(GroupState state) => state.ToString().ToLowerInvariant();

    [LoggerMessage(LogLevel.Information, "resource {Resource} of {Group}: {State}{Detail}")]
    private static partial void LogState(ILogger log, string resource, string group, string state, string detail);

    private sealed record Monitoring(string Group, Resource Resource, Action<GroupFailure> Failed, CancellationToken Cancellation)
    {
        public bool Well { get; init; } = true;

        /// <value>When the last good status call began. The start has made the first.</value>
        public Instant WellAt { get; init; } = LeaseClock.Now;

        /// <value>Since when somebody else has been restarting it, for example a package upgrade.</value>
        public Instant? TransitionSince { get; init; }
    }
}
