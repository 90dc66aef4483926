using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>
/// Waits until what was served before a move has answered an observer from its new owner. What is unverified does not block.
/// </summary>
public sealed class FreshAnswers(ClusterView before)
{
    /// <summary>The former owner needs a round to notice that it can test the VIP.</summary>
    private static readonly TimeSpan FirstRound = TimeSpan.FromSeconds(2.5);

    private readonly HashSet<(string?, string?)> _served =
        [.. before.Served.All.Where(one => one.State == ServedState.Served).Select(one => (one.Address, one.Service))];

    private readonly Dictionary<string, (string Owner, DateTimeOffset At)> _arrivals = new(StringComparer.Ordinal);

    /// <summary>Null: nothing is left to wait for.</summary>
    public Sentence? WaitsFor(ClusterView now, IEnumerable<GroupView> groups)
    {
        ArgumentNullException.ThrowIfNull(now);
        ArgumentNullException.ThrowIfNull(groups);
        var moved = new HashSet<string>(StringComparer.Ordinal);
        foreach (var group in groups)
        {
            if (group.Owners is not [var owner, ..] || owner == before.OwnerOf(group.Name))
                continue;
            moved.Add(group.Name);
            if (_arrivals.GetValueOrDefault(group.Name).Owner != owner)
                _arrivals[group.Name] = (owner, now.Status.At);
        }

        return now.Served.All.Where(one => moved.Contains(one.Group) && _served.Contains((one.Address, one.Service)) && IsOpen(now, one))
            .Select(one => one.State == ServedState.NotServed
                ? (Sentence)$"{one.Service ?? one.Address} is not served. {Sentence.Reported(one.Message)}"
                : $"no observer has had an answer from {one.Service ?? one.Address} on its new node yet")
            .FirstOrDefault();
    }

    private bool IsOpen(ClusterView now, ServedStatus one) => one.State switch
    {
        ServedState.NotServed => true,
        ServedState.Served when one.Evidence == ServedEvidence.Neighbour => false, // its next turn may be minutes away
        ServedState.Served => one.At < _arrivals[one.Group].At,
        _ => now.Status.At - _arrivals[one.Group].At < FirstRound || now.Observers.SelectMany(report => report.Observations ?? [])
            .Any(seen => seen.Group == one.Group && seen.State == ObservationState.Pending),
    };
}
