using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation.Hosts;

/// <summary>The services, mounts, virtual machines and routes of a simulated machine.</summary>
internal sealed class SimulatedPrograms(AgentProcess process) : IProgramRunner
{
    private static readonly TimeSpan RouteInterval = TimeSpan.FromSeconds(1);

    private readonly Machine _machine = process.Machine;
    private readonly Cluster _cluster = process.Cluster;
    private readonly Dictionary<string, Action<string>> _routes = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Action> _blocked = new(StringComparer.Ordinal);
    private SimulatedHypervisor? _hypervisor;

    private SimulatedHypervisor Hypervisor => _hypervisor ??= new SimulatedHypervisor(process, Run);

    public void Migrate(MigrateGroup order, Action<string?> done) => Hypervisor.Migrate(order, done);

    public void Start(string group, Resource resource, Action<string?> done) => After(_cluster.Speed.StartMax, () =>
    {
        var error = resource is RouteResource && _machine.Link == LinkState.Missing ? "no such device"
            : resource is PrimaryResource primary && !_machine.Runs(primary.Of) ? "the clone is not running"
            : _cluster.Troubles.Start(_machine.Name, resource.Name) ?? _cluster.RandomStartFailure();
        if (error is null && resource is PrimaryResource && _cluster.Drbd is { } drbd
            && !_machine.Kernel.Services.Contains(resource.Identity))
            drbd.Promote(process, Finish);
        else
            Finish(error);

        void Finish(string? refusal)
        {
            if (refusal is null)
                Run(resource);
            Scored(resource);
            done(refusal);
        }
    });

    public void Stop(string group, Resource resource, Action<string?> done)
    {
        _routes.Remove(resource.Identity);
        _blocked.Remove(resource.Identity);
        Hypervisor.Interrupt(group);
        After(_cluster.Speed.StopMax, () =>
        {
            var stays = _machine.Kernel.Services.Contains(resource.Identity) || !_cluster.Troubles.HasEnded(_machine.Name, resource.Name);
            var error = resource is OcfResource && _machine.Kernel.Services.Contains("primary " + resource.Name) ? "it is primary"
                : stays ? _cluster.Troubles.Stop(_machine.Name, resource.Name) : null;
            if (error is null && resource is OcfResource { Promotable: true })
                _cluster.Drbd?.Stop(_machine);
            if (error is null)
                _machine.Kernel.Services.Remove(resource.Identity);
            Scored(resource);
            done(error);
        });
    }

    public void Probe(ProbeGroup order, Action<IReadOnlyList<Resource>> done) =>
        _cluster.Scheduler.After(_cluster.Troubles.Probes.GetValueOrDefault(_machine.Name), () => process.Guarded(() =>
        {
            if (order.Stops is { } late && _cluster.Troubles.Stop(_machine.Name, late.Name) is null)
                _machine.Kernel.Services.Remove(late.Identity);
            done([.. order.Resources.Where(resource => _machine.Kernel.Services.Contains(resource.Identity))]);
        }));

    public void AwaitEnd(string group, Resource resource, Action ended) => _blocked[resource.Identity] = ended;

    /// <summary>The next probe of a blocked resource finds it stopped.</summary>
    public void Ended(Resource resource) => _cluster.Scheduler.After(RouteInterval, () => process.Guarded(() =>
    {
        if (!_machine.Kernel.Services.Contains(resource.Identity) && _blocked.Remove(resource.Identity, out var ended))
            ended();
    }));

    /// <summary>Only routes are watched: a scenario reports the failure of a service to the core itself.</summary>
    public void Monitor(string group, Resource resource, Action<GroupFailure> failed)
    {
        var name = resource.Identity;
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

            failed("no such device");
            InspectRoutes();
        }
    }));

    private void Run(Resource service)
    {
        var other = _machine.Kernel.ByHand.Remove(service.Identity) && _machine.Kernel.Services.Contains(service.Identity) ? null
            : _cluster.AllMachines.FirstOrDefault(m => m != _machine && m.Kernel.Services.Contains(service.Identity));
        if (other is not null && service is PrimaryResource)
            throw new InvariantException($"{service.Name} is primary on {other.Name} and on {_machine.Name} (invariant 1)");
        if (other is not null && service is { Exclusive: true, OnEveryMember: false } && !MayRunTwice(service, other))
            throw new InvariantException($"{service.Name} runs on {other.Name} and on {_machine.Name} (invariant 1)");
        _machine.Kernel.Services.Add(service.Identity);
        Hypervisor.Runs(service);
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

    private void After(TimeSpan most, Action work) => _cluster.Scheduler.After(
        _cluster.HostRandom.Between(TimeSpan.FromMicroseconds(100), most) + _cluster.Troubles.Takes, () => process.Work(work));
}
