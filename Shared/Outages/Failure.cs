namespace ClusterPortal.Shared.Outages;

/// <summary>One run of bad values of a test or of the status.</summary>
/// <param name="Beginning">The bracket in which it began.</param>
/// <param name="End">The bracket in which it ended. Its start may lie before the beginning's end, if the run was short.</param>
internal sealed record Failure(Stretch Beginning, Stretch End, IReadOnlyList<Change> Changes)
{
    private static readonly Stretch Lasting = new(Moment.Never, Moment.Never);

    public SignalKey Key => Changes[0].Key;

    public bool HasRecovered => Changes[^1].Fact.Value == SignalValue.Good;

    public Stretch Whole => new(Beginning.From, End.To);

    /// <param name="changes">Oldest first.</param>
    public static List<Failure> Of(IEnumerable<Change> changes, Signal signal) =>
        [.. changes.Where(change => change.Key.Signal == signal).GroupBy(change => change.Key).SelectMany(Runs)];

    public Gap AsGap() => new(Whole, Gap.Union([new(Beginning.To, End.From)]), Changes) { IsBounded = Changes[0].Fact.From is not null };

    private static IEnumerable<Failure> Runs(IEnumerable<Change> ofOneSignal)
    {
        List<Change> run = [];
        foreach (var change in ofOneSignal)
        {
            if (change.Fact.Value == SignalValue.Bad)
            {
                run.Add(change);
            }
            else if (run.Count > 0)
            {
                // Without the last bad sample, the run is only known to have lasted as far as its first.
                var end = change.Fact.From is null ? change.Bracket with { From = run[0].Bracket.To } : change.Bracket;
                yield return new(run[0].Bracket, end, [.. run, change]);
                run = [];
            }
        }

        if (run.Count > 0)
            yield return new(run[0].Bracket, Lasting, run);
    }
}
