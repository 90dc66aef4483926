using System.Globalization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests.Fakes;

/// <summary>Client tests and their history.</summary>
public static class SamplesServed
{
    /// <summary>The same cluster, in which web1 gets answers from the first group's VIP and from the first service.</summary>
    public static ClusterStatus Observed(ClusterStatus status)
    {
        var (topology, service) = (status.Topology, status.Topology.VirtualServices[0]);
        var echo = new VipObservation(topology.Groups[0].Name, ClientTest.Echo, ObservationState.Answered) { Addresses = [Samples.Vip] };
        return status with
        {
            Topology = topology with { VirtualServices = [service with { ClientCheck = new() }, .. topology.VirtualServices.Skip(1)] },
            Nodes = [.. status.Nodes.Select(node => node.Name != "web1" ? node : node with
            {
                Report = node.Report! with { Observations = [echo, echo with { Test = ClientTest.Check, Service = service.Name }] },
            })],
        };
    }

    /// <summary>The sample's failover, a bad revision, earlier failovers, and one planned move.</summary>
    public static IncidentPage Incidents(IncidentQuery query, DateTimeOffset now)
    {
        var causes = Causes();
        var story = Samples.Story();
        var failover = Ended(1, 312, causes[0]) with { StartedAt = story.StartedAt, Measured = true, FailoverId = story.Id };
        List<Incident> all = query.Planned == true ? [Ended(30, 5, causes[0] with { MoveCause = OrderCause.Failback })] :
        [
            failover,
            Ended(420, 720_000, causes[1]) with { Gaps = 3, Change = new(now.AddHours(-7), "ada", 2, null, null) },
            .. Enumerable.Range(1, 9).Select(day => Ended(day * 1_440, 2_100, causes[0]) with
            {
                FailoverId = 100 - day,
                Change = day == 1 ? new(now.AddDays(-1), "ada", null, OperationKind.Fence, "lvs-master") : null,
            }),
        ];
        var end = int.Parse(query.Cursor ?? "0", CultureInfo.InvariantCulture) + query.Limit;
        return new([.. all.Take((end - query.Limit)..end)], end < all.Count ? end.ToString(CultureInfo.InvariantCulture) : null, 11, 1);

        Incident Ended(int minutesAgo, long ms, OutageCause cause) =>
            new(now.AddMinutes(-minutesAgo), cause) { EndedAt = now.AddMinutes(-minutesAgo).AddMilliseconds(ms), DowntimeMs = ms };
    }

    private static OutageCause[] Causes()
    {
        var moved = Sentence.Text($"Group {"lvs"} moved from {"lvs-master"} to {"lvs-backup"}.");
        var dead = Sentence.Text($"All real servers of {"http"} fail their health check, so its clients get no answer.");
        return [new(OutageCause.Failover, moved) { MoveCause = OrderCause.NodeLost }, new(ProblemCode.ServiceDead, dead)];
    }
}
