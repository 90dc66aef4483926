using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>The status report. The core builds most of it, as in the agent; this adds what the agent's host code does.</summary>
public sealed partial class AgentProcess
{
    private readonly Dictionary<string, IReadOnlyList<IpResource>> _served = new(StringComparer.Ordinal);

    /// <value>The VIPs of active-active groups that this process announces. The model ends them with it, without their lifetime.</value>
    public IEnumerable<string> Anycast => _served.Values.SelectMany(vips => vips).Where(vip => vip.OnEveryMember).Select(v => v.Address);

    public NodeReport Report()
    {
        var report = Core.Report(_machine.Now);
        return report with
        {
            Addresses = [.. VipFilterControl.VipsOf(_machine.Topology, _machine.Name).Select(vip => new AddressReport
            {
                Address = vip.Address,
                Set = _addresses.Set.Contains(IPAddress.Parse(vip.Address)),
                GateOpen = _gate.IsOpen(IPAddress.Parse(vip.Address)) && _machine.Now < _addresses.End,
            }), .. Anycast.Select(vip => new AddressReport { Address = vip, Set = true, GateOpen = true, Anycast = true })],
            Conditions = [.. _machine.Conditions.Concat(HostConditions).Select(condition => new ConditionReport
            {
                Group = condition.Key,
                Name = "check",
                Kind = condition.Value.State == EligibilityState.Unready ? ConditionReport.HostKind : "script",
                State = condition.Value.RulesOut ? ConditionState.Failing : ConditionState.Passing,
                RulesOut = condition.Value.RulesOut,
                Weight = condition.Value.Weight,
            }), .. _machine.PromotionReports],
            ResourceTimes = _programs.Times.All,
            Warnings = _machine.DiskFails ? [.. report.Warnings, NodeWarning.StateUnwritable] : report.Warnings,
        };
    }
}
