using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>What the loss and the return of a carrier mean for the running groups.</summary>
public sealed partial class GroupRunner
{
    private readonly HashSet<(string Group, string Interface)> _withoutCarrier = [];
    private readonly HashSet<string> _reportedCarriers = new(StringComparer.Ordinal);

    /// <summary>The interfaces that have a carrier, but whose switch port is dead.</summary>
    private readonly HashSet<string> _deadPorts = new(StringComparer.Ordinal);

    public static Sentence DeadPort(string name) => $"{name} has a carrier, but neither the router nor another node answers there";

    /// <summary>Groups that hold an address on this interface fail at once, unless services would stop with them.</summary>
    public void CarrierLost(string name, ClusterTopology topology)
    {
        _deadPorts.Remove(name);
        LoseLink(name, topology);
    }

    /// <summary>Unanswered probes prove less than a lost carrier, so a group fails only if another node can do better.</summary>
    public void PortChanged(string name, bool isDead, ClusterTopology topology)
    {
        if (isDead)
        {
            _deadPorts.Add(name);
            LoseLink(name, topology);
        }
        else if (_deadPorts.Remove(name)) // the probes also end when the carrier goes, and that loss must stay in force
        {
            CarrierBack(name);
        }
    }

    /// <summary>
    /// Clears the failures that this interface's missing carrier caused. <see cref="HostNeeds"/> does the same only for a loss that it
    /// saw: not for a short one, for a VIP that follows a service, or for a group that depends on another.
    /// </summary>
    public void CarrierBack(string name)
    {
        if (_deadPorts.Contains(name))
            return; // the kernel reports a link with its carrier at any change, such as that of a setting
        foreach (var (group, _) in _withoutCarrier.Where(f => f.Interface == name))
            ports.Answer(new CleanupRequested(group, KeepsYield: true));
        _withoutCarrier.RemoveWhere(f => f.Interface == name);
        if (_reportedCarriers.Remove(name))
            ports.Answer(new CarrierReturned(name));
    }

    private void LoseLink(string name, ClusterTopology topology)
    {
        foreach (var run in _runs.Values)
        {
            if (run.TrackedVipOn(name) is not { } resource)
                continue;
            ReportToPrimaries(run, name, topology);
            if (_deadPorts.Contains(name) || GroupServices.StoppingWith(run.Group, topology).Any())
                ReportCarrier(run, resource, name);
            else
                Failed(run, resource, FailureOf(run, resource, name) with { LacksCarrier = true });
        }
    }

    /// <summary>The planner cannot move a primary for its VIP's group, because the standbys fall behind without that VIP.</summary>
    private void ReportToPrimaries(GroupRun run, string name, ClusterTopology topology)
    {
        foreach (var group in topology.Groups.Where(group => _runs.ContainsKey(group.Name)))
        {
            var addresses = GroupServices.WithVipsOf(group, topology).Select(other => other.Name).ToList();
            if (!addresses.Contains(run.Group))
                continue;
            var hasEveryVip = _runs.Values.Where(other => addresses.Contains(other.Group)).All(other => HasOnly(other, name));
            var role = GroupServices.CoordinatedRoleOf(group, topology)!;
            _reportedCarriers.Add(name);
            ports.Answer(new CarrierLost(name, new(group.Name, role.Name, TroubleOf(name)), hasEveryVip));
        }
    }

    private static bool HasOnly(GroupRun run, string name) => run.Addresses.Values.All(address => address.Interface == name);

    private void ReportCarrier(GroupRun run, Resource vip, string name)
    {
        _reportedCarriers.Add(name);
        ports.Answer(new CarrierLost(name, FailureOf(run, vip, name), HasOnly(run, name)));
    }

    private GroupFailure FailureOf(GroupRun run, Resource vip, string name) => new(run.Group, vip.Name, TroubleOf(name));

    private Sentence TroubleOf(string name) => _deadPorts.Contains(name) ? DeadPort(name) : AddressRunner.NoCarrier(name);
}
