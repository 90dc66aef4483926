using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Shared.Status;

/// <summary>
/// Tells the outages that the status shows, with their causes. The status learns late of both ends, so the brackets are wide, and the
/// nodes' own facts narrow them.
/// </summary>
public sealed class StatusOutages
{
    private const int MostCauses = 3;

    /// <summary>Nodes report in their own time, so for a moment their reports can add up to an outage that never was.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1.5);

    /// <summary>A change reaches the status within this time, and a look follows within a second.</summary>
    private static readonly TimeSpan Lag = TimeSpan.FromSeconds(2);

    /// <summary>The usual time between two tests, and the longest while they fail.</summary>
    private static readonly TimeSpan TestInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LongestTestPause = TimeSpan.FromSeconds(30);

    private Dictionary<SignalKey, Shown> _shown = [];
    private (IReadOnlyList<ClientOutcome> Outcomes, IReadOnlyDictionary<SignalKey, SignalValue> Present)? _settled;

    /// <value>The last look has found no outage.</value>
    public bool IsIdle => _shown.Count == 0;

    /// <param name="counted">The groups and services whose outages are to be told.</param>
    /// <param name="present">What has been told of each signal.</param>
    public List<StatusFact> Look(
        ClusterView view, IReadOnlyList<ClientOutcome> counted, IReadOnlyDictionary<SignalKey, SignalValue> present, DateTimeOffset now)
    {
        if (_settled == (counted, present) || !view.Observers.Any())
            return [];
        var before = _shown;
        _shown = Outages(counted).ToDictionary(one => one.Key, one => Follow(before.GetValueOrDefault(one.Key), one.Outcome, view, now));
        var told = present.Keys.Where(key => key.Signal == Signal.Served && present[key] == SignalValue.Bad).ToHashSet();
        var facts = told.Where(key => !_shown.ContainsKey(key)).Select(key => End(key, before.GetValueOrDefault(key), now)).ToList();
        foreach (var (key, shown) in _shown.Where(one => now - one.Value.Since >= Patience))
        {
            // Causes come to light one by one, and are gone before the outage ends.
            if (!told.Contains(key))
                facts.Add(Beginning(key, shown, view));
            else if (shown.Roots > before.GetValueOrDefault(key)?.Roots)
                facts.Add(new(key, SignalValue.Bad, SignalValue.Bad, now, now) { Cause = shown.Cause });
        }

        _settled = IsIdle && facts.Count == 0 ? (counted, present) : null;
        return facts;
    }

    /// <summary>One signal stands for a group that is down with all its services.</summary>
    private static IEnumerable<(SignalKey Key, ClientOutcome Outcome)> Outages(IReadOnlyList<ClientOutcome> counted)
    {
        foreach (var ofGroup in counted.GroupBy(outcome => outcome.Seen.Group, StringComparer.Ordinal))
        {
            var down = ofGroup.Where(outcome => outcome.State == ServedState.NotServed).ToList();
            if (down.Count == ofGroup.Count() && down.Find(outcome => outcome.Seen.Service is null) is { } whole)
            {
                yield return (KeyOf(whole, ""), whole);
                continue;
            }

            foreach (var outcome in down)
                yield return (KeyOf(outcome, outcome.Seen.Service is null ? SignalKey.OnlyVips : ""), outcome);
        }

        static SignalKey KeyOf(ClientOutcome outcome, string part) => new(Signal.Served, Node: "", Subjects.Of(outcome.Subject), part);
    }

    private static Shown Follow(Shown? known, ClientOutcome outcome, ClusterView view, DateTimeOffset now)
    {
        var roots = outcome.Outage is null ? [] : RootsOf(outcome.Outage, view);
        var isTested = outcome.Seen.State == ServedState.NotServed;
        if (known is null)
            return new(now, CauseOf(outcome, roots), roots.Count, isTested, now) { FirstMiss = isTested ? outcome.Seen.Since : null };
        var shown = known with { IsTested = isTested, Until = now };

        // The first reports of a change contradict each other, so their words last only until the outage is told.
        var isUntold = known.Until - known.Since < Patience;
        var knowsBetter = roots.Count > known.Roots || (isUntold && roots.Count == known.Roots);
        return knowsBetter ? shown with { Cause = CauseOf(outcome, roots), Roots = roots.Count } : shown;
    }

    /// <summary>A test misses an interval after its last answer, and fails a grace later. A dead node is noticed no later.</summary>
    private static StatusFact Beginning(SignalKey key, Shown shown, ClusterView view)
    {
        var deadtime = TimeSpan.FromMilliseconds(view.Status.Topology.Timing.DeadtimeMs);
        var unnoticed = TestInterval + deadtime + (2 * Lag);
        var from = shown.Since - unnoticed;

        // A check that waits for its timeouts fails later still.
        if (shown.FirstMiss - TestInterval is { } answered && answered < from && from - answered < LongestTestPause)
            from = answered;
        return new(key, SignalValue.Good, SignalValue.Bad, from, shown.Since) { Cause = shown.Cause };
    }

    /// <param name="last">Null: another portal or process has seen it.</param>
    private static StatusFact End(SignalKey key, Shown? last, DateTimeOffset now)
    {
        if (last is null)
            return new(key, SignalValue.Bad, SignalValue.Good, From: null, now);
        var pause = TimeSpan.FromTicks(Math.Clamp((last.Until - last.Since).Ticks / 4, TestInterval.Ticks, LongestTestPause.Ticks));
        return new(key, SignalValue.Bad, SignalValue.Good, last.Until - Lag - (last.IsTested ? pause : TimeSpan.Zero), now);
    }

    private static List<ClusterProblem> RootsOf(ClusterProblem outage, ClusterView view)
    {
        List<ClusterProblem> causes = [outage];
        var known = new HashSet<string>(StringComparer.Ordinal);
        for (var i = 0; i < causes.Count; i++)
            causes.AddRange(causes[i].Causes.Where(known.Add).SelectMany(key => view.Problems.Where(problem => problem.Key == key)));
        return [.. causes.Skip(1).Where(cause => cause.Causes.Count == 0).Take(MostCauses)];
    }

    private static OutageCause CauseOf(ClientOutcome outcome, List<ClusterProblem> roots)
    {
        var words = Paragraph.Of([.. roots.Select(root => root.Message), outcome.Outage?.Message ?? outcome.Message]);
        var cause = outcome.Outage?.Data.GetValueOrDefault("cause");
        return new(outcome.Outage?.Code ?? ProblemCode.NotServed, Sentence.Text(words))
        {
            MoveCause = cause is OrderCause.FirstStart or OrderCause.Stopped or OrderCause.Duplicate ? null : cause,
        };
    }

    /// <param name="Since">The first look that found it.</param>
    /// <param name="Roots">How many root problems its cause names.</param>
    /// <param name="IsTested">Failing tests show it, so only the next test can end it.</param>
    /// <param name="Until">The last look that found it.</param>
    private sealed record Shown(DateTimeOffset Since, OutageCause Cause, int Roots, bool IsTested, DateTimeOffset Until)
    {
        /// <value>When the test began to miss that showed it first; null: no test did.</value>
        public DateTimeOffset? FirstMiss { get; init; }
    }
}
