using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>
/// Decides when this node yields a group whose traffic is not delivered to it, and when it is worth another try. A node that fails as the
/// owner is the last resort for a back-off, and then on probation until it succeeds or its tests show a repair.
/// Used by one thread at a time.
/// </summary>
public sealed class DeliveryYield
{
    /// <summary>Outlasts the reload of a daemon, and the first two retries of an API call.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(4);

    /// <summary>One for each retry. Their number is limited, so a fault that all nodes share stops moving the group.</summary>
    private static readonly TimeSpan[] BackOffs = [TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(10), TimeSpan.FromHours(1)];

    /// <summary>An owner that has succeeded for so long has all its retries again.</summary>
    private static readonly TimeSpan Proven = TimeSpan.FromMinutes(10);

    private Dictionary<string, History> _groups = new(StringComparer.Ordinal);

    /// <summary>At most one report for each group. Call it when a fact changes, and once a second.</summary>
    public IReadOnlyList<ConditionReport> Look(IEnumerable<DeliveryFact> facts, Instant now)
    {
        var byGroup = facts.GroupBy(fact => fact.Group, StringComparer.Ordinal).ToList();
        _groups = byGroup.ToDictionary(one => one.Key, one => _groups.GetValueOrDefault(one.Key) ?? new(one.Key), StringComparer.Ordinal);
        return [.. byGroup.Select(one => _groups[one.Key].Take(one.MaxBy(fact => Precedence(fact.State))!, now)).OfType<ConditionReport>()];
    }

    /// <summary>An earlier result says nothing about the group once this differs.</summary>
    public static string SettingsOf(Group group)
    {
        return string.Join('\n', group.DeliveredVips().Select(vip => FormattableString.Invariant(
            $"{vip.Address} {vip.Routed} {group.ProbePort} {vip.StartTimeoutMs} {string.Join(' ', vip.Attach ?? [])}")));
    }

    /// <summary>An operator has repaired the node, or changed the group's settings.</summary>
    public void Forget(string group) => _groups.Remove(group);

    /// <summary>What an owner sees outweighs any test, so a mistaken test never moves a group that is served.</summary>
    private static int Precedence(DeliveryState state) => state switch
    {
        DeliveryState.Undelivered => 5,
        DeliveryState.Awaited => 4,
        DeliveryState.Delivered => 3,
        DeliveryState.Unable => 2,
        DeliveryState.Untested => 1,
        _ => 0,
    };

    private sealed class History(string group)
    {
        private (DeliveryState State, Instant Since) _last;
        private Instant _yieldedAt = Instant.Past;
        private int _failures;
        private bool _yields;

        /// <summary>Why it last failed as the owner; null: it has not, or it is repaired.</summary>
        private Sentence? _failure;

        /// <summary>A test has failed since, so a test that passes shows a repair.</summary>
        private bool _testSeesFault;

        private bool HasRetries => _failures <= BackOffs.Length;

        public ConditionReport? Take(DeliveryFact fact, Instant now)
        {
            _last = fact.State == _last.State ? _last : (fact.State, now);
            return fact.State >= DeliveryState.Awaited ? AsOwner(fact, now) : AsStandby(fact, now);
        }

        private ConditionReport? AsOwner(DeliveryFact fact, Instant now)
        {
            if (fact.State == DeliveryState.Delivered)
                (_yields, _failure, _failures) = (false, null, now >= _last.Since + Proven ? 0 : _failures);
            else if (fact.State == DeliveryState.Undelivered && now >= _last.Since + Grace)
                (_yields, _failure, _failures) = (true, fact.Reason, _yields ? _failures : _failures + 1);
            if (!_yields)
                return Report(_failure, isLastResort: false);
            (_yieldedAt, _testSeesFault) = (now, false);
            return Report(_failure, isLastResort: true)! with { RetriesExhausted = HasRetries ? null : true };
        }

        private ConditionReport? AsStandby(DeliveryFact fact, Instant now)
        {
            _yields = false;
            _testSeesFault |= fact.State == DeliveryState.Unable;
            if (fact.State == DeliveryState.Unable)
                return Report(fact.Reason, !fact.IsGuess || _failure is not null)! with { Name = ConditionReport.StandbyTest };
            // A test may also fail now and then beside a fault that it cannot see, so this counts as a retry too.
            if (fact.State == DeliveryState.Able && _testSeesFault && HasRetries)
                _failure = null;
            return Report(_failure, isLastResort: now < _yieldedAt + BackOffs[Math.Clamp(_failures, 1, BackOffs.Length) - 1]);
        }

        private ConditionReport? Report(Sentence? reason, bool isLastResort) => reason is null ? null : new()
        {
            Group = group,
            Name = ConditionReport.DeliveryKind,
            Kind = ConditionReport.DeliveryKind,
            State = ConditionState.Failing,
            RulesOut = isLastResort,
            Detail = Sentence.Text(reason),
        };
    }
}
