using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Core.Routines;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Databases;

/// <summary>The core's <see cref="CopyMachine"/> in one agent process, driven as the agent's program runner drives it.</summary>
internal sealed class SimulatedCopy : IProgramRunner, IRoutineClock
{
    private readonly Cluster _cluster;
    private readonly Machine _machine;
    private readonly SimulatedServer _server;
    private readonly AttributeSession _session;
    private readonly Dictionary<string, CancellationTokenSource> _watched = new(StringComparer.Ordinal);
    private readonly Dictionary<string, RoutineQueue> _queues;

    public SimulatedCopy(Cluster cluster, Machine machine)
    {
        (_cluster, _machine, _server) = (cluster, machine, cluster.Database!.Servers[machine.Index]);
        _session = new(machine.Name, this, input => machine.Agent?.Enqueue(input));
        _queues = machine.Topology.Groups.ToDictionary(group => group.Name, _ => new RoutineQueue(this), StringComparer.Ordinal);
        Core = new(new SimulatedCopyHost(cluster, _server, _session, this), _session);
    }

    public CopyMachine Core { get; }

    /// <value>By resource: the last word of its monitor.</value>
    public Dictionary<string, ResourceWord> Words { get; } = new(StringComparer.Ordinal);

    public Instant Now => _machine.Now;

    public CopyRating Rating => _cluster.Database!.Clone.Coordinated == true ? Core.Status.Rating
        : new(_server.IsPrimary ? 10 : _server.Runs ? 5 : null, []);

    public IEnumerable<ConditionReport> Obstacles =>
        PromotionScores.WithoutAttributes(_machine.Topology.Groups, _session.Access).Concat(Core.Status.Holds(_machine.Topology.Groups));

    public void After(TimeSpan delay, Action action) => _cluster.Scheduler.After(delay, () =>
    {
        if (_machine.Copy == this && _machine.Agent is { } agent)
            agent.Guarded(action);
        else if (_machine.Copy == this)
            action();
    });

    public void Take(AttributeStatus status)
    {
        foreach (var value in _cluster.Trace.Logging ? status.Table.Values.Except(_session.Table.Values) : [])
            _cluster.Trace.Write(_machine.Name, $"TABLE {value.Key.Scope} {value.Key.Node} {value.Key.Name} = {value.Value}");
        var isNews = status.Access != _session.Access || !ReferenceEquals(status.Table, _session.Table);
        if (IsAloneIn(_session.Table) && !IsAloneIn(status.Table) && status.Access == AttributeAccess.Current)
            _cluster.Database!.Announce(_server, "ends the mark");
        _session.Take(status);
        Core.Follow();
        if (isNews)
            _machine.TellConditions();
    }

    public void Start(string group, Resource resource, Action<Sentence?> done) => Launch(group, resource, refusal =>
    {
        if (refusal is null)
            Confirm(group, resource, done);
        else
            done(refusal);
    });

    public void Launch(string group, Resource resource, Action<Sentence?> done) => Post(group, done, async () =>
    {
        _machine.Kernel.Records.Add(group, resource);
        _machine.Kernel.Abandoned.Remove(resource.Identity);
        return (await Core.Start(resource as PrimaryResource, TimeSpan.FromMilliseconds(resource.StartTimeoutMs))).Failure;
    });

    public void Confirm(string group, Resource resource, Action<Sentence?> done) =>
        Post(group, done, async () => await Ask(resource) is { Condition: not ResourceCondition.Running } word ? word.Detail : null);

    public void Stop(string group, Resource resource, Action<Sentence?> done)
    {
        EndMonitor(resource);
        Post(group, done, async () =>
        {
            for (var until = Now + TimeSpan.FromMilliseconds(resource.StopTimeoutMs); Now < until;
                await this.Delay(TimeSpan.FromSeconds(0.5)))
            {
                var stop = await Core.Stop(resource as PrimaryResource, until - Now, CancellationToken.None);
                if (await Ask(resource) is { Condition: ResourceCondition.Stopped })
                {
                    _machine.Kernel.Records.Remove(group, resource);
                    return null;
                }

                if (stop.IsFinal)
                    return stop.Failure;
            }

            return Sentence.Verbatim("it does not stop");
        });
    }

