namespace ClusterPortal.Shared.Outages;

/// <summary>The nodes' signals for one subject at one moment, and who serves by them: a node that both holds and works.</summary>
internal sealed class NodeSignals
{
    private readonly Dictionary<SignalKey, SignalValue> _values = [];

    /// <summary>Begins with the values that the signals had before their first samples.</summary>
    public NodeSignals(IReadOnlyList<SignalSample> samples)
    {
        foreach (var first in samples.DistinctBy(sample => sample.Key))
            _values[first.Key] = first.IsLast ? first.Value : first.Key.Usual;
    }

    /// <value>Those that certainly do.</value>
    public List<string> Serving => [.. Holders().Where(node => StateOf(node) == SignalValue.Good)];

    /// <value>No node can be serving.</value>
    public bool IsDown => Holders().All(node => StateOf(node) == SignalValue.Bad);

    public void Set(SignalKey key, SignalValue value) => _values[key] = value;

    private IEnumerable<string> Holders() => _values.Keys.Where(key => key.Signal == Signal.Holds).Select(key => key.Node);

    private SignalValue StateOf(string node)
    {
        var values = _values.Where(one => one.Key.Node == node).Select(one => one.Value).ToList();
        if (values.Exists(value => value is SignalValue.Bad or SignalValue.Off))
            return SignalValue.Bad;
        return values.Contains(SignalValue.Doubtful) ? SignalValue.Doubtful : SignalValue.Good;
    }
}
