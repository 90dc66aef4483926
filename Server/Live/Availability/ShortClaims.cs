using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>
/// Finds a watched backup that took a VIP and gave it back, while the master kept it too. The backup's announcement has drawn the clients
/// for that time, so the master's service was in doubt, and the VIP has moved twice.
/// </summary>
internal sealed class ShortClaims
{
    /// <summary>A backup that was silent for longer may have been cut off, and then has drawn no client.</summary>
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(15);

    /// <summary>By the backup's signal: the fact of its arrival beside the master, and that master.</summary>
    private readonly Dictionary<SignalKey, (StatusFact Arrival, string Master)> _open = [];

    /// <param name="found">The other facts of this look.</param>
    /// <param name="since">The last moment that the previous look speaks for.</param>
    public List<StatusFact> Look(ClusterView view, ClusterView previous, List<StatusFact> found, DateTimeOffset since, DateTimeOffset now)
    {
        var moves = found.FindAll(fact => fact.MovesWatchedVip);
        List<StatusFact> facts = [.. moves.Select(move => Follow(move, view)).OfType<StatusFact>()];
        foreach (var group in view.Groups.Where(one => !one.Declared.OnEveryMember))
        {
            var subject = Subjects.Group(group.Name);
            if (group.Owners is not [var master] || moves.Exists(move => move.Key.Subject == subject))
                continue;
            if (view.Reports.FirstOrDefault(report => HasClaimedUnseen(group, report, previous, now)) is not { } backup)
                continue;
            var arrival = new StatusFact(new(Signal.Holds, backup.Node, subject), SignalValue.Bad, SignalValue.Good, since, now);
            facts.Add(DoubtOf(master, arrival));
            facts.Add(arrival with { IsWatched = true });
        }

        return facts;
    }

    private static StatusFact DoubtOf(string master, StatusFact arrival) =>
        new(arrival.Key with { Node = master }, SignalValue.Good, SignalValue.Doubtful, arrival.From, arrival.To)
        {
            IsWatched = true,
            Detail = Sentence.Text($"{arrival.Key.Node} took the VIP for a moment, although {master} still had it."),
        };

    /// <summary>The VIP has come and gone between two reports.</summary>
    private static bool HasClaimedUnseen(GroupView group, NodeReport report, ClusterView previous, DateTimeOffset now)
    {
        var node = previous.Status.Nodes.FirstOrDefault(one => one.Name == report.Node);
        if (!HasJustLost(group, report) || node?.Report is not { } earlier || now - node.ReportedAt > LongestSilence)
            return false;
        return !HasJustLost(group, earlier) && !earlier.HeldAddresses().Intersect(group.Addresses, StringComparer.Ordinal).Any();
    }

    private static bool HasJustLost(GroupView group, NodeReport report) => report.CutOver?.Watch is { } watch
        && watch.Changing.Contains(group.Name, StringComparer.Ordinal)
        && watch.FormerAddresses.Intersect(group.Addresses, StringComparer.Ordinal).Any();

    /// <summary>An ordinary failover begins in the same way, so only the backup's departure shows a claim.</summary>
    private StatusFact? Follow(StatusFact move, ClusterView view)
    {
        foreach (var (key, _) in _open.Where(one => one.Key with { Node = one.Value.Master } == move.Key).ToList())
            _open.Remove(key);
        var group = view.Group(Subjects.Parse(move.Key.Subject).Name);
        if (group is null || group.Declared.OnEveryMember)
            return null;
        var others = group.Owners.Where(owner => owner != move.Key.Node).ToList();
        if (_open.Remove(move.Key, out var claim))
            return others.Contains(claim.Master, StringComparer.Ordinal) ? DoubtOf(claim.Master, claim.Arrival) : null;
        if (move is { Former: SignalValue.Bad, Value: SignalValue.Good } && others is [var master])
            _open[move.Key] = (move, master);
        return null;
    }
}