    public void Migrate(MigrateGroup order, Action<Sentence?> done) => throw new NotSupportedException();

    public void Probe(ProbeGroup order, Action<IReadOnlyList<Resource>> done) =>
        Find(order.Group, order.Resources, runs => done(runs ? order.Resources : []));

    /// <summary>The clone or role is the first program of its group, and stands for the others.</summary>
    public void Find(string group, IReadOnlyList<Resource> resources, Action<bool> done) =>
        Post(group, done, async () => resources is [] || await Ask(resources[0]) is { Condition: ResourceCondition.Running });

    public void Monitor(string group, Resource resource, Action<GroupFailure> failed)
    {
        var wasWell = true;
        _machine.Kernel.Records.Add(group, resource);
        _ = Watch(group, resource, resource.MonitorIntervalMs, word =>
        {
            if (wasWell)
                word = word.AfterRunning(isServed: () => false);
            Words[resource.Name] = word;
            if (wasWell && word.Condition != ResourceCondition.Running)
                failed(word.AsFailure(group, resource.Name));
            wasWell = word.Condition == ResourceCondition.Running;
        });
    }

    public void AwaitEnd(string group, Resource resource, Action ended) => _ = Watch(group, resource, intervalMs: 0, word =>
    {
        if (word.Condition != ResourceCondition.Stopped)
            return;
        EndMonitor(resource);
        ended();
    });

    public void Retain(string group, Resource resource, Action<bool> done) => Find(group, [resource], runs =>
    {
        if (runs)
            EndMonitor(resource);
        done(runs);
    });

    /// <summary>What the status tells an operator to do about a copy that needs it.</summary>
    public async Routine Rebuild()
    {
        var isRunning = true;
        if (Core.Status.Warning?.StartsWith(NodeWarning.CopyNeedsRebuild, StringComparison.Ordinal) == true
            && _cluster.Database!.Primary is { } primary
            && await Core.Repairs.Rebuild(["hold", "1"], _ => isRunning) is { Text: "stopped" })
        {
            _cluster.Trace.Write(_machine.Name, $"REBUILD");
            _server.Rebuild(primary);
            await Core.Repairs.Rebuild(["release"], _ => isRunning);
        }

        isRunning = false;
    }

    private bool IsAloneIn(AttributeTable table) => PrimaryRecord.In(table, _cluster.Database!.Clone.Name) is { IsAlone: true };

    private Routine<ResourceWord> Ask(Resource resource, int intervalMs = 0, CancellationToken cancellation = default) => Core.Ask(
        resource as PrimaryResource, TimeSpan.FromMilliseconds(resource.MonitorTimeoutMs), TimeSpan.FromMilliseconds(intervalMs),
            cancellation);

    private void Post<T>(string group, Action<T> done, Func<Routine<T>> work) =>
        After(TimeSpan.Zero, () => _ = _queues[group].Run(work).Then(done));

    public void EndMonitor(Resource resource)
    {
        if (_watched.Remove(resource.Name, out var watch))
            watch.Cancel();
    }

    private async Routine Watch(string group, Resource resource, int intervalMs, Action<ResourceWord> seen)
    {
        using var end = new CancellationTokenSource();
        for (var isNew = _watched.TryAdd(resource.Name, end); isNew && !end.IsCancellationRequested;)
        {
            await this.Delay(TimeSpan.FromMilliseconds(resource.MonitorIntervalMs));
            var word =
                await _queues[group].Run(async () => end.IsCancellationRequested ? null : await Ask(resource, intervalMs, end.Token));
            if (word is not null && !end.IsCancellationRequested)
                seen(word);
        }
    }
}
