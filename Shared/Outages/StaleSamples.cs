namespace ClusterPortal.Shared.Outages;

/// <summary>A peer, or an agent's next process, tells what it knew last. What the holder has told at the time counts more.</summary>
internal static class StaleSamples
{
    /// <summary>Without a round trip between them, two machines are compared by their wall clocks, each up to a second off.</summary>
    private const long LargestClockErrorUs = 2_000_000;

    /// <param name="samples">Oldest first.</param>
    public static List<SignalSample> Remove(List<SignalSample> samples)
    {
        var ofNodes = samples.Where(sample => sample.Key.Signal == Signal.Holds).GroupBy(sample => sample.Key);
        var stale = ofNodes.SelectMany(ofNode => Overtaken(ofNode).Concat(Contradicted(ofNode)).Concat(Premature(ofNode))
            .Concat(Backdated(ofNode)))
            .ToHashSet(ReferenceEqualityComparer.Instance);
        return stale.Count == 0 ? samples : samples.FindAll(sample => !stale.Contains(sample));
    }

    private static bool IsOwn(SignalSample sample) => sample.Change.Fact.IsOwn;

    /// <summary>The beginnings of the node's own brackets that contain the end of another of its changes.</summary>
    private static IEnumerable<SignalSample> Overtaken(IEnumerable<SignalSample> ofNode)
    {
        List<SignalSample> open = [];
        foreach (var sample in ofNode.Where(IsOwn))
        {
            if (sample is { IsLast: true, Value: SignalValue.Good })
                open.Add(sample);
            if (sample.IsLast)
                continue;
            foreach (var overtaken in open.Where(one => one.Change.Bracket.To.Place > sample.At.Place))
                yield return overtaken;
            open.Clear();
        }
    }

    /// <summary>Others' word that the node served, between two samples of its own by which it did not.</summary>
    private static IEnumerable<SignalSample> Contradicted(IEnumerable<SignalSample> ofNode) =>
        Witnessed(ofNode).Where(one => one.Previous?.Value == SignalValue.Bad && one.Next.Value == SignalValue.Bad)
            .Select(one => one.Sample).Where(sample => sample.Value == SignalValue.Good);

    /// <summary>
    /// Others' word that the node had stopped, just before its own last moment of service. A peer sees a lease end within less than the
    /// error of their clocks, and in the wrong order the whole silence before would count as an outage.
    /// </summary>
    private static IEnumerable<SignalSample> Premature(IEnumerable<SignalSample> ofNode) =>
        Witnessed(ofNode).Where(one => one.Next is { IsLast: true, Value: SignalValue.Good })
            .Where(one => one.Next.At.Place - one.Sample.At.Place <= LargestClockErrorUs)
            .Select(one => one.Sample).Where(sample => sample is { IsLast: false, Value: SignalValue.Bad });

    /// <summary>A peer that hears a node only one way learns of its start, but dates that with their earlier last exchange.</summary>
    private static IEnumerable<SignalSample> Backdated(IEnumerable<SignalSample> ofNode)
    {
        var arrivals = ofNode.Where(sample => IsOwn(sample) && sample is { IsLast: false, Change.Fact.IsArrival: true }).ToList();
        return from sample in ofNode
               where !IsOwn(sample) && sample.Change.Fact is { Former: SignalValue.Good, Value: SignalValue.Doubtful }
               let bracket = sample.Change.Bracket
               where arrivals.Exists(arrival => arrival.At.Place > bracket.From.Place && arrival.At.Place < bracket.To.Place)
               select sample;
    }

    /// <summary>Each sample that others have told, with the node's own samples around it. Those after its last one are left out.</summary>
    private static IEnumerable<(SignalSample? Previous, SignalSample Sample, SignalSample Next)> Witnessed(IEnumerable<SignalSample> ofNode)
    {
        SignalSample? previous = null;
        List<SignalSample> witnessed = [];
        foreach (var sample in ofNode)
        {
            if (!IsOwn(sample))
            {
                witnessed.Add(sample);
                continue;
            }

            foreach (var one in witnessed)
                yield return (previous, one, sample);
            witnessed.Clear();
            previous = sample;
        }
    }
}
