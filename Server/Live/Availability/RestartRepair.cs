using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>
/// Release 0.6.0 took a restart in place for a reboot, and stored the group's next start with all the time since as its downtime.
/// This tells those starts again from the stored events. It runs at each start of a portal, because a replica of that release or a
/// backup can bring such records back. The stored outages then supply the downtimes of moves that have no facts.
/// </summary>
internal sealed partial class RestartRepair(
    AvailabilityStore store, EventStore events, RevisionStore revisions, LiveClusters live, TimeProvider time, ILogger<RestartRepair> log)
    : BackgroundService
{
    /// <summary>Groups that move together are told from one reading of the events, which goes on for so long after them.</summary>
    private const long TogetherMicroseconds = 60_000_000;

    internal async Task RepairAsync(ClusterHead cluster, CancellationToken cancellationToken)
    {
        var kept = KeptHistory.All(time.GetUtcNow());
        var outages = await store.OutagesAsync(cluster.Id, kept, cancellationToken);
        var suspects = outages.Where(MayBeWrong).ToLookup(span => -span.Id);
        if (suspects.Count > 0)
        {
            await RepairAsync(cluster, suspects, cancellationToken);
            outages = await store.OutagesAsync(cluster.Id, kept, cancellationToken);
        }

        live.Find(cluster.Id)?.Stored(outages);
    }

    private async Task RepairAsync(ClusterHead cluster, ILookup<long, AvailabilitySpan> suspects, CancellationToken cancellationToken)
    {
        var afterRestarts = await events.StartsAfterRestartsAsync(cluster.Id, cancellationToken);
        var starts = afterRestarts.Where(start => suspects.Contains(start.Order));
        foreach (var together in starts.GroupBy(start => (start.Revision, start.Order / TogetherMicroseconds), start => start.Order))
            await RetellAsync(cluster, together.Key.Revision, [.. together], suspects, cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        foreach (var cluster in live.All.Select(one => one.Head))
        {
            try
            {
                await RepairAsync(cluster, stoppingToken);
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                NotRepaired(log, cluster.Name, e.Message); // an old record must not end the portal
            }
        }
    }

    /// <summary>After a reboot the events give a lower bound or nothing. A measured move may have got the wrong cause.</summary>
    private static bool MayBeWrong(AvailabilitySpan span)
    {
        if (span.FailoverId is null || span.Range is not null)
            return false;
        return span.DowntimeBound == DowntimeBounds.AtLeast || span.Length == TimeSpan.Zero || span.IsMeasured;
    }

    /// <summary>
    /// The span keeps its end that is nearer to the group's start, because the error of that node's clock is no longer known.
    /// That is its beginning if an earlier release had stored it rightly, and 0.6.0 then extended it into the future.
    /// </summary>
    private static AvailabilitySpan Retold(AvailabilitySpan stored, Arrival arrival)
    {
        var span = stored with { Cause = OutageCauses.Of(arrival.Story), FailoverId = arrival.Story.Id };
        if (stored.IsMeasured)
            return span;
        var isMeasured = arrival.Story.ClientGapMs is not null;
        span = span with { IsMeasured = isMeasured, DowntimeBound = isMeasured ? null : DowntimeBounds.AtMost };
        var length = TimeSpan.FromMilliseconds(Math.Round(arrival.Story.ClientGapMs ?? MovingMs(arrival)));
        var middle = stored.From + (stored.Length / 2);
        return arrival.Started.At < middle ? span with { To = span.From + length } : span with { From = span.To - length };
    }

    /// <summary>From the former owner's stop, or without one from its last heartbeat, until the start.</summary>
    private static double MovingMs(Arrival arrival)
    {
        if (arrival.Stop is { } stop && Downtime.IsPlanned(arrival.Story.Cause))
            return Math.Max(0, arrival.Started.Order - stop.Order) / 1_000.0;
        return arrival.Story.Phases.FirstOrDefault(phase => phase.Phase == "take-over")?.AtMs ?? 0;
    }

    /// <param name="orders">The <see cref="NodeEvent.Order"/> of each start, by which its spans are found too.</param>
    private async Task RetellAsync(
        ClusterHead cluster, long revision, HashSet<long> orders, ILookup<long, AvailabilitySpan> spans, CancellationToken cancellation)
    {
        if (await revisions.FindAsync(cluster.Id, revision, cancellation) is not { Topology: var topology })
            return;
        var until = orders.Max() + TogetherMicroseconds;
        var history = await events.AroundAsync(cluster, orders.Min(), until, ClusterPicture.HeldEvents, cancellation);
        var starts = history.Where(e => orders.Contains(e.Order))
            .Where(e => topology.Groups.Any(group => e.Is(EventKind.GroupStarted, "group", group.Name))).ToList();
        var arrivals = ClusterHistory.Empty(topology).With(history, history.Count).Arrivals(starts).ToDictionary(one => one.Started.Id);
        foreach (var start in starts)
        {
            foreach (var span in spans[start.Order])
            {
                if (!arrivals.TryGetValue(start.Id, out var arrival))
                    await store.DeleteAsync([span], cancellation); // the running group had only gained a resource
                else if (arrival is { Story.From: not null, FollowsReboot: false }) // otherwise nothing refutes the record
                    await store.SaveAsync([Retold(span, arrival)], cancellation);
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "The stored downtimes of {Cluster} will be checked at the portal's next start: {Reason}")]
    private static partial void NotRepaired(ILogger log, string cluster, string reason);
}
