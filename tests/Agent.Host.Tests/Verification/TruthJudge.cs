using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>Compares a cluster's status with what its client gets. Times are seconds on the client's clock.</summary>
/// <param name="slack">Added to every limit, for a machine that runs other tests too.</param>
internal sealed class TruthJudge(TruthCluster cluster, double slack) : IDisposable
{
    public const string FalseWarning = "a warning that the next failover would fail";

    /// <summary>A standby's port is tested within 20 s, and must then fail for 30 s. Each test may wait for its timeout.</summary>
    private const double StandbyVerdict = 65;

    /// <summary>The owner repeats a failing test of a standby after 5 s.</summary>
    private const double StandbyRetest = 8;

    /// <summary>An outage is over when every request has been answered for this long.</summary>
    private const double Quiet = 2;

    private readonly TruthClient _client =
        new(cluster.Network.Host(cluster.Network.Client), cluster.Vip, cluster.ClientAddresses, patience: 1.5 + slack);

    /// <value>A harmless change is watched until the slow tests of the standbys have judged both it and its end.</value>
    public bool AwaitsStandbyTests { get; init; }

    private HealthCheck? Check => cluster.Topology.Groups[0].ClientCheck;

    private Sight BestTest => Check switch
    {
        { Type: CheckType.Negotiate, Request: "/" } => Sight.Page,
        { Type: CheckType.Negotiate } => Sight.Request,
        _ => cluster.Site.KnowsPort ? Sight.Port : Sight.Arp,
    };

    /// <value>A check that the agents derive runs every 5 s.</value>
    private double Interval => (Check?.IntervalMs ?? 5_000) / 1_000.0;

    private double ClaimLimit => 10 + slack;

    private double AlarmLimit => (cluster.Topology.Timing.DeadtimeMs / 1_000.0) + 5 + Interval + slack;

    private double AllClearLimit => 10 + (Interval > 5 ? Interval : 0) + slack;

    /// <summary>False: the site has not become healthy and served in this time.</summary>
    public bool Settles(double patience)
    {
        var (began, since) = (_client.Now, _client.Now);
        Wait.Until(() =>
        {
            since = cluster.IsCalm() ? since : _client.Now;
            return _client.AnsweredFor(since) > Quiet || _client.Now - began > patience;
        }, cluster.Status, pauseMs: 400);
        return _client.AnsweredFor(since) > Quiet;
    }

    /// <summary>Makes the change, holds it beyond all limits, undoes it, and watches client and status recover.</summary>
    public TruthScore Try(TruthDraw draw)
    {
        var before = _client.Now;
        var undo = draw.Begin(cluster);
        var began = _client.Now;
        var isLong = AwaitsStandbyTests && draw.SeenBy is null;
        var hold = isLong ? StandbyVerdict : Math.Max(ClaimLimit, AlarmLimit) + 3;
        var calm = isLong ? StandbyRetest : Quiet;
        var held = Watch(_ => _client.KnownUntil - began > draw.LeadSeconds + hold);
        var endedByMove = _client.AnsweredFor(began) > Quiet && held[^1].Holders.Contains(cluster.Standby);
        undo();
        var undone = _client.Now;
        var after = Watch(last =>
            _client.AnsweredFor(undone) > (last.IsCritical ? AllClearLimit + Quiet : calm) || last.At - undone > 60);
        var failed = _client.FailuresSince(before);
        var score = new TruthScore(cluster.Site, draw) { FailedRequests = failed.Count };
        List<Reading> all = [.. held, .. after];
        Forbid(score, "no status", all.Where(one => one.Status is "").Skip(3));
        Forbid(score, "no service a minute after the repair", after.TakeLast(1).Where(_ => _client.AnsweredFor(undone) <= Quiet));
        if (draw.SeenBy is not { } sight)
        {
            Forbid(score, "critical", all.Where(one => one.IsCritical));
            Forbid(score, FalseWarning, all.Where(one => one.DoubtsFailover));
            Forbid(score, "the VIP moved", all.Where(one => !one.Holders.SequenceEqual([cluster.Owner])));
            Forbid(score, "it cost requests", failed.Select(at => all.Find(one => one.At >= at) ?? all[^1]));
            return score;
        }

        // Two holders are a split-brain, which is critical whatever the client gets.
        var lastBad = failed.Concat(all.Where(one => one.Holders.Length > 1).Select(one => one.At)).Append(began).Order().ToList();
        Forbid(score, $"critical {AllClearLimit} s after the outage",
            all.Where(one => one.IsCritical && one.At - lastBad.FindLast(at => at <= one.At) > AllClearLimit));
        return failed is [] ? score : JudgeOutage(score, sight, all, failed.FindAll(at => at >= began), undone) with
        {
            EndedByMove = endedByMove,
            TimeToProblem = held.Find(one => one.HasProblem && one.AnsweredAt >= failed[0])?.AnsweredAt - failed[0],
        };
    }

