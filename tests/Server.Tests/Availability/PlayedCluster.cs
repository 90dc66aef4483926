using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Live.Availability;
using ClusterPortal.Server.Tests.Failovers;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Availability;

/// <summary>A portal's recorder in played time: it is shown statuses, facts and events, and stores its spans in memory.</summary>
internal sealed class PlayedCluster
{
    public static readonly ClusterStatus Served = Seen(Samples.Topology("web"), ObservationState.Answered);

    private readonly Dictionary<(string, long), AvailabilitySpan> _stored = [];
    private readonly UnsavedSpans _unsaved = new();
    private ClusterRecorder _recorder;
    private OutageChanges _outages;
    private FirstStarts _starts = new([], IsLoaded: true);
    private ClusterStatus _last = Served;
    private long _events;

    public PlayedCluster()
    {
        _recorder = new(Guid.Empty, _unsaved);
        _outages = new(_unsaved);
    }

    public DateTimeOffset Now { get; set; } = Pictures.Now;

    public ClusterHistory History { get; private set; } = ClusterHistory.Empty(Served.Topology);

    public int HeldEvents { get; init; } = ClusterPicture.HeldEvents;

    public int Writes { get; set; }

    public int Rows => _stored.Count;

    private TimeRange Month => new(Now.AddDays(-30), Now);

    public static ClusterStatus Seen(ClusterTopology topology, ObservationState state, DateTimeOffset? since = null)
    {
        var echo = new VipObservation("vip", ClientTest.Echo, state) { Addresses = ["192.0.2.100"], Worked = true, Since = since };
        return Pictures.Healthy(topology, "lb1").With("lb1", r => r.Serving()).With("lb2", r => r with { Observations = [echo] });
    }

    public void Play(ClusterStatus status, int looks)
    {
        History = ReferenceEquals(status.Topology, History.Record.Topology) ? History : History.With(status.Topology);
        for (var end = Now.AddSeconds(looks); Now < end; Now = Now.AddSeconds(1))
        {
            var nodes = status.Nodes.Select(n => n with { ReportedAt = Now, Report = n.Report! with { At = Now } });
            _last = ClusterView.Judged(status with { At = Now, Nodes = [.. nodes] }, _last.Problems);
            _starts = _starts.With(ClusterView.Of(_last));
            _outages.Look(History, () => _last, Now);
            foreach (var fact in _recorder.Look(ClusterView.Of(_last), History, _starts, Now, Now))
                Happen(0, "portal", EventKind.SignalChanged, [.. Particulars(fact)]);
            Store();
        }
    }

    /// <summary>The next portal reads the events again, and knows nothing else.</summary>
    public void Restart()
    {
        _recorder.Pause();
        Store();
        _recorder = new(Guid.Empty, _unsaved);
        _outages = new(_unsaved);
    }

    /// <param name="ms">From now.</param>
    public void Happen(int ms, string node, string kind, params (string, string)[] data)
    {
        var at = Now.AddMilliseconds(ms);
        var e = new ClusterEvent(++_events, "web", node, Microseconds.Since1970(at), at, kind, default, data.ToDictionary());
        History = History.With([e], HeldEvents);
    }

    public void Tell(SignalKey key, SignalValue value, int fromMs, int toMs, params (string, string)[] more) =>
        Happen(toMs, key.Node, EventKind.SignalChanged, [.. PlayedFacts.Of(key, value, Us(fromMs), Us(toMs)), .. more]);

    public void Start(string node, int ms)
    {
        Happen(ms, node, EventKind.GroupStarted, ("group", "vip"));
        Tell(new(Signal.Holds, node, "group:vip"), SignalValue.Good, ms, ms);
    }

    public void Leave(string node, int fromMs, int toMs) => Tell(new(Signal.Holds, node, "group:vip"), SignalValue.Bad, fromMs, toMs);

    /// <summary>A peer tells when the holder has ceased to serve.</summary>
    public void Lose(string peer, string holder, int fromMs, int toMs) =>
        Happen(toMs, peer, EventKind.SignalChanged, PlayedFacts.Holds(holder, "vip", holds: false, Us(fromMs), Us(toMs)));

    public void Gap(int endMs, string gapMs) => Happen(
        endMs, "client", EventKind.ClientGapEnded, ("target", "http://192.0.2.100/"), ("gapMs", gapMs), PlayedFacts.Stamp(Us(endMs)));

    public List<Incident> Incidents() => Live.Availability.Incidents.Shared(Spans().GroupBy(span => span.KindAndName)
        .SelectMany(own => Live.Availability.Incidents.Of(own.Key, CountedSpans.Of([.. own], Month, isDown: false), Now)));

    public ServiceAvailability Sum((SubjectKind, string) subject)
    {
        _recorder.Pause();
        Store();
        return AvailabilitySum.Of(subject, [.. Spans().Where(span => span.KindAndName == subject)], Month, isDown: false);
    }

    private long Us(int ms) => Microseconds.Since1970(Now.AddMilliseconds(ms));

    private IReadOnlyList<AvailabilitySpan> Spans() => OutageSpans.WithNewest([.. _stored.Values], History, _last with { At = Now });

    /// <summary>By the clock that the played agents share.</summary>
    private IEnumerable<(string, string)> Particulars(StatusFact fact)
    {
        var clock = new PortalClock(new Microsoft.Extensions.Time.Testing.FakeTimeProvider(Now));
        var data = fact.Particulars(clock.At(Now), Now).Where(one => one.Key != FactEvent.Clock);
        return data.Select(one => (one.Key, one.Value)).Append(PlayedFacts.Stamp(Us(0)));
    }

    private void Store()
    {
        foreach (var span in _unsaved.Deleted)
            _stored.Remove((span.Subject, span.Id));
        var completing = _unsaved.Completed.Where(span => _stored.GetValueOrDefault((span.Subject, span.Id))?.IsOpen != false).ToList();
        foreach (var span in completing.Concat(_unsaved.Saved))
        {
            _stored[(span.Subject, span.Id)] = span;
            Writes++;
        }

        _unsaved.Clear();
    }
}
