namespace ClusterPortal.Shared.Outages;

/// <summary>A clock's reading with its place among those of other clocks. Places only order: a duration comes from the readings.</summary>
/// <param name="Place">See <see cref="Clocks.Place"/>.</param>
public readonly record struct Moment(ClockReading Reading, long Place)
{
    /// <summary>The end of what still lasts.</summary>
    public static readonly Moment Never = new(new("", 0), long.MaxValue);

    public static Moment Earlier(Moment one, Moment other) => other.Place < one.Place ? other : one;

    public static Moment Later(Moment one, Moment other) => other.Place > one.Place ? other : one;
}

/// <summary>The time between two moments.</summary>
public readonly record struct Stretch(Moment From, Moment To)
{
    public bool IsEmpty => To.Place < From.Place;

    public bool Overlaps(Stretch other) => From.Place <= other.To.Place && other.From.Place <= To.Place;

    public Stretch Within(Stretch other) => new(Moment.Later(From, other.From), Moment.Earlier(To, other.To));

    public Stretch With(Stretch other) => new(Moment.Earlier(From, other.From), Moment.Later(To, other.To));
}
