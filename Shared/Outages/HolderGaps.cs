namespace ClusterPortal.Shared.Outages;

/// <summary>Walks through the samples of <c>holds</c> and <c>works</c>, and finds the times in which no node certainly served.</summary>
internal sealed class HolderGaps
{
    private readonly Clocks _clocks;
    private readonly NodeSignals _signals;
    private readonly List<Gap> _gaps = [];
    private readonly Dictionary<string, Change> _arrivals = new(StringComparer.Ordinal);
    private List<string> _serving;
    private OpenGap? _open;
    private bool _isDisabled;

    private HolderGaps(List<SignalSample> samples, Clocks clocks)
    {
        _clocks = clocks;
        _signals = new(samples);
        _serving = _signals.Serving;
    }

    /// <summary>Oldest first. Nothing counts before the first service, or while the group is disabled.</summary>
    public static List<Gap> Of(IEnumerable<Change> changes, Clocks clocks)
    {
        var samples = SignalSample.Of(changes.Where(change => change.Key.Signal is Signal.Holds or Signal.Works));
        var walk = new HolderGaps(samples, clocks);
        foreach (var sample in samples)
            walk.Take(sample);
        walk.Close(Moment.Never, hasMoved: false);
        return walk._gaps;
    }

    private void Take(SignalSample sample)
    {
        _open?.Note(sample);
        if (sample is { IsLast: false, Key.Signal: Signal.Holds })
            FollowGroup(sample);
        _signals.Set(sample.Key, sample.Value);
        Judge(sample);
        if (sample.Afterwards == sample.Value)
            return;
        _signals.Set(sample.Key, sample.Afterwards);
        Judge(sample);
    }

    private void FollowGroup(SignalSample sample)
    {
        var fact = sample.Change.Fact;
        if (fact.IsArrival)
            _arrivals[fact.Key.Node] = sample.Change;
        if (fact.IsArrival || fact.Former == SignalValue.Off)
            _isDisabled = false;
        if (fact.Value != SignalValue.Off)
            return;
        _isDisabled = true;
        Close(sample.At, hasMoved: false);
    }

    private void Judge(SignalSample sample)
    {
        var before = _serving;
        _serving = _signals.Serving;
        if (_serving.Count > 0)
        {
            Close(sample.At, hasMoved: _open is not null && !_serving.Contains(_open.Holder));
            NoteHandover(before, sample);
            return;
        }

        if (before.Count > 0 && !_isDisabled)
            _open = new(sample, before[0]);
        _open?.SetDown(_signals.IsDown, sample.At);
    }

    /// <summary>A start that seems to precede the former holder's stop may still have followed it, by the error of their clocks.</summary>
    private void NoteHandover(List<string> before, SignalSample stop)
    {
        if (before.Count != 2 || _serving is not [var successor] || !_arrivals.TryGetValue(successor, out var arrival))
            return;
        var between = new Stretch(stop.At, arrival.Bracket.To with { Place = stop.At.Place });
        if (stop.Key.Signal == Signal.Holds && _clocks.Between(between.From.Reading, between.To.Reading).MostUs > 0)
            _gaps.Add(new(between, [], [stop.Change, arrival]) { FormerHolder = stop.Key.Node });
    }

    private void Close(Moment at, bool hasMoved)
    {
        if (_open is not null)
            _gaps.Add(_open.Until(at, hasMoved));
        _open = null;
    }

    /// <param name="first">The last sample by which the subject was served, or the first by which it was not.</param>
    private sealed class OpenGap(SignalSample first, string holder)
    {
        private readonly List<Stretch> _down = [];
        private readonly List<Change> _changes = [first.Change];

        public string Holder => holder;

        private bool IsDown => _down is [.., var last] && last.To == Moment.Never;

        public void Note(SignalSample sample)
        {
            if (!sample.IsLast && !ReferenceEquals(sample.Change, first.Change))
                _changes.Add(sample.Change);
        }

        public void SetDown(bool isDown, Moment at)
        {
            if (isDown && !IsDown)
                _down.Add(new(at, Moment.Never));
            else if (!isDown && IsDown)
                _down[^1] = _down[^1] with { To = at };
        }

        public Gap Until(Moment end, bool hasMoved)
        {
            SetDown(isDown: false, end);
            return new(new(first.At, end), _down, _changes)
            {
                IsOutage = hasMoved || _down.Count > 0,
                IsBounded = first.IsLast || HasBracket(),
                FormerHolder = holder,
            };
        }

        /// <summary>A witness's last good sample may be older than the holder's start, and bounds the gap all the same.</summary>
        private bool HasBracket() => _changes.Exists(change =>
            change.Key == first.Key && change.Fact is { From: not null, Value: not SignalValue.Good });
    }
}
