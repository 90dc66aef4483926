using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>The check of a service that too many clients use, or that hangs. It fails at the second look.</summary>
public sealed partial class AgentProcess
{
    private readonly Dictionary<string, (OverloadRule Rule, int Misses)> _overloads = new(StringComparer.Ordinal);

    public void LoadChanged() => _cluster.Scheduler.After(Moment * 100, () => Guarded(LookAtHost));

    private List<ConditionReport> LookAtLoad(IEnumerable<Group> groups) =>
        [.. groups.Where(group => _cluster.Troubles.Overloads.ContainsKey(group.Name)).SelectMany(LookAtLoad)];

    private IEnumerable<ConditionReport> LookAtLoad(Group group)
    {
        var isOwner = _cluster.Owners(group.Name).Contains(_machine.Name);
        var hangs = _cluster.Troubles.Hanging.Contains((_machine.Name, group.Name));
        var (rule, misses) = _overloads.GetValueOrDefault(group.Name, (new OverloadRule(), 0));
        misses = hangs || (isOwner && _cluster.Troubles.Overloads[group.Name]) ? misses + 1 : 0;
        _overloads[group.Name] = (rule, misses);

        var fails = misses >= 2;
        var condition = group.Conditions![0];
        var report = new ConditionReport
        {
            Group = group.Name,
            Name = condition.Name,
            Kind = "http",
            State = fails ? ConditionState.Failing : ConditionState.Passing,
            RulesOut = fails && condition.Weight == 0,
            Weight = fails ? condition.Weight : 0,
        };
        var (reports, mark) = rule.Judge(group.Name, [new(report, IsUnanswered: fails)], isOwner, isOwner && !hangs, _machine.Now);
        return mark is null ? reports : [.. reports, mark];
    }
}
