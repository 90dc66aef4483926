namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>What came of one draw. Times are seconds.</summary>
internal sealed record TruthScore(TruthSite Site, TruthDraw Draw)
{
    public int FailedRequests { get; init; }

    /// <value>From the first failed request; null if no problem appeared while the fault lasted.</value>
    public double? TimeToProblem { get; init; }

    public bool EndedByMove { get; init; }

    /// <value>The status said that clients are served, later than it may.</value>
    public bool Overclaimed { get; init; }

    /// <value>Each broken rule, with the status that broke it.</value>
    public List<(string Rule, string Status)> Failures { get; init; } = [];

    public bool IsOutage => Draw.SeenBy is not null && FailedRequests > 0;

    public static string Table(int seed, IEnumerable<TruthScore> scores) => Figures.Table("truth",
        $"seed {seed} | faults | outages | with no problem | median time to a problem | worst | ended by a move "
            + "| read as served beyond 10 s | harmless changes | failed draws",
        scores.OrderBy(one => one.Draw.SeenBy == Sight.Nothing)
            .GroupBy(one => one.Draw.SeenBy == Sight.Nothing ? "what no node can see" : one.Site.Name, StringComparer.Ordinal)
            .Select(Row));

    public override string ToString() => $"{(Failures is [] ? "ok" : "FAILED")} {Site.Name}: {Draw.Name}: {FailedRequests} failed requests"
        + (TimeToProblem is { } time ? $", a problem after {time:0.0} s" : "") + (EndedByMove ? ", ended by a move" : "")
        + string.Concat(Failures.Select(one => $"; {one.Rule}"));

    private static string Row(IGrouping<string, TruthScore> scores)
    {
        var outages = scores.Where(one => one.IsOutage).ToList();
        var times = outages.Select(one => one.TimeToProblem).OfType<double>().Order().ToList();
        return string.Join(" | ", scores.Key, scores.Count(one => one.Draw.SeenBy is not null), outages.Count, outages.Count - times.Count,
            times is [] ? "- | -" : $"{times[times.Count / 2]:0.0} s | {times[^1]:0.0} s", outages.Count(one => one.EndedByMove),
            outages.Count(one => one.Overclaimed), scores.Count(one => one.Draw.SeenBy is null),
            scores.Count(one => one.Failures.Count > 0));
    }
}