    public void Dispose() => _client.Dispose();

    private static void Forbid(TruthScore score, string rule, IEnumerable<Reading> readings) =>
        score.Failures.AddRange(readings.Take(1).Select(one => (rule, one.Status)));

    /// <summary>For how long an outage had lasted when the status was asked; 0 if it was over when the answer came.</summary>
    private static double OutageAge(Reading reading, List<double> failed)
    {
        var first = failed.FindIndex(at => at >= reading.AnsweredAt);
        while (first > 0 && failed[first] - failed[first - 1] < Quiet)
            first--;
        return first < 0 ? 0 : Math.Max(0, reading.At - failed[first]);
    }

    private TruthScore JudgeOutage(TruthScore score, Sight sight, List<Reading> readings, List<double> failed, double undone)
    {
        // After the repair the nodes may be answered a moment before the router is.
        var claims = readings.FindAll(one =>
            one.SaysServed && (one.At < undone || one.At > undone + ClaimLimit) && OutageAge(one, failed) > ClaimLimit);
        if (sight != Sight.Nothing)
            Forbid(score, $"\"Clients are served\" after {ClaimLimit} s of outage", claims);
        var due = readings.Where(one => one.At < undone && one.Status is not "" && OutageAge(one, failed) > AlarmLimit);
        if (sight <= BestTest)
            Forbid(score, $"not critical after {AlarmLimit} s of outage", due.Where(one => !one.IsCritical));
        else if (sight == Sight.Ping) // looks like a firewall that only drops ping, which is a warning
            Forbid(score, $"no problem after {AlarmLimit} s of outage", due.Where(one => !one.HasProblem));
        return score with { Overclaimed = claims.Count > 0 };
    }

    private List<Reading> Watch(Predicate<Reading> isEnough)
    {
        var readings = new List<Reading>();
        Wait.Until(() =>
        {
            readings.Add(new(_client.Now, cluster.Status(), _client.Now, cluster.Holders()));
            return isEnough(readings[^1]);
        }, cluster.Status, pauseMs: 400);
        return readings;
    }

    private sealed record Reading(double At, string Status, double AnsweredAt, int[] Holders)
    {
        /// <summary>The last is a check that passes on the owner and never at the VIP, whose code other warnings have too.</summary>
        private static readonly string[] Doubts =
            [ProblemCode.HostUnready, ProblemCode.CertificateExpired, ProblemCode.NodeUnchecked, "has never passed on"];

        public bool DoubtsFailover => Doubts.Any(words => Status.Contains(words, StringComparison.Ordinal));

        public bool IsCritical => Status.Contains("critical:", StringComparison.Ordinal);

        public bool HasProblem => IsCritical || Status.Contains("warning:", StringComparison.Ordinal);

        public bool SaysServed => Status.Contains("Clients are served", StringComparison.Ordinal);
    }
}
