using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Outages;

/// <summary>
/// Relates the clocks of a cluster's boots and portals by their round trips. Wall clocks may be wrong by hours, so they serve only where
/// no chain of round trips connects two clocks.
/// </summary>
public sealed class Clocks
{
    private const string Wall = "";

    /// <summary>A quartz is off by at most a ten-thousandth.</summary>
    private const long TimePerDrift = 10_000;

    /// <summary>What a wall clock is taken to be off by.</summary>
    private const long WallErrorUs = 1_000_000;

    /// <summary>More than the error of any chain of round trips. A node's wall clock is trusted even less than a portal's.</summary>
    private const long PortalWallCost = 1L << 48;

    private const long NodeWallCost = PortalWallCost * 16;

    /// <summary>So many round trips on each side of a moment are compared.</summary>
    private const int Neighbours = 3;

    /// <summary>By the two clocks, in the order of the first one's readings.</summary>
    private readonly Dictionary<string, Dictionary<string, List<Link>>> _links = new(StringComparer.Ordinal);

    /// <summary>Orders all readings: the clock of the newest portal, or without one that of the newest event.</summary>
    private readonly ClockReading _axis = new(Wall, 0);

    private readonly long _axisToWallUs;

    public Clocks(IEnumerable<ClusterEvent> events)
    {
        var known = new HashSet<(string, RoundTrip)>();
        foreach (var e in events.OrderBy(one => one.Id))
        {
            if (FactEvent.ClockOf(e) is not { } now)
                continue;
            AddWall(now, (e.At - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond);
            _axis = Newer(_axis, now);
            foreach (var trip in RoundTrip.ParseAll(e.Data.GetValueOrDefault(FactEvent.RoundTrips)))
            {
                if (!known.Add((now.Clock, trip)))
                    continue;
                Add(now.Clock, trip);
                _axis = trip.Answer.IsPortals ? trip.Answer : _axis;
            }
        }

        foreach (var links in _links.Values.SelectMany(others => others.Values))
            links.Sort(static (a, b) => a.HereUs.CompareTo(b.HereUs));
        _axisToWallUs = Convert(_axis, Wall).Us - _axis.Us;
    }

    /// <summary>The best guess of its place among the readings of all clocks, in microseconds since 1970.</summary>
    public long Place(ClockReading reading) => Convert(reading, _axis.Clock).Us + _axisToWallUs;

    /// <summary>The shortest and the longest time that can have passed from one reading to the other. It is negative backwards.</summary>
    public (long LeastUs, long MostUs) Between(ClockReading from, ClockReading to)
    {
        var start = Convert(from, to.Clock);
        var elapsed = to.Us - start.Us;
        return (elapsed - start.ErrorUs, elapsed + start.ErrorUs);
    }

    private static ClockReading Newer(ClockReading axis, ClockReading next) => next.IsPortals || !axis.IsPortals ? next : axis;

    private void Add(string clock, RoundTrip trip)
    {
        var errorUs = ((trip.AnsweredUs - trip.AskedUs) / 2) + 1;
        Connect(new(clock, trip.AskedUs + errorUs - 1), trip.Answer, errorUs, cost: 0);
        if (trip.Answer.IsPortals)
            AddWall(trip.Answer, trip.Answer.Us);
    }

    private void AddWall(ClockReading reading, long wallUs)
    {
        if (reading.IsPortals)
            Connect(reading, new(Wall, reading.Us), WallErrorUs, PortalWallCost);
        else
            Connect(reading, new(Wall, wallUs), WallErrorUs, NodeWallCost);
    }

    private void Connect(ClockReading one, ClockReading other, long errorUs, long cost)
    {
        LinksOf(one.Clock, other.Clock).Add(new(one.Us, other.Us, errorUs, cost));
        LinksOf(other.Clock, one.Clock).Add(new(other.Us, one.Us, errorUs, cost));
    }

    private List<Link> LinksOf(string clock, string other)
    {
        if (!_links.TryGetValue(clock, out var others))
            others = _links[clock] = new(StringComparer.Ordinal);
        if (!others.TryGetValue(other, out var links))
            links = others[other] = [];
        return links;
    }

    /// <summary>What another clock showed at that moment, by the chain with the smallest error: Dijkstra's search.</summary>
    private Estimate Convert(ClockReading reading, string clock)
    {
        var start = new Estimate(reading.Clock, reading.Us, ErrorUs: 0, Cost: 0);
        if (reading.Clock == clock)
            return start;
        var settled = new HashSet<string>(StringComparer.Ordinal);
        var reached = new PriorityQueue<Estimate, long>([(start, 0)]);
        while (reached.TryDequeue(out var here, out _))
        {
            if (here.Clock == clock)
                return here;
            if (!settled.Add(here.Clock))
                continue;
            foreach (var (other, links) in _links.GetValueOrDefault(here.Clock) ?? [with(StringComparer.Ordinal)])
            {
                if (settled.Contains(other))
                    continue;
                var next = Near(links, here.Us).Select(link => link.Follow(here, other)).MinBy(estimate => estimate.Cost);
                reached.Enqueue(next, next.Cost);
            }
        }

        return start; // every clock of an event leads to the wall clock, so this is one that no event has named
    }

    private static IEnumerable<Link> Near(List<Link> links, long us)
    {
        var found = links.BinarySearch(new(us, 0, 0, 0), Comparer<Link>.Create(static (a, b) => a.HereUs.CompareTo(b.HereUs)));
        var position = found >= 0 ? found : ~found;
        return links.Take(Math.Max(0, position - Neighbours)..(position + Neighbours));
    }

    private readonly record struct Estimate(string Clock, long Us, long ErrorUs, long Cost);

    /// <summary>Two clocks showed these readings at one moment.</summary>
    private readonly record struct Link(long HereUs, long ThereUs, long ErrorUs, long Cost)
    {
        public Estimate Follow(Estimate here, string there)
        {
            var sinceUs = here.Us - HereUs;
            var errorUs = ErrorUs + (Math.Abs(sinceUs) / TimePerDrift);
            return new(there, ThereUs + sinceUs, here.ErrorUs + errorUs, here.Cost + errorUs + Cost);
        }
    }
}
