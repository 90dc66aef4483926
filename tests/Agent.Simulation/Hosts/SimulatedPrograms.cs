using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Hosts;

/// <summary>The services, mounts, virtual machines and routes of a simulated machine.</summary>
internal sealed class SimulatedPrograms(AgentProcess process) : IProgramRunner
{
    private static readonly TimeSpan RouteInterval = TimeSpan.FromSeconds(1);

    private readonly Machine _machine = process.Machine;
    private readonly Cluster _cluster = process.Cluster;
    private readonly Dictionary<string, Action<Sentence>> _routes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Action> _blocked = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _doomed = new(StringComparer.Ordinal);

    /// <summary>Resources whose start has succeeded although they do not run, and when their start timeout ends.</summary>
    private readonly Dictionary<Resource, (string Group, Instant Until)> _empty = new(ReferenceEqualityComparer.Instance);
    private SimulatedHypervisor? _hypervisor;

    public ResourceTimeLog Times { get; } = new();

    private SimulatedHypervisor Hypervisor => _hypervisor ??= new SimulatedHypervisor(process, Run);

    public void Migrate(MigrateGroup order, Action<Sentence?> done) => Hypervisor.Migrate(order, done);

    /// <summary>A resource of the group whose start has succeeded, and that has never run.</summary>
    public Resource? NeverRan(string group) => _empty.FirstOrDefault(empty => empty.Value.Group == group).Key;

    public void Start(string group, Resource resource, Action<Sentence?> done) => Launch(group, resource, refusal =>
    {
        if (_empty.ContainsKey(resource))
            Confirm(group, resource, done);
        else
            done(refusal);
    });

    public void Confirm(string group, Resource resource, Action<Sentence?> done) => After(_cluster.Speed.StartMax,
        _ => done(Refusal(_empty.ContainsKey(resource) ? "its start succeeded, but it does not run" : null)), Unconfirmed(resource));

    public void Launch(string group, Resource resource, Action<Sentence?> done) => After(_cluster.Speed.StartMax, began =>
    {
        _machine.Kernel.Records.Add(group, resource);
        var error = resource is RouteResource && _machine.Link == LinkState.Missing ? "no such device"
            : resource is PrimaryResource primary && !_machine.Runs(primary.Of) ? "the clone is not running"
            : _cluster.Troubles.Start(_machine.Name, resource.Name) ?? BehaviourOf(resource)?.StartError ?? _cluster.RandomStartFailure();
        if (error is null && resource is PrimaryResource && _cluster.Drbd is { } drbd
            && !_machine.Kernel.Services.Contains(resource.Identity))
            drbd.Promote(process, Finish);
        else
            Finish(Refusal(error));

        void Finish(Sentence? refusal)
        {
            if (refusal is null && !_machine.Kernel.Services.Contains(resource.Identity))
                Times.Started(group, resource.Name, _machine.Now - began);
            if (refusal is null && StartsEmpty(resource))
                _empty[resource] = (group, began + TimeSpan.FromMilliseconds(resource.StartTimeoutMs));
            else if (refusal is null)
                Run(resource);
            else
                process.StartFails(group);
            Scored(resource);
            done(refusal);
        }
    }, BehaviourOf(resource)?.Start ?? _cluster.Troubles.SlowStarts.GetValueOrDefault(resource.Name));

    public void Stop(string group, Resource resource, Action<Sentence?> done)
    {
        EndMonitor(resource);
        _blocked.Remove(resource.Identity);
        Hypervisor.Interrupt(group);
        if (resource is not RouteResource)
            _cluster.Pause?.NoteHarm($"{_machine.Name} stops {resource.Name}");
        After(_cluster.Speed.StopMax, began =>
        {
            _empty.Remove(resource);
            var (ran, error) = (_machine.Kernel.Services.Contains(resource.Identity), _machine.Stop(group, resource));
            if (error is null && ran)
                Times.Stopped(group, resource.Name, _machine.Now - began);
            Scored(resource);
            done(Refusal(error));
        }, Unconfirmed(resource) + (BehaviourOf(resource)?.Stop ?? SlowStopOf(resource)));
    }

    public void Probe(ProbeGroup order, Action<IReadOnlyList<Resource>> done) =>
        _cluster.Scheduler.After(_cluster.Troubles.Probes.GetValueOrDefault(_machine.Name), () => process.Guarded(() =>
        {
            if (order.Stops is { } late && _cluster.Troubles.Stop(_machine.Name, late.Name) is null)
                _machine.Kernel.Services.Remove(late.Identity);
            done([.. order.Resources.Where(resource => _machine.Kernel.Services.Contains(resource.Identity))]);
        }));

    public void EndMonitor(Resource resource)
    {
        _routes.Remove(resource.Identity);
        _doomed.Remove(resource.Identity);
    }

    public void AwaitEnd(string group, Resource resource, Action ended) => _blocked[resource.Identity] = ended;

    public void Retain(string group, Resource resource, Action<bool> done) => process.Guarded(() =>
    {
        _blocked.Remove(resource.Identity);
        done(_machine.Kernel.Services.Contains(resource.Identity));
    });

    /// <summary>The next probe of a blocked resource finds it stopped.</summary>
    public void Ended(Resource resource) => _cluster.Scheduler.After(RouteInterval, () => process.Guarded(() =>
    {
        if (!_machine.Kernel.Services.Contains(resource.Identity) && _blocked.Remove(resource.Identity, out var ended))
            ended();
    }));

