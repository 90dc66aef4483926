namespace ClusterPortal.Shared.Outages;

/// <summary>A time in which a subject is not known to have been served.</summary>
/// <param name="Whole">From the last moment at which it was, to the next.</param>
/// <param name="Down">The parts in which it certainly was not, in order.</param>
/// <param name="Changes">What happened in it. The first is what began it.</param>
internal sealed record Gap(Stretch Whole, IReadOnlyList<Stretch> Down, IReadOnlyList<Change> Changes)
{
    /// <value>False: only a doubt, unless another gap that overlaps it says more.</value>
    public bool IsOutage { get; init; } = true;

    /// <value>False: it may have begun earlier or ended later than <see cref="Whole"/> says.</value>
    public bool IsBounded { get; init; } = true;

    /// <value>The node that served before it; null if that is not known.</value>
    public string? FormerHolder { get; init; }

    /// <value>The bracket in which the loss began.</value>
    public Stretch Beginning => new(Whole.From, Down.Count > 0 ? Down[0].From : Whole.To);

    /// <value>The bracket in which it ended.</value>
    public Stretch End => new(Down.Count > 0 ? Down[^1].To : Whole.From, Whole.To);

    /// <summary>Joins those that overlap. Oldest first.</summary>
    public static List<Gap> Joined(IEnumerable<Gap> gaps)
    {
        List<Gap> joined = [];
        foreach (var gap in gaps.OrderBy(one => one.Whole.From.Place))
        {
            if (joined is [.., var last] && gap.Whole.From.Place < last.Whole.To.Place)
                joined[^1] = last.With(gap);
            else
                joined.Add(gap);
        }

        return joined;
    }

    /// <summary>Oldest first, without overlaps.</summary>
    public static List<Stretch> Union(IEnumerable<Stretch> stretches)
    {
        List<Stretch> union = [];
        foreach (var stretch in stretches.Where(one => !one.IsEmpty).OrderBy(one => one.From.Place))
        {
            if (union is [.., var last] && last.Overlaps(stretch))
                union[^1] = last.With(stretch);
            else
                union.Add(stretch);
        }

        return union;
    }

    private Gap With(Gap later) => new(Whole.With(later.Whole), Union([.. Down, .. later.Down]), [.. Changes, .. later.Changes])
    {
        IsOutage = IsOutage || later.IsOutage,
        IsBounded = IsBounded && (later.IsBounded || later.Whole.To.Place <= Whole.To.Place),
        FormerHolder = FormerHolder ?? later.FormerHolder,
    };
}
