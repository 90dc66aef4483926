using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Signals;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>
/// Tells what the conditions say about clients. One that asks the service's port and rules the node out shows an outage. Any other only
/// raises a doubt, which ends if no move follows.
/// </summary>
internal sealed class ConditionSignals(SignalLog log)
{
    private static readonly TimeSpan LongestReaction = TimeSpan.FromSeconds(10);

    private List<Sampled> _sampled = [];

    public void Follow(ClusterTopology topology, IEnumerable<(string Group, NodeCondition Condition, ConditionMonitor Monitor)> tracked,
        Instant now)
    {
        var onPorts = topology.Groups.SelectMany(group => ConditionCheck.OfOwnServers(group, topology), (group, check) =>
            (group.Name, check.Condition.Name)).ToHashSet();
        _sampled =
        [
            .. from one in tracked
               where one.Condition.Leader != true
               let key = new SignalKey(Signal.Works, log.Node, Subjects.Group(one.Group), SignalKey.Condition + one.Condition.Name)
               let isOutage = one.Condition.Weight == 0 && onPorts.Contains((one.Group, one.Condition.Name))
               select new Sampled(key, one.Condition, one.Monitor, isOutage),
        ];
        var keys = _sampled.Select(one => one.Key).ToHashSet();
        log.Retire(key => key.Part.StartsWith(SignalKey.Condition, StringComparison.Ordinal) && !keys.Contains(key), now);
    }

    public void Sample(Instant now)
    {
        foreach (var one in _sampled)
        {
            if (one.Monitor.Decisive is { } change)
                Sample(one, change, now);
        }

        log.Flush(now);
    }

    private void Sample(Sampled one, ResultChange change, Instant now)
    {
        var condition = one.Condition;
        var decidedAt = change.To + ((TimeSpan.FromMilliseconds(condition.IntervalMs) + condition.Timeout) * (condition.Fall - 1));
        if (change.Result.Passes != condition.Reverse)
            log.Note(one.Key, SignalValue.Good, change.From, change.To);
        else if (one.IsOutage)
            log.Note(one.Key, SignalValue.Bad, change.From, change.To, Words(one, change));
        else if (now < decidedAt + LongestReaction)
            log.Note(one.Key, SignalValue.Doubtful, change.From, change.To, Words(one, change));
        else
            log.Note(one.Key, SignalValue.Good, now, now);
    }

    private string Words(Sampled one, ResultChange change) => Sentence.Text(
        $"Condition {one.Condition.Name} of {Subjects.Parse(one.Key.Subject).Name} fails on {log.Node}: {change.Result.Detail}");

    private sealed record Sampled(SignalKey Key, NodeCondition Condition, ConditionMonitor Monitor, bool IsOutage);
}
