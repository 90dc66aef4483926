using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Simulation.Hosts;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>What the agent's threads beside its loop notice of the host, and pass to the core's executor, gate and host check.</summary>
public sealed partial class AgentProcess : IEventSink
{
    private static readonly TimeSpan HostInterval = TimeSpan.FromSeconds(1);

    private readonly SimulatedFilter _filter;
    private readonly SimulatedAddresses _addresses;
    private readonly SimulatedPrograms _programs;
    private readonly HostNeeds _needs;
    private long _repairAt;
    private bool _lookPending;

    /// <value>By group: what the host lacks, or lacked a moment ago.</value>
    public IReadOnlyDictionary<string, Eligibility> HostConditions { get; private set; } =
        new Dictionary<string, Eligibility>(StringComparer.Ordinal);

    public void RefuseNextRenewal() => _filter.RefusesNextRenewal = true;

    public void FilterFlushed()
    {
        _filter.Flush();
        _cluster.Scheduler.At(Math.Max(_repairAt, _cluster.Scheduler.Now + Moment.Ticks), () => Guarded(() =>
        {
            _machine.Kernel.FlushUnseen = false;
            _gate.Repair();
            _repairAt = _cluster.Scheduler.Now + VipFilterControl.RepairPause.Ticks;
        }));
    }

    public void RemoveParked() => _addresses.RemoveParked();

    public void AddressesRemoved() => _addresses.Inspect();

    public void RoutesRemoved() => _programs.InspectRoutes();

    public void ResourceEnded(Resource resource) => _programs.Ended(resource);

    public void LinkChanged()
    {
        var up = _machine.Link == LinkState.Up;
        Enqueue(_machine.Links);
        if (up && _addresses.AnyIsMissing)
            _addresses.Inspect();
        OnLoop(() =>
        {
            if (up)
                _groups.CarrierBack(SimulatedAddresses.Interface);
            else
                _groups.CarrierLost(SimulatedAddresses.Interface, _machine.Topology);
        });
        _cluster.Scheduler.After(Moment * 100, () => Guarded(LookAtHost));
    }

    void IEventSink.Emit(string kind, EventSeverity severity, params ReadOnlySpan<(string Name, string Value)> data)
    {
        if (_cluster.Listener is null && !_cluster.Trace.Logging)
            return;
        var said = new EmitEvent(kind, severity, data.ToArray().ToDictionary(d => d.Name, d => d.Value, StringComparer.Ordinal));
        Log(said);
        said.DispatchTo(this);
    }

    /// <summary>Unlike the agent it stops looking while nothing is amiss, because then only a link event can change the result.</summary>
    private void LookAtHost()
    {
        var topology = _machine.Topology;
        var groups = topology.Groups.Where(group => !group.Disabled && Planner.IsCandidate(topology, group, _machine.Name)).ToList();
        var before = HostConditions;
        var now = Eligibility.Of(topology, [.. _needs.Look(groups, _machine.Now), .. LookAtDelivery(groups), .. LookAtLoad(groups)]);
        HostConditions = now;
        if (before.Count != now.Count || before.Except(now).Any())
            _machine.TellConditions(always: true);
        var hasFaults = _machine.Link != LinkState.Up || _machine.DeliveryFaults.Count > 0 || _cluster.Troubles.Overloads.Count > 0;
        if (_lookPending || (now.Count == 0 && !hasFaults))
            return;
        _lookPending = true;
        _cluster.Scheduler.After(HostInterval, () => Guarded(() =>
        {
            _lookPending = false;
            LookAtHost();
        }));
    }
}
