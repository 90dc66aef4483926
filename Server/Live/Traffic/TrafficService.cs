using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Traffic;

/// <summary>Reads a virtual service's traffic in at most 361 steps.</summary>
public sealed class TrafficService(TrafficStore store, TrafficMarks marks, LiveClusters live, TimeProvider time)
{
    /// <param name="at">The end of the range; null or in the future: now.</param>
    public async Task<Answer<TrafficHistory>> ReadAsync(
        string cluster, string service, int hours, string? realServer, DateTimeOffset? at, CancellationToken cancellationToken)
    {
        if (live.Find(cluster)?.Head is not { } head)
            return Answers.NoCluster<TrafficHistory>(cluster);
        if (head.Topology.VirtualServices.FirstOrDefault(s => s.Name == service) is not { } declared)
            return Answers.Not<TrafficHistory>(Codes.NotFound, $"Cluster \"{cluster}\" has no virtual service named \"{service}\".");
        if (hours is < 1 or > TrafficHistory.MostHours)
            return Answers.Invalid<TrafficHistory>("/hours", "out-of-range", $"hours must be from 1 to {TrafficHistory.MostHours}.");
        var now = time.GetUtcNow();
        var to = at is { } moment && moment < now ? (moment < DateTimeOffset.UnixEpoch ? DateTimeOffset.UnixEpoch : moment) : now;
        var start = to.AddHours(-hours);
        var step = now - start < TrafficPeriods.MinutesKept ? TrafficPeriods.Minute
            : hours <= 72 ? TrafficPeriods.Quarter
            : TimeSpan.FromHours(1);
        var range = new TimeRange(TrafficPeriods.Floor(start, step), to.ToUniversalTime());
        var history = (await StepsAsync(head.Id, service, range, step, cancellationToken)).History(realServer is "" ? null : realServer);
        if (history.Servers is [{ RealServer: { } asked }] && !history.RealServers.Any(s => s.RealServer == asked)
            && !declared.RealServers.Any(r => Shared.Ipvs.IpvsCompiler.ServerName(declared, r) == asked))
        {
            return Answers.Not<TrafficHistory>(Codes.NotFound, $"{service} has no real server \"{asked}\". Write it as address:port.");
        }

        return Answers.Ok(history with { Marks = await marks.OfAsync(head, declared, range, cancellationToken) });
    }

    private async Task<TrafficSteps> StepsAsync(
        Guid cluster, string service, TimeRange range, TimeSpan step, CancellationToken cancellationToken)
    {
        var (steps, rest) = (new TrafficSteps(range, step), range);
        if (step > TrafficPeriods.Minute)
        {
            foreach (var (at, sum) in TrafficSum.Of(await store.QuartersAsync(cluster, service, range, cancellationToken)))
            {
                steps.Add(at, TrafficPeriods.Quarter, sum);
                rest = range with { From = at + TrafficPeriods.Quarter };
            }
        }

        foreach (var (at, sum) in TrafficSum.Of(await store.MinutesAsync(cluster, service, rest, cancellationToken)))
            steps.Add(at, TrafficPeriods.Minute, sum);
        return steps;
    }
}
