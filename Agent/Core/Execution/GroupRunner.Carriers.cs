using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>What the loss and the return of a carrier mean for the running groups.</summary>
public sealed partial class GroupRunner
{
    private readonly HashSet<(string Group, string Interface)> _withoutCarrier = [];
    private readonly HashSet<string> _reportedCarriers = new(StringComparer.Ordinal);

    /// <summary>Groups that hold an address on this interface fail at once, unless services would stop with them.</summary>
    public void CarrierLost(string name, ClusterTopology topology)
    {
        foreach (var run in _runs.Values)
        {
            if (run.TrackedVipOn(name) is not { } resource)
                continue;
            if (GroupServices.StoppingWith(run.Group, topology).Any())
                ReportCarrier(run, resource, name);
            else
                Failed(run, resource, FailureOf(run, resource, name) with { LacksCarrier = true });
        }
    }

    /// <summary>
    /// Clears the failures that this interface's missing carrier caused. <see cref="HostNeeds"/> does the same only for a loss that it
    /// saw: not for a short one, for a VIP that follows a service, or for a group that depends on another.
    /// </summary>
    public void CarrierBack(string name)
    {
        foreach (var (group, _) in _withoutCarrier.Where(f => f.Interface == name))
            ports.Answer(new CleanupRequested(group, KeepsYield: true));
        _withoutCarrier.RemoveWhere(f => f.Interface == name);
        if (_reportedCarriers.Remove(name))
            ports.Answer(new CarrierReturned(name));
    }

    private void ReportCarrier(GroupRun run, Resource vip, string name)
    {
        _reportedCarriers.Add(name);
        var hasEveryVip = run.Addresses.Values.All(address => address.Interface == name);
        ports.Answer(new CarrierLost(name, FailureOf(run, vip, name), hasEveryVip));
    }

    private static GroupFailure FailureOf(GroupRun run, Resource vip, string name) =>
        new(run.Group, vip.Name, AddressRunner.NoCarrier(name));
}
