using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>What the kernel refuses, by service or real server, and when it is asked again: after 3 s, then twice as long each time, at most 5 minutes.</summary>
public sealed class Refusals
{
    private static readonly TimeSpan First = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(5);

    private readonly Dictionary<(IpvsServiceKey Service, IpvsDestinationKey? Server), Entry> _entries = [];

    private sealed record Entry(IpvsOperation Operation, Sentence Reason, TimeSpan Wait, Instant Next);

    /// <summary>Takes the outcome of operations that were tried. Answers those whose refusal is new.</summary>
    public IReadOnlyList<IpvsRefusal> Take(IReadOnlyList<IpvsOperation> tried, IReadOnlyList<IpvsRefusal> refusals, Instant now)
    {
        var refused = refusals.Select(r => Place(r.Operation)).ToHashSet();
        foreach (var operation in tried.Where(o => !refused.Contains(Place(o))))
            _entries.Remove(Place(operation));
        var news = new List<IpvsRefusal>();
        foreach (var refusal in refusals)
        {
            var place = Place(refusal.Operation);
            // A server of a service that could not be added is no news of its own.
            if (place.Server is not null && _entries.ContainsKey((place.Service, null)))
                continue;
            var before = _entries.GetValueOrDefault(place);
            var wait = before is null ? First : TimeSpan.FromTicks(Math.Min(before.Wait.Ticks * 2, Longest.Ticks));
            _entries[place] = new Entry(refusal.Operation, refusal.Reason.Said, wait, now + wait);
            if (!refusal.Reason.Said.Equals(before?.Reason))
                news.Add(refusal);
        }

        return news;
    }

    /// <summary>False while the operation, or its service, was refused and waits.</summary>
    public bool MayTry(IpvsOperation operation, Instant now) =>
        Waits(Place(operation), now) is false && Waits((operation.ServiceKey, null), now) is false;

    /// <summary>It was refused, or stands in a service that was: its absence is no drift.</summary>
    public bool Holds(IpvsOperation operation) => _entries.ContainsKey(Place(operation)) || _entries.ContainsKey((operation.ServiceKey, null));

    /// <summary>Something else is wanted: the old refusal says nothing about it.</summary>
    public void Forget(IpvsOperation operation) => _entries.Remove(Place(operation));

    /// <summary>What is due no more was done by somebody else, or is wanted no more.</summary>
    public void Keep(IReadOnlyList<IpvsOperation> due)
    {
        if (_entries.Count == 0)
            return;
        foreach (var done in _entries.Keys.Except(due.Select(Place)).ToList())
            _entries.Remove(done);
    }

    public IReadOnlyList<Sentence> Of(IpvsServiceKey service) =>
        [.. _entries.Where(e => e.Key.Service == service).Select(e => e.Value.Reason)];

    private bool Waits((IpvsServiceKey, IpvsDestinationKey?) place, Instant now) => _entries.TryGetValue(place, out var entry) && now < entry.Next;

    private static (IpvsServiceKey Service, IpvsDestinationKey? Server) Place(IpvsOperation operation) => (operation.ServiceKey, operation switch
    {
        AddDestination { Destination.Key: var key } => key,
        EditDestination { Destination.Key: var key } => key,
        DeleteDestination { Destination: var key } => key,
        _ => null,
    });
}
