using System.Globalization;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Conditions;

/// <summary>
/// Tells <see cref="FlapWatch"/> of the pauses of the network. A node cannot tell a pause from the loss of its own link, and only one
/// node reports it. So a node that has had failures meanwhile reads the others' events, on a thread of its own.
/// </summary>
internal sealed class PauseWatch : IDisposable
{
    /// <summary>The first node by priority that is back reports the pause, so a large cluster need not ask all.</summary>
    private const int MostAsked = 3;

    private const int MostOwnEvents = 100;

    /// <summary>A pause is reported 5 s after its end. The rest is for a busy node.</summary>
    private static readonly TimeSpan ReportedWithin = TimeSpan.FromSeconds(8);

    private readonly StatePart _state;
    private readonly RelayClient _relay;
    private readonly ErrorGuard _guard;
    private readonly Worker _worker = new("pauses");
    private int _returns;

    /// <param name="relay">Its own, because a client takes one caller at a time.</param>
    public PauseWatch(StatePart state, RelayClient relay)
    {
        _state = state;
        _relay = relay;
        _guard = new("ask the other nodes about pauses of the network", state.Log<PauseWatch>());
        state.Events.Flaps.PeerReturned = InquireLater;
    }

    /// <summary>The reported pauses, each from its start to its report, as readings of the <see cref="HybridClock"/>.</summary>
    /// <param name="isPair">A pair reports the loss of one node's link as a pause too, so its peer must have failed as well.</param>
    public static List<(long From, long To)> Pauses(IEnumerable<NodeEvent> own, IReadOnlyList<NodeEvent> others, bool isPair)
    {
        var pauses = own.Concat(others).Where(one => one.Kind == EventKind.NetworkPaused).Select(SpanOf).ToList();
        if (!isPair)
            return pauses;
        var failures = others.Where(one => one.Kind is EventKind.ConditionFailed or EventKind.GroupFailed);
        return pauses.FindAll(pause => failures.Any(failure => failure.Order >= pause.From && failure.Order <= pause.To));
    }

    public void Dispose() => _worker.Dispose();

    private static (long From, long To) SpanOf(NodeEvent report)
    {
        var ms = double.TryParse(report.Data.GetValueOrDefault("durationMs"), CultureInfo.InvariantCulture, out var said) ? said : 0;
        var length = TimeSpan.FromMilliseconds(ms) + ReportedWithin;
        return (report.Order - (long)length.TotalMicroseconds, report.Order);
    }

    /// <summary>The peers return one after the other, and one inquiry after the last is enough.</summary>
    private void InquireLater()
    {
        var thisReturn = Interlocked.Increment(ref _returns);
        _worker.PostAt(LeaseClock.Now + ReportedWithin, () =>
        {
            if (thisReturn == Volatile.Read(ref _returns))
                Inquire();
        });
    }

    private void Inquire()
    {
        var flaps = _state.Events.Flaps;
        if (!flaps.HasFailures || _state.Topology() is not { } topology)
            return;
        foreach (var (from, to) in _guard.Run(() => ReadPauses(topology), failed: _ => []))
            flaps.Excuse(Age(from), Age(to));
    }

    private List<(long From, long To)> ReadPauses(ClusterTopology topology)
    {
        var up = (_state.Board.Latest?.Peers ?? []).Where(peer => peer.Up).Select(peer => peer.Node);
        var ranked = topology.Nodes.OrderByDescending(node => node.Priority).ThenBy(node => node.Name, StringComparer.Ordinal);
        var asked = ranked.Select(node => node.Name).Intersect(up, StringComparer.Ordinal).Take(MostAsked);
        var answers = _relay.Ask(asked, new(Guid.Empty, Members.EventsVerb));
        var others = answers.Values.SelectMany(answer => answer.Events ?? []).ToList();
        var own = EventSpool.Latest(_state.Host.State.EventsFolder).Take(MostOwnEvents);
        return Pauses(own, others, isPair: topology.Nodes.Count == 2);
    }

    private TimeSpan Age(long order) => TimeSpan.FromMicroseconds(_state.Events.Clock.Current - order);
}
