using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <param name="IsLost">False: the answer may still come.</param>
public sealed record MissingAnswer(bool IsLost, Sentence Text)
{
    /// <value>The VIP or virtual service whose answer is awaited.</value>
    internal string Subject { get; init; } = "";
}

/// <summary>Sees that what passed a test before a change passes one as strong after it. It has no clock and no I/O.</summary>
/// <param name="isAffected">The change may have altered the clients' way to it, so an earlier answer does not count.</param>
public sealed class AnswerWatch(IReadOnlyList<ExpectedAnswer> expected, Func<ExpectedAnswer, bool> isAffected)
{
    /// <summary>An observer may have had the revision before the owner. It repeats a failed test within this time.</summary>
    public static readonly TimeSpan LongestRetry = TimeSpan.FromSeconds(12);

    /// <summary>A former owner needs a round to notice that it can test the VIP.</summary>
    private static readonly TimeSpan FirstRound = TimeSpan.FromSeconds(2.5);

    /// <summary>A check with a long interval, or a VIP among hundreds, is not waited for.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(45);

    private Dictionary<(string Group, string Owner), TimeSpan> _runsSince = [];

    /// <value>The new checks that failed at the last look. They have never passed, so they show no harm.</value>
    internal List<Sentence> Unproven { get; } = [];

    /// <summary>For views in which all nodes have the revision. Null: nothing is missing in the groups that run.</summary>
    /// <param name="at">The time of the view, by any steady clock.</param>
    public MissingAnswer? Look(ClusterView view, TimeSpan at) => Look(view, at, isFollowed: _ => true);

    internal MissingAnswer? Look(ClusterView view, TimeSpan at, Func<string, bool> isFollowed)
    {
        Unproven.Clear();
        _runsSince = view.Groups.SelectMany(group => group.Reports).Where(on => on.Report.State == GroupState.Started)
            .Select(on => (on.Report.Group, on.Node)).Distinct().ToDictionary(key => key, key => _runsSince.GetValueOrDefault(key, at));
        var served = view.Served.All.ToLookup(one => (one.Address, one.Service));
        var tests = view.Observers.SelectMany(report => report.Observations ?? [], (report, result) => new Sighting(report, result))
            .SelectMany(seen => seen.Result.Addresses, (seen, address) => (seen, address))
            .ToLookup(one => (one.address, one.seen.Result.Service), one => one.seen);
        return (from one in expected
                let place = (one.Group, view.OwnerOf(one.Group) ?? "")
                where isFollowed(one.Group) && _runsSince.ContainsKey(place)
                from now in served[(one.Address, one.Service)]
                let runsFor = at - _runsSince[place]
                select Judge(view, one, now, [.. tests[(one.Address, one.Service)]], runsFor)
                    ?? JudgeByArp(one, tests[(one.Address, null)], runsFor))
            .OfType<MissingAnswer>().MaxBy(missing => missing.IsLost);
    }

    /// <summary>Lost ping alone is no harm, unless the change has altered that very VIP.</summary>
    private static bool Counts(ExpectedAnswer one, ClientTest test) => one.HasNewCheck || one.Evidence > ServedEvidence.Ping
        ? test == ClientTest.Check
        : test == ClientTest.Echo && one.IsAltered;

    private static MissingAnswer Awaited(string what) => new(IsLost: false, $"{what} has not answered since the change") { Subject = what };

    private static MissingAnswer Failing(string what, Sighting failed, TimeSpan runsFor) => new(runsFor >= LongestRetry,
        $"{what} was served before the change, and now fails its test on {failed.Node}: {Sentence.Reported(failed.Result.Detail)}");

