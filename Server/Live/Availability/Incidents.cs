using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>Joins gaps into incidents: first those of each group or service, then the incidents that several of them share.</summary>
internal static class Incidents
{
    public static readonly TimeSpan Neighbouring = TimeSpan.FromSeconds(30);

    /// <summary>A move that keeps clients waiting for longer has not gone as planned.</summary>
    private static readonly TimeSpan LongestPlanned = TimeSpan.FromMinutes(1);

    /// <summary>Those of one subject, newest first.</summary>
    /// <param name="spans">See <see cref="CountedSpans"/>.</param>
    /// <param name="until">Downtime counts up to this moment; by default up to now.</param>
    public static List<Incident> Of(
        (SubjectKind Kind, string Name) subject, IEnumerable<AvailabilitySpan> spans, DateTimeOffset now, DateTimeOffset? until = null)
    {
        var gaps = SpanRun.Of(spans.Where(span => span.State == ServedState.NotServed)).ToLookup(IsPlanned);
        List<List<SpanRun>> joined = [];
        foreach (var gap in gaps[false])
        {
            if (joined.Count == 0 || !Continues(gap, joined[^1]))
                joined.Add([]);
            joined[^1].Add(gap);
        }

        return [.. joined.Concat(gaps[true].Select(move => new List<SpanRun> { move }))
            .Select(together => Describe(subject, together, now, until ?? now)).OrderByDescending(incident => incident.StartedAt)];
    }

    /// <summary>Newest first. Overlapping is not enough, or a service that is down for days would hide all else.</summary>
    public static List<Incident> Shared(IEnumerable<Incident> ofSubjects)
    {
        List<List<Incident>> all = [];
        foreach (var alike in ofSubjects.OrderBy(one => one.StartedAt).GroupBy(one => one.Planned))
        {
            var ofFailover = new Dictionary<long, List<Incident>>();
            List<Incident>? last = null;
            foreach (var one in alike)
            {
                var shared = one.FailoverId is { } known ? ofFailover.GetValueOrDefault(known) : null;
                shared ??= last is not null && Joins(one, last) ? last : null;
                if (shared is null)
                    all.Add(last = shared = []);
                shared.Add(one);
                if (one.FailoverId is { } id)
                    ofFailover[id] = shared;
            }
        }

        return [.. all.Select(Merge).OrderByDescending(Place)];
    }

    /// <summary>Its place in the list, for a cursor. Only a planned and an unplanned one can begin at the same time.</summary>
    public static long Place(Incident incident) => (Microseconds.Since1970(incident.StartedAt) * 2) + (incident.Planned ? 1 : 0);

    /// <summary>A failover stands alone. One from before 0.7.0 takes what the status showed right beside it, but no probe's gap.</summary>
    private static bool Continues(SpanRun gap, List<SpanRun> earlier)
    {
        if (gap.Spans.Exists(span => span.Range is not null) && (IsFailover(gap) || earlier.Exists(IsFailover)))
            return false;
        if (earlier.Exists(IsFailover))
            return !IsFailover(gap) && !IsProbed(gap) && gap.From - earlier.Find(IsFailover).To <= CountedSpans.Blur;
        var pause = gap.From - earlier[^1].To;
        if (IsFailover(gap))
            return !IsProbed(earlier[^1]) && pause < CountedSpans.Blur;
        return pause < Neighbouring && !Differs(gap, earlier);
    }

    private static bool IsFailover(SpanRun gap) => gap.Spans.Exists(EndsWithStart);

    private static bool EndsWithStart(AvailabilitySpan span) => IsMove(span) || span.Cause!.Code == EventKind.NetworkPaused;

    private static bool IsMove(AvailabilitySpan span) => span.FailoverId is not null || span.Cause!.Code == OutageCause.Failover;

    private static bool IsProbed(SpanRun gap) => gap.Spans.Exists(span => span.IsMeasured);

    private static bool IsGapBeside(Incident gap, Incident move) =>
        gap is { FailoverId: null, Measured: true, Cause.Code: not EventKind.NetworkPaused } && move.FailoverId is not null;

    /// <summary>The record of the move, if it covers all that the status showed; otherwise all spans.</summary>
    private static List<AvailabilitySpan> Counted(List<AvailabilitySpan> spans)
    {
        if (spans.FindAll(EndsWithStart) is not [{ Length.Ticks: > 0 } move])
            return spans;
        return spans.TrueForAll(span => span.IsFromEvents || (span.From >= move.From && span.To <= move.To)) ? [move] : spans;
    }

    /// <summary>Each service's checks find one fault in their own time, so it is enough to begin together with any of the parts.</summary>
    private static bool Joins(Incident next, List<Incident> parts) =>
        next.StartedAt - parts[0].StartedAt < (next.Planned ? CountedSpans.Blur : Neighbouring)
        && !parts.Exists(part => IsGapBeside(part, next) || IsGapBeside(next, part))
        && parts.Exists(part => BeganTogether(part, next));

    private static bool BeganTogether(Incident first, Incident next)
    {
        var isSameSubject = first.Groups.SequenceEqual(next.Groups, StringComparer.Ordinal)
            && first.Services.SequenceEqual(next.Services, StringComparer.Ordinal);
        if (isSameSubject || next.StartedAt - first.EndedAt > CountedSpans.Blur)
            return false;
        return FaultOf(first) == FaultOf(next) || next.StartedAt - first.StartedAt < CountedSpans.Blur;
    }

