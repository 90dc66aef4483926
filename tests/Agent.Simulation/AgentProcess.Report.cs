using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Simulation.Hosts;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Simulation;

/// <summary>The status report. The core builds most of it, as in the agent; this adds what the agent's host code does.</summary>
public sealed partial class AgentProcess
{
    private readonly Dictionary<string, ServedVips> _served = new(StringComparer.Ordinal);

    /// <value>The VIPs of active-active groups that this process announces. The model ends them with it, without their lifetime.</value>
    public IEnumerable<string> Anycast => _served.Values.SelectMany(s => s.Vips).Where(vip => vip.OnEveryMember).Select(v => v.Address);

    /// <summary>When the host answers on a group's probe port and attaches its VIPs. The kernel closes the port with the lease.</summary>
    public bool DrawsCloudTraffic(string group) =>
        _served.GetValueOrDefault(group) is { HasStarted: true, Vips.Count: > 0 } && _machine.Now < _machine.Kernel.Until;

    public NodeReport Report()
    {
        var report = Core.Report(_machine.Now);
        var lacks = HostConditions.Where(host => host.Value.State != EligibilityState.Eligible);
        return report with
        {
            Addresses = [.. VipFilterControl.VipsOf(_machine.Topology, _machine.Name).Select(vip => new AddressReport
            {
                Address = vip.Address,
                Set = _addresses.Set.Contains(IPAddress.Parse(vip.Address)),
                GateOpen = _gate.IsOpen(IPAddress.Parse(vip.Address)) && _machine.Now < _addresses.End,
            }), .. Anycast.Select(vip => new AddressReport { Address = vip, Set = true, GateOpen = true, Anycast = true })],
            Conditions = [.. _machine.Conditions.Concat(lacks).Select(condition => new ConditionReport
            {
                Group = condition.Key,
                Name = condition.Value.HasNoServer ? DeadServices.Condition : LackingResource(condition.Key, condition.Value) ?? "check",
                Kind = condition.Value is { State: EligibilityState.Unready } or { HasNoServer: true }
                    ? ConditionReport.HostKind : "script",
                State = condition.Value.RulesOut ? ConditionState.Failing : ConditionState.Passing,
                RulesOut = condition.Value.RulesOut,
                Weight = condition.Value.Weight,
            }), .. _machine.PromotionReports, .. _delivery, .. report.Conditions],
            Cloud = CloudReports() is [_, ..] cloud ? cloud : null,
            ResourceTimes = _programs.Times.All,
            Warnings = [.. report.Warnings, .. HostWarnings()],
        };
    }

    private IEnumerable<string> HostWarnings()
    {
        if (_machine.DiskFails)
            yield return NodeWarning.StateUnwritable;
        if (_machine.Link == LinkState.NoCarrier && _addresses.Set.Where(_gate.IsOpen).ToList() is [_, ..] vips)
            yield return $"{NodeWarning.NoCarrier} {SimulatedAddresses.Interface}: {string.Join(", ", vips)}";
    }

    private string? LackingResource(string group, Eligibility sum) => sum.State != EligibilityState.Unready ? null
        : _machine.Topology.Groups.FirstOrDefault(declared => declared.Name == group)?.Resources.ElementAtOrDefault(sum.Cause)?.Name;
}