    /// <summary>The other tests can pass over a cached ARP entry, while no new client finds the altered VIP.</summary>
    private static MissingAnswer? JudgeByArp(ExpectedAnswer one, IEnumerable<Sighting> tests, TimeSpan runsFor)
    {
        if (one is not { IsAltered: true, Evidence: > ServedEvidence.Neighbour })
            return null;
        var arp = tests.Where(seen => seen.Result is { Test: ClientTest.Neighbour, Worked: true }).ToLookup(seen => seen.Result.State);
        if (arp.Contains(ObservationState.Answered))
        {
            var isStale = arp[ObservationState.Answered].All(seen => seen.Report.At - seen.Result.AnsweredAt > runsFor);
            return isStale && runsFor < LongestRetry ? Awaited(one.Address) : null;
        }

        if (arp[ObservationState.Failed].FirstOrDefault() is { } failed)
            return Failing(one.Address, failed, runsFor);
        return arp.Contains(ObservationState.Pending) && runsFor < LongestWait ? Awaited(one.Address) : null;
    }

    private MissingAnswer? JudgeByPing(ClusterView view, ExpectedAnswer one, ServedStatus now, List<Sighting> tests, TimeSpan runsFor)
    {
        var earlier = tests.FindAll(seen => seen.Result.Test != ClientTest.Check);
        return one.Evidence == ServedEvidence.Ping ? Judge(view, one with { HasNewCheck = false }, now, earlier, runsFor) : null;
    }

    private MissingAnswer? AwaitFirstResult(ClusterView view, ServedStatus now, List<Sighting> tests, TimeSpan runsFor)
    {
        var what = now.Service ?? now.Address!;
        var checks = tests.FindAll(seen => seen.Result is { Test: ClientTest.Check, State: not ObservationState.Unable });
        var hasPassed = now.Evidence is ServedEvidence.Port or ServedEvidence.Check && view.Status.At - now.At <= runsFor;
        if (hasPassed || (checks.Count == 0 && runsFor >= FirstRound))
            return null;
        var failed = checks.Find(seen => seen.Result.State == ObservationState.Failed);
        var mayBeOfOldCheck = runsFor < LongestRetry && failed?.Report.At - failed?.Result.Since > runsFor;
        if (failed is not null && !mayBeOfOldCheck)
            Unproven.Add($"the new check of {what} does not pass yet on {failed.Node}: {Sentence.Reported(failed.Result.Detail)}");
        else if (runsFor < LongestRetry)
            return Awaited(what);
        else if (checks.Exists(seen => seen.Result.State == ObservationState.Pending))
            Unproven.Add($"the new check of {what} does not pass yet");
        return null;
    }

    private MissingAnswer? Judge(ClusterView view, ExpectedAnswer one, ServedStatus now, List<Sighting> tests, TimeSpan runsFor)
    {
        var what = one.Service ?? one.Address;
        var isTouched = one.IsAltered || view.OwnerOf(one.Group) != one.Owner || isAffected(one);
        // A new check must pass only where it replaces the one that would have judged this change.
        var replacesJudge = isTouched && one.Evidence > ServedEvidence.Ping;
        if (one.HasNewCheck && !replacesJudge)
            return JudgeByPing(view, one, now, tests, runsFor) ?? AwaitFirstResult(view, now, tests, runsFor);
        var awaited = runsFor < LongestWait ? Awaited(what) : null;
        if (now.Evidence == ServedEvidence.Traffic && one.IsAltered && runsFor < LongestRetry)
            return awaited; // those connections may be older than the change
        if (one.HasNewCheck ? now.Evidence is ServedEvidence.Port or ServedEvidence.Check : now.Evidence >= one.Evidence)
            return isTouched && view.Status.At - now.At > runsFor ? awaited : null;
        if (isTouched && tests.Find(seen => seen.Result.State == ObservationState.Failed && Counts(one, seen.Result.Test)) is { } failed)
            return Failing(what, failed, runsFor);
        if (tests.Exists(seen => seen.Result is { State: ObservationState.Pending, Test: not ClientTest.Neighbour }))
            return awaited;
        // The same check of the same port now gets an error status.
        if (isTouched && one is { HasNewCheck: false, Evidence: ServedEvidence.Check } && now.Evidence == ServedEvidence.Port
            && tests.Exists(seen => seen.Result.Test == ClientTest.Check))
            return new(runsFor >= LongestRetry, $"{what} no longer answers as before the change. {Sentence.Reported(now.Message)}");
        return isTouched && runsFor < FirstRound ? awaited : null;
    }
}
