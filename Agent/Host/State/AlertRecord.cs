using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.State;

/// <summary>What the agents have told, and have yet to. Every member keeps it, so that another can go on after a failure.</summary>
/// <param name="Sequence">Counts the messages that have arrived.</param>
/// <param name="Problems">The keys of the open alerts. The record of 0.7.0 has nothing else.</param>
internal sealed record AlertRecord(long Sequence, IReadOnlyList<string> Problems)
{
    public static AlertRecord None { get; } = new(0, []);

    /// <value>Counts its changes. 0: it is empty, or an agent of 0.7.0 has written it.</value>
    public long Edition { get; init; }

    /// <value>Differs between any two records, so that a member sends its own only if the other lacks it.</value>
    public Guid Stamp { get; init; }

    /// <value>How many of the messages each node has sent.</value>
    public IReadOnlyDictionary<string, long> Senders { get; set; } = new Dictionary<string, long>(StringComparer.Ordinal);

    public IReadOnlyList<ClusterAlert> Open { get; set; } = [];

    /// <value>For each node, the sequence number of the last of its events that has been searched for moves.</value>
    public IReadOnlyDictionary<string, long> ToldMoves { get; set; } = new Dictionary<string, long>(StringComparer.Ordinal);

    /// <value>Those that wait and the latest others, oldest first.</value>
    public IReadOnlyList<QueuedAlert> Messages { get; set; } = [];

    public AlertRecord WithOpen(IReadOnlyList<ClusterAlert> alerts) =>
        this with { Open = alerts, Problems = [.. alerts.Where(alert => !alert.Silenced).Select(alert => alert.Key)] };

    public AlertRecord AsNextEdition() => this with { Edition = Edition + 1, Stamp = Guid.NewGuid() };

    /// <summary>
    /// The record whose messages have arrived stands, because a node that was cut off has only queued its view of the others. If both
    /// halves of a split have told of it, the alerts of both stay open, so that each gets its end.
    /// </summary>
    public AlertRecord MergedWith(AlertRecord? other)
    {
        if (other is not { Problems: not null })
            return this;
        var isOtherNewer = (other.Sequence, other.Edition).CompareTo((Sequence, Edition)) > 0;
        if (isOtherNewer && other.Edition == 0)
            return this with { Sequence = other.Sequence, Problems = other.Problems, Open = [] };
        var (newer, older) = isOtherNewer ? (other, this) : (this, other);
        if (older.Senders.All(sender => sender.Value <= newer.Senders.GetValueOrDefault(sender.Key)))
            return newer;
        var waiting = older.Messages.Where(one => one.State == AlertDelivery.Pending)
            .ExceptBy(newer.Messages.Select(one => (one.RecipientKey, one.At)), one => (one.RecipientKey, one.At));
        var lastId = newer.Messages.Select(one => one.Id).DefaultIfEmpty().Max();
        var both = newer.WithOpen([.. newer.Open.UnionBy(older.Open, AlertTimers.Key)]) with
        {
            Senders = Highest(newer.Senders, older.Senders),
            ToldMoves = Highest(newer.ToldMoves, older.ToldMoves),
            Messages = [.. newer.Messages, .. waiting.Select((one, i) => one with { Id = lastId + 1 + i })],
            Edition = Math.Max(Edition, other.Edition),
        };
        return both.AsNextEdition();
    }

    private static Dictionary<string, long> Highest(IReadOnlyDictionary<string, long> some, IReadOnlyDictionary<string, long> others) =>
        some.Concat(others).GroupBy(one => one.Key, one => one.Value, StringComparer.Ordinal)
            .ToDictionary(ofNode => ofNode.Key, ofNode => ofNode.Max(), StringComparer.Ordinal);
}
