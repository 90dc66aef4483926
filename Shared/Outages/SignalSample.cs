namespace ClusterPortal.Shared.Outages;

/// <summary>
/// The value that a signal had at a moment. Each fact gives two. Those of all witnesses are pooled, so the owner's own word narrows
/// what its peers could tell.
/// </summary>
/// <param name="IsLast">It is the last sample of a former value, and not the first of a new one.</param>
internal sealed record SignalSample(Change Change, Moment At, SignalValue Value, bool IsLast)
{
    /// <value>What holds until the signal's next sample: this value if that has the same, and otherwise a doubt.</value>
    public SignalValue Afterwards { get; private set; } = Value;

    public SignalKey Key => Change.Key;

    /// <summary>Oldest first.</summary>
    public static List<SignalSample> Of(IEnumerable<Change> changes)
    {
        var samples = changes.SelectMany(Both).OrderBy(sample => sample.At.Place).ToList();
        var previous = new Dictionary<SignalKey, SignalSample>();
        foreach (var sample in samples)
        {
            if (previous.TryGetValue(sample.Key, out var before) && before.Value != sample.Value)
                before.Afterwards = SignalValue.Doubtful;
            previous[sample.Key] = sample;
        }

        return samples;
    }

    private static IEnumerable<SignalSample> Both(Change change)
    {
        if (change.Fact.From is not null)
            yield return new(change, change.Bracket.From, change.Fact.Former, IsLast: true);
        if (change.Fact.From is null || change.Fact.Former != change.Fact.Value)
            yield return new(change, change.Bracket.To, change.Fact.Value, IsLast: false);
    }
}
