using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>A fact that the portal tells, with its bracket by the portal's wall clock.</summary>
internal sealed record PortalFact(SignalKey Key, SignalValue Former, SignalValue Value, DateTimeOffset? From, DateTimeOffset To)
{
    private const string Code = "code";
    private const string MoveCause = "moveCause";

    /// <value>Null unless the status shows an outage.</value>
    public OutageCause? Cause { get; init; }

    /// <value>The words for a fault that the status may not show.</value>
    public string? Detail { get; init; }

    /// <value>An observer has seen it of the previous software.</value>
    public bool IsWatched { get; init; }

    public bool MovesWatchedVip => IsWatched && Key.Signal == Signal.Holds && Former != Value;

    /// <summary>Null unless the fact is an outage in the status.</summary>
    public static OutageCause? CauseOf(Fact fact) => fact.Said(Code) is { } code && fact.Said(FactEvent.Detail) is { } message
        ? new(code, message) { MoveCause = fact.Said(MoveCause) }
        : null;

    public NodeEvent AsEvent(PortalClock clock, DateTimeOffset now)
    {
        var reading = clock.At(now);
        var fact = new Fact(Key, Former, Value, From is { } from ? At(from) : null, At(To));
        var data = FactEvent.Particulars([fact], reading).ToDictionary(StringComparer.Ordinal);
        if (IsWatched)
            data[FactEvent.Watched] = "true";
        if (Detail is not null)
            data[FactEvent.Detail] = Detail;
        if (Cause is not null)
        {
            data[Code] = Cause.Code;
            data[FactEvent.Detail] = Cause.Message;
        }

        if (Cause?.MoveCause is { } cause)
            data[MoveCause] = cause;
        return new() { Sequence = 0, Order = Microseconds.Since1970(now), At = now, Kind = EventKind.SignalChanged, Data = data };

        ClockReading At(DateTimeOffset wall) => reading.At(reading.Us + (long)(wall - now).TotalMicroseconds);
    }
}