    /// <summary>The same dead servers cost one service a few requests, and another all of them.</summary>
    private static string FaultOf(Incident one) => one.Cause.Code == ProblemCode.ServiceDead ? ProblemCode.ServerDown : one.Cause.Code;

    private static Incident Merge(List<Incident> parts)
    {
        var worst = parts.MaxBy(one => (one.DowntimeMs, one.Groups.Count))!;
        var shorter = DowntimeOfEach(parts).Where(one => one.DowntimeMs < worst.DowntimeMs).ToList();
        return worst with
        {
            StartedAt = parts[0].StartedAt,
            EndedAt = parts.Exists(one => one.EndedAt is null) ? null : parts.Max(one => one.EndedAt),
            Groups = [.. parts.SelectMany(one => one.Groups).Distinct(StringComparer.Ordinal)],
            Services = [.. parts.SelectMany(one => one.Services).Distinct(StringComparer.Ordinal)],
            FailoverId = worst.FailoverId ?? parts.Max(one => one.FailoverId),
            Shorter = shorter.Count > 0 ? shorter : null,
        };
    }

    private static IEnumerable<ShorterDowntime> DowntimeOfEach(List<Incident> parts) =>
        from part in parts
        where part.DowntimeMs is not null
        from name in part.Groups.Concat(part.Services)
        group part by (Name: name, IsGroup: part.Groups.Count > 0) into own
        let bound = own.Select(one => one.DowntimeBound).FirstOrDefault(word => word is not null)
        select new ShorterDowntime(own.Key.Name, own.Sum(one => one.DowntimeMs ?? 0), own.All(one => one.Measured), bound)
        {
            DowntimeLowMs = own.All(one => one.DowntimeLowMs is not null) ? own.Sum(one => one.DowntimeLowMs) : null,
        };

    /// <summary>Joined to a service's own gaps, the outage of its group would be listed twice. A pause of a moment ends nothing.</summary>
    private static bool Differs(SpanRun gap, List<SpanRun> earlier) => ProblemOf(gap) != ProblemOf(earlier[^1])
        && gap.From - (ProblemOf(earlier[^1]) is null ? earlier[0].From : earlier[^1].To) >= CountedSpans.Blur;

    /// <summary>Null: only a probe saw it.</summary>
    private static string? ProblemOf(SpanRun gap) =>
        gap.Spans.Where(span => !span.IsFromEvents || span is { Range.IsMeasured: false }).MaxBy(span => span.Length)?.Cause!.Code;

    private static bool IsPlanned(SpanRun gap) => gap.To - gap.From <= LongestPlanned
        && gap.Spans.Exists(span =>
            span.IsFromEvents && MoveCauses.IsPlanned(span.Cause!.MoveCause) && span.Length * 2 >= gap.To - gap.From);

    private static Incident Describe((SubjectKind Kind, string Name) subject, List<SpanRun> gaps, DateTimeOffset now, DateTimeOffset until)
    {
        var (from, to, spans) = (gaps[0].From, gaps[^1].To, gaps.SelectMany(gap => gap.Spans).ToList());
        var counted = Counted(spans);
        var ms = SpanRun.Ms(SpanRun.Of(counted), from, to);
        var measured = SpanRun.Of(counted.Where(span => span.IsMeasured));

        // A problem that lasted for half of a long outage says more than the move that ended it. A probe knows no cause.
        var lead = spans.MaxBy(span => (span.Cause!.Code != OutageCause.Probe,
            span.Length * (span.IsFromEvents || span.Length <= CountedSpans.Blur ? 1 : 2), span.IsFromEvents))!;

        // The lost quorum that the status showed meanwhile was only a symptom.
        lead = spans.Find(span => span.Cause!.Code == EventKind.NetworkPaused && span.Length + CountedSpans.Blur >= lead.Length) ?? lead;
        var move = spans.Where(span => IsMove(span)
            && (span.Length * 2 >= lead.Length || (span.To - lead.To).Duration() <= CountedSpans.Blur)).MaxBy(span => span.Length);
        var incident = new Incident(from, lead.Cause! with { MoveCause = move?.Cause!.MoveCause ?? lead.Cause.MoveCause })
        {
            EndedAt = to < now ? to : null,
            DowntimeMs = ms > 0 || measured.Count > 0 ? SpanRun.Ms(SpanRun.Of(counted), from, until) : null,
            DowntimeBound = counted is [var only] ? only.DowntimeBound : null,
            Measured = measured.Count > 0 && SpanRun.Ms(measured, from, to) == ms,
            Planned = IsPlanned(gaps[0]),
            Gaps = gaps.Count(gap => gap.To > gap.From && gap.From < until),
            Groups = subject.Kind == SubjectKind.Group ? [subject.Name] : [],
            Services = subject.Kind == SubjectKind.Service ? [subject.Name] : [],
            FailoverId = move?.FailoverId,
        };
        return counted.TrueForAll(span => span.Range is not null) ? WithRange(incident, counted) : incident;
    }

    private static Incident WithRange(Incident incident, List<AvailabilitySpan> spans)
    {
        var ms = incident.DowntimeMs ?? 0;
        var lowMs = Math.Max(0, ms - spans.Sum(span => span.UnknownMs ?? 0));
        var range = new DowntimeRange(lowMs, spans.Exists(span => span.Range?.HighMs is null) ? null : ms);
        return incident with
        {
            DowntimeMs = range.Ms,
            DowntimeBound = range.Bound,
            DowntimeLowMs = range.Ms is null ? null : range.LowMs,
            DowntimeHighMs = range.HighMs,
        };
    }
}
