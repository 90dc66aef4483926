using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>Turns the verdicts of the declared conditions into reports, under each group's <see cref="OverloadRule"/>.</summary>
/// <param name="runs">Whether the group is started on this node.</param>
/// <param name="answersClients">Whether the group's programs answer the clients that are connected to its VIPs.</param>
internal sealed class GroupOverloads(Func<string, bool> runs, Func<string, bool> answersClients)
{
    private Dictionary<string, OverloadRule> _rules = new(StringComparer.Ordinal);
    private HashSet<(string Group, string Condition)> _queuing = [];

    /// <summary>A leader's check says which node may write, so nothing excuses its failure.</summary>
    public void Follow(ClusterTopology topology)
    {
        _queuing =
        [
            .. from declared in topology.Groups
               where !declared.OnEveryMember && declared.Conditions?.Any(condition => condition.Leader == true) != true
               from check in ConditionCheck.OfOwnServers(declared, topology)
               select (declared.Name, check.Condition.Name),
        ];
        var groups = _queuing.Select(check => check.Group).Distinct(StringComparer.Ordinal);
        _rules = groups.ToDictionary(group => group, group => _rules.GetValueOrDefault(group) ?? new(), StringComparer.Ordinal);
    }

    /// <returns>The reports for the status, and marks that count only for placement.</returns>
    public (List<ConditionReport> Reports, List<ConditionReport> Marks) Judge(
        IEnumerable<(string Group, NodeCondition Condition, Reading? Verdict)> verdicts, Instant now)
    {
        var reports = new List<ConditionReport>();
        var marks = new List<ConditionReport>();
        foreach (var group in verdicts.GroupBy(one => one.Group, StringComparer.Ordinal))
        {
            var results = group.Select(one => ResultOf(one.Group, one.Condition, one.Verdict)).ToList();
            if (!_rules.TryGetValue(group.Key, out var rule))
            {
                reports.AddRange(results.Select(result => result.Report));
                continue;
            }

            var (judged, mark) = rule.Judge(group.Key, results, runs(group.Key), answersClients(group.Key), now);
            reports.AddRange(judged);
            if (mark is not null)
                marks.Add(mark);
        }

        return (reports, marks);
    }

    private CheckResult ResultOf(string group, NodeCondition condition, Reading? verdict)
    {
        var isUnanswered = verdict is { IsUnanswered: true } && _queuing.Contains((group, condition.Name));
        return new(ConditionEffect.Of(group, condition, verdict), isUnanswered, PassingWeight: Math.Max(0, condition.Weight));
    }
}
