using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Outages;

/// <summary>A fact that a portal or a node draws from the cluster's status, with its bracket by its own wall clock.</summary>
public sealed record StatusFact(SignalKey Key, SignalValue Former, SignalValue Value, DateTimeOffset? From, DateTimeOffset To)
{
    private const string Code = "code";
    private const string MoveCause = "moveCause";
    private const string OneSided = "oneSided";

    /// <value>Null unless the status shows an outage.</value>
    public OutageCause? Cause { get; init; }

    /// <value>The words for a fault that the status may not show.</value>
    public string? Detail { get; init; }

    /// <value>An observer has seen it of the previous software.</value>
    public bool IsWatched { get; init; }

    /// <value>The node that tells it does not hear the group's owner, so the fault may be its own.</value>
    public bool IsOneSided { get; init; }

    public bool MovesWatchedVip => IsWatched && Key.Signal == Signal.Holds && Former != Value;

    /// <summary>Null unless the fact is an outage in the status.</summary>
    public static OutageCause? CauseOf(Fact fact) => fact.Said(Code) is { } code && fact.Said(FactEvent.Detail) is { } message
        ? new(code, message) { MoveCause = fact.Said(MoveCause) }
        : null;

    public static bool WasOneSided(Fact fact) => fact.Said(OneSided) is not null;

    /// <summary>The data of its event.</summary>
    /// <param name="reading">What the teller's steady clock shows now.</param>
    public Dictionary<string, string> Particulars(ClockReading reading, DateTimeOffset now)
    {
        var fact = new Fact(Key, Former, Value, From is { } from ? At(from) : null, At(To));
        var data = FactEvent.Particulars([fact], reading).ToDictionary(StringComparer.Ordinal);
        if (IsWatched)
            data[FactEvent.Watched] = "true";
        if (IsOneSided)
            data[OneSided] = "true";
        if (Detail is not null)
            data[FactEvent.Detail] = Detail;
        if (Cause is not null)
        {
            data[Code] = Cause.Code;
            data[FactEvent.Detail] = Cause.Message;
        }

        if (Cause?.MoveCause is { } cause)
            data[MoveCause] = cause;
        return data;

        ClockReading At(DateTimeOffset wall) => reading.At(reading.Us + (long)(wall - now).TotalMicroseconds);
    }
}
