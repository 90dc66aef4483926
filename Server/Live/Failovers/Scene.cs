using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>One move with the part of the history it happened in.</summary>
/// <param name="End">Where the next move of the group begins.</param>
internal sealed record Scene(Group Group, Move Move, Trouble Trouble, IReadOnlyList<ClusterEvent> History, int End, ClusterTopology Topology)
{
    /// <summary>A gap that began this long before the first sign belongs to it: clients ask more often than nodes speak.</summary>
    private const double EarlierMs = 5_000;

    /// <summary>A probe notices a loss only after its timeout, and its clock is not a node's.</summary>
    private const double LaterMs = 2_000;

    public ClusterEvent First => Trouble.First;

    /// <value>The index of <see cref="First"/>.</value>
    public int FirstAt { get; } = Move.Floor + History.Skip(Move.Floor).TakeWhile(e => e.Id != Trouble.First.Id).Count();

    public required Departure Departure { get; init; }

    public ClusterEvent? Started => Move.Started is { } at ? History[at] : null;

    /// <value>Its owner has only set its VIPs again: no service has stopped.</value>
    public bool IsResumed => Move.To == Move.From
        && (Departure.IsHeld || Group.Resources.All(resource => resource.Has(ResourceTraits.NetworkOnly)));

    public required Presence Presence { get; init; }

    public required Reboots Reboots { get; init; }

    public IReadOnlyList<string> Addresses { get; } = AddressesThen(Group, Move, History, End);

    /// <summary>From the first sign on.</summary>
    public IEnumerable<ClusterEvent> Since => Slice(FirstAt, End);

    /// <summary>From the first sign until the group has started. Later signs of a lost node belong to the next move.</summary>
    public IEnumerable<ClusterEvent> UntilStarted => Since.TakeWhile(e => Started is not { } started || Ms(e) < Ms(started) + LaterMs);

    /// <summary>From the previous move to the starting.</summary>
    public IEnumerable<ClusterEvent> BeforeBegin => Slice(Move.Floor, Move.Begin);

    /// <summary>From the starting on.</summary>
    public IEnumerable<ClusterEvent> SinceBegin => Slice(Move.Begin, End);

    /// <value>The target of the start order that is in force; null: there is none, or it can no longer be obeyed.</value>
    public string? OrderedTo
    {
        get
        {
            var order = Since.LastOrDefault(e => e.Is(EventKind.OrderGiven, "group", Group.Name) && e.Said("reason") is "start" or "stop");
            if (order?.Said("reason") != "start")
                return null;
            var target = order.Said("target");
            var later = Since.SkipWhile(e => e.Id != order.Id);
            var hasLostQuorum = later.Any(e => e.Kind == EventKind.QuorumLost && (e.Node == order.Node || e.Node == target));
            return hasLostQuorum ? null : target;
        }
    }

    /// <value>The first gap of a client that ended after the starting, and began before the group had started.</value>
    public ClusterEvent? GapEnded => SinceBegin.FirstOrDefault(e => e.Kind == EventKind.ClientGapEnded
        && IsOwnGap(e, Ms(e) - (e.Number("gapMs") ?? 0)));

    public ClusterEvent? GapStarted =>
        Slice(Move.Floor, End).LastOrDefault(e => e.Kind == EventKind.ClientGapStarted && IsOwnGap(e, Ms(e)));

    /// <summary>A silence began when the node was last heard, which the first sign of it tells; anything else with its sign.</summary>
    public double SilentBeforeMs { get; } = Trouble.First.Number("sinceMs") ?? 0;

    /// <summary>The moves of a group, oldest first. A move exists once there is an order, a stop, a lost lease or a start.</summary>
    public static IEnumerable<Scene> Of(Group group, IReadOnlyList<ClusterEvent> history, Presence presence, ClusterTopology topology)
    {
        var reboots = new Reboots(history);
        var moves = Move.Of(group, history, reboots);
        foreach (var (i, move) in moves.Index())
        {
            var departure = new Departure(group, move, history, reboots, topology);
            var left = departure.Proof ?? history.ElementAtOrDefault(move.Begin);
            if (left is null || new Causes(group, move, departure, left, reboots, topology).Find() is not { } trouble)
                continue;
            if (MoveView.IsFault(trouble.Cause) && !departure.HasBegun)
                continue;
            var end = i + 1 < moves.Count ? moves[i + 1].Begin : history.Count;
            yield return new(group, move, trouble, history, end, topology)
            {
                Presence = presence,
                Departure = departure,
                Reboots = reboots,
            };
        }
    }

    /// <summary>Milliseconds after the beginning, by the clock that orders the events of all nodes.</summary>
    public double Ms(ClusterEvent e) => Ms(e.Order);

    public double Ms(long order) => ((order - First.Order) / 1000.0) + SilentBeforeMs;

    /// <summary>
    /// The events of this kind about these addresses. An agent reports a large batch as one event that names only its first address, so
    /// where none names them, the first batch stands for them.
    /// </summary>
    public static IEnumerable<ClusterEvent> About(IEnumerable<ClusterEvent> events, string kind, IReadOnlyList<string> addresses)
    {
        var ofKind = events.Where(e => e.Kind == kind).ToList();
        var named = ofKind.FindAll(e => e.Said("address") is { } said && addresses.Contains(BareAddress.Of(said), StringComparer.Ordinal));
        return named.Count > 0 || addresses.Count == 0 ? named : ofKind.Where(e => e.Said("more") is not null).Take(1);
    }

    /// <summary>The topology is today's, so it may have addresses that the group got only after this start.</summary>
    private static List<string> AddressesThen(Group group, Move move, IReadOnlyList<ClusterEvent> history, int end)
    {
        List<string> declared = [.. group.Resources.OfType<IpResource>().Select(r => BareAddress.Of(r.Address))];
        if (move.Started is not { } started)
            return declared;
        var (then, later) = (Added(move.Begin..started), Added(started..end));
        if (then.Count > 0 && then.TrueForAll(e => e.Said("more") is null))
            return declared.FindAll(address => Names(then, address));
        return declared.FindAll(address => !Names(later, address) || Names(then, address));

        List<ClusterEvent> Added(Range range) => [.. history.Take(range)
            .Where(e => e.Kind == EventKind.AddressAdded && e.Node == move.To)];

        static bool Names(List<ClusterEvent> events, string address) =>
            events.Exists(e => BareAddress.Of(e.Said("address") ?? "") == address);
    }

    /// <summary>
    /// Nothing was served before a first start. A probe that started meanwhile has missed the beginning, and one of another group's VIP
    /// says nothing about this one.
    /// </summary>
    private bool IsOwnGap(ClusterEvent gap, double beganMs) => Trouble.Cause != OrderCause.FirstStart
        && beganMs > -EarlierMs && !(Move.Started is { } started && beganMs > Ms(History[started]) + LaterMs)
        && !Since.Any(e => e.Kind == EventKind.AgentStarted && e.Node == gap.Node && e.Order < gap.Order)
        && !(Uri.TryCreate(gap.Said("target"), UriKind.Absolute, out var target) && Topology.Groups.Any(other => other.Name != Group.Name
            && other.Resources.OfType<IpResource>().Any(vip => BareAddress.Of(vip.Address) == target.IdnHost)));

    private IEnumerable<ClusterEvent> Slice(int from, int to)
    {
        for (var i = from; i < to; i++)
            yield return History[i];
    }
}