    /// <summary>Routes are watched, and programs that die by their declaration. A scenario reports other failures itself.</summary>
    public void Monitor(string group, Resource resource, Action<GroupFailure> failed)
    {
        var name = resource.Identity;
        _machine.Kernel.Records.Add(group, resource);
        if (BehaviourOf(resource)?.DiesAfter is { } life && _doomed.TryAdd(name, _cluster.Scheduler.Now))
            Doom(resource, life, () => failed(new GroupFailure(group, resource.Name, Sentence.Verbatim("not running"))));
        if (resource is RouteResource && _routes.TryAdd(name, error => failed(new GroupFailure(group, resource.Name, error)))
            && !_machine.Kernel.Services.Contains(name))
            InspectRoutes();
    }

    /// <summary>Routes may have gone: the next check adds them again, or reports them as failed.</summary>
    public void InspectRoutes() => _cluster.Scheduler.After(RouteInterval, () => process.Guarded(() =>
    {
        foreach (var (route, failed) in _routes.Where(route => !_machine.Kernel.Services.Contains(route.Key)).ToList())
        {
            if (_machine.Link != LinkState.Missing)
            {
                _machine.Kernel.Services.Add(route);
                continue;
            }

            failed(Sentence.Verbatim("no such device"));
            InspectRoutes();
        }
    }));

    internal static Sentence? Refusal(string? error) => error is null ? null : Sentence.Verbatim(error);

    private ProgramBehaviour? BehaviourOf(Resource resource) => _cluster.Troubles.Behaviour?.Invoke(resource);

    private TimeSpan SlowStopOf(Resource resource) =>
        _machine.Kernel.Services.Contains(resource.Identity) ? _cluster.Troubles.SlowStops.GetValueOrDefault(resource.Name) : default;

    private bool StartsEmpty(Resource resource) => !_machine.Kernel.Services.Contains(resource.Identity)
        && (_cluster.Troubles.EmptyStarts.Contains((_machine.Name, resource.Name)) || BehaviourOf(resource) is { NeverRuns: true });

    /// <summary>How long the agent still waits for it to run. A stop waits for that too.</summary>
    private TimeSpan Unconfirmed(Resource resource) =>
        _empty.TryGetValue(resource, out var empty) && empty.Until > _machine.Now ? empty.Until - _machine.Now : TimeSpan.Zero;

    private void Doom(Resource program, TimeSpan life, Action found)
    {
        var (started, interval) = (_cluster.Scheduler.Now, TimeSpan.FromMilliseconds(program.MonitorIntervalMs));
        Unless(life, () => _machine.Kernel.Services.Remove(program.Identity));
        Unless(interval * Math.Ceiling(life / interval), found);

        // Unless it has been stopped since.
        void Unless(TimeSpan after, Action action) => _cluster.Scheduler.After(after, () => process.Guarded(() =>
        {
            if (_doomed.GetValueOrDefault(program.Identity) == started)
                action();
        }));
    }

    private void Run(Resource service)
    {
        var other = _machine.Kernel.ByHand.Remove(service.Identity) && _machine.Kernel.Services.Contains(service.Identity) ? null
            : _cluster.AllMachines.FirstOrDefault(m => m != _machine && m.Kernel.Services.Contains(service.Identity));
        if (other is not null && service is PrimaryResource && !_cluster.Exemptions.Excuse(Exemption.ClonedPrimary, service.OnEveryMember))
            throw InvariantException.Split($"{service.Name} is primary on {other.Name} and on {_machine.Name} (invariant 1)");
        if (other is not null && service is { Exclusive: true, OnEveryMember: false }
            && !_cluster.Exemptions.Excuse(Exemption.SecondCopy, MayRunTwice(service, other)))
            throw InvariantException.Split($"{service.Name} runs on {other.Name} and on {_machine.Name} (invariant 1)");
        _machine.Kernel.Services.Add(service.Identity);
        _machine.Kernel.Abandoned.Remove(service.Identity);
        Hypervisor.Runs(service);
        if (service is not RouteResource)
            _cluster.Pause?.NoteHarm($"{_machine.Name} starts {service.Name}");
    }

    /// <summary>A takeover by timeout accepts a second copy, if one of the two started without the other's node in its view.</summary>
    private bool MayRunTwice(Resource service, Machine other) =>
        _cluster.Revisions.Any(topology => topology.Groups.Any(group =>
            group.Takeover == TakeoverPolicy.Timeout && group.Resources.Any(r => r.Identity == service.Identity)))
        && (process.Decisions.WasOutside(other.Name, service) || (other.Agent?.Decisions.WasOutside(_machine.Name, service) ?? true));

    /// <summary>As in the agent, the core learns of a score before it learns that the action has ended.</summary>
    private void Scored(Resource resource)
    {
        if (resource is OcfResource { Promotable: true })
            _machine.TellConditions(always: true);
    }

    /// <param name="work">Gets the time at which the action began.</param>
    private void After(TimeSpan most, Action<Instant> work, TimeSpan hangs = default)
    {
        var (began, takes) = (_machine.Now, _cluster.HostRandom.Between(TimeSpan.FromMicroseconds(100), most) + _cluster.Troubles.Takes);
        _cluster.Scheduler.After(takes + hangs, () => process.Work(() => work(began)));
    }
}
