using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Agent.Core.Signals;

/// <summary>
/// Knows the present value of this node's signals, and tells each change as a fact, by the boot clock. It decides nothing in the
/// cluster. Safe from any thread.
/// </summary>
/// <param name="clock">Names this boot.</param>
internal sealed class SignalLog(string node, string clock, IEventSink events)
{
    /// <summary>So many clocks fit into a fact.</summary>
    public const int MostClocks = 12;

    /// <summary>More facts than this of one kind at once share the bracket that contains them all.</summary>
    private const int MostApart = 8;

    private readonly Lock _lock = new();
    private readonly Dictionary<SignalKey, SignalState> _states = [];
    private readonly List<(Fact Fact, string? Detail)> _untold = [];
    private readonly OrderedDictionary<string, RoundTrip> _roundTrips = new(StringComparer.Ordinal);

    public string Node => node;

    /// <value>Rises with each change of a value.</value>
    public long Changes { get; private set; }

    /// <value>Those that differ from what is usual, for the agent's next process.</value>
    public List<(SignalKey Key, SignalValue Value)> Values
    {
        get
        {
            lock (_lock)
                return [.. _states.Where(one => one.Value.Told != one.Key.Usual).Select(one => (one.Key, one.Value.Told))];
        }
    }

    public ClockReading ReadingAt(Instant at) => new(clock, at.Ticks / TimeSpan.TicksPerMicrosecond);

    /// <summary>Continues from what an earlier process has told.</summary>
    /// <param name="at">When the signal last had that value; null: not known.</param>
    public void Restore(SignalKey key, SignalValue value, Instant? at)
    {
        lock (_lock)
            _states[key] = new(value) { RestoredAt = at };
    }

    /// <summary>Takes a signal's present value. If that is a change, the next <see cref="Flush"/> tells it.</summary>
    /// <param name="from">The last sample of the former value; null: this process has had none.</param>
    /// <param name="to">The first sample of this one.</param>
    public void Note(SignalKey key, SignalValue value, Instant? from, Instant to, string? detail = null)
    {
        lock (_lock)
        {
            if (!_states.TryGetValue(key, out var state) && value == key.Usual)
                return;
            state ??= _states[key] = new(key.Usual);
            if (!state.Take(value, to))
                return;
            var isFlapping = key.Signal != Signal.Holds && state.IsFlapping;
            Tell(key, state, isFlapping ? SignalValue.Doubtful : value, from ?? state.RestoredAt, to, detail);
        }
    }

    /// <summary>Tells what this node knows of another, or confirms a value.</summary>
    public void Witness(SignalKey key, SignalValue former, SignalValue value, Instant from, Instant to)
    {
        lock (_lock)
            _untold.Add((new(key, former, value, ReadingAt(from), ReadingAt(to)), null));
    }

    /// <summary>Ends signals that nothing samples any more, so that none stays bad for ever.</summary>
    public void Retire(Func<SignalKey, bool> isGone, Instant now)
    {
        lock (_lock)
        {
            foreach (var (key, state) in _states.Where(one => isGone(one.Key)).ToList())
            {
                if (state.Told != key.Usual)
                    Tell(key, state, key.Signal == Signal.Works ? SignalValue.Good : SignalValue.Off, from: null, now, detail: null);
                _states.Remove(key);
            }
        }
    }

    /// <summary>Another machine's clock showed a reading between two of this one.</summary>
    public void Relate(string machine, Instant asked, ClockReading answer, Instant answered)
    {
        lock (_lock)
        {
            _roundTrips.Remove(machine);
            _roundTrips.Add(machine, new(ReadingAt(asked).Us, answer, ReadingAt(answered).Us + 1));
            if (_roundTrips.Count > MostClocks)
                _roundTrips.RemoveAt(0);
        }
    }

    /// <summary>The particulars by which another kind of event is dated like a fact.</summary>
    public (string Name, string Value)[] Stamp(Instant now)
    {
        lock (_lock)
            return [(FactEvent.Clock, ReadingAt(now).ToString()), RoundTrips()];
    }

    /// <summary>Tells what has changed. Call it after each round of samples.</summary>
    public void Flush(Instant now)
    {
        lock (_lock)
        {
            if (_untold.Count > 0)
                TellAll(now);
        }
    }

    /// <summary>Ends the wide brackets of signals that have ceased to flap. Call it about once a second.</summary>
    public void Settle(Instant now)
    {
        lock (_lock)
        {
            foreach (var (key, state) in _states)
            {
                if (state.TrySettle(now))
                    Tell(key, state, state.Present, state.ChangedAt, state.ChangedAt, detail: null);
                if (state.Told == key.Usual && state.IsForgettable(now))
                    _states.Remove(key);
            }
        }

        Flush(now);
    }

    private static List<Fact> Together(List<Fact> facts)
    {
        var from = facts.MinBy(fact => fact.From?.Us)!.From;
        var to = facts.MaxBy(fact => fact.To.Us)!.To;
        return facts.ConvertAll(fact => fact with { From = from, To = to });
    }

    private void Tell(SignalKey key, SignalState state, SignalValue value, Instant? from, Instant to, string? detail)
    {
        if (value == state.Told)
            return;
        _untold.Add((new(key, state.Told, value, from is { } at ? ReadingAt(Instant.Min(at, to)) : null, ReadingAt(to)), detail));
        state.Told = value;
        state.RestoredAt = null;
        Changes++;
    }

    private void TellAll(Instant now)
    {
        foreach (var alike in _untold.GroupBy(one => (one.Fact.Key with { Subject = "" }, one.Fact.Former, one.Fact.Value)))
        {
            if (alike.Count() <= MostApart)
            {
                foreach (var (fact, detail) in alike)
                    Emit([fact], detail, now);
                continue;
            }

            foreach (var batch in Together([.. alike.Select(one => one.Fact)]).Chunk(FactEvent.MostSubjects))
                Emit(batch, detail: null, now);
        }

        _untold.Clear();
    }

    private void Emit(IReadOnlyList<Fact> alike, string? detail, Instant now)
    {
        var particulars = FactEvent.Particulars(alike, ReadingAt(now));
        particulars.Add(RoundTrips());
        if (detail is not null)
            particulars.Add((FactEvent.Detail, detail));
        events.Emit(EventKind.SignalChanged, EventSeverity.Debug, [.. particulars]);
    }

    private (string Name, string Value) RoundTrips() => (FactEvent.RoundTrips, string.Join(' ', _roundTrips.Values));
}
