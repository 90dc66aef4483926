using System.Globalization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Tests.Fakes;

/// <summary>Client tests and their history.</summary>
public static class SamplesServed
{
    private const long HalfHour = 1_800_000;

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

    /// <summary>An hour without data, an unverified one and a failover; for a service also twelve minutes without real servers.</summary>
    public static ClusterAvailability History(IEnumerable<(SubjectKind Kind, string Name)> subjects, DateTimeOffset now) =>
        new(now.AddDays(-ClusterAvailability.Days), now, [.. subjects.Select(subject => Of(subject.Kind, subject.Name, now))]);

    /// <summary>The sample's failover, a bad revision, earlier failovers, and one planned move.</summary>
    public static IncidentPage Incidents(IncidentQuery query, DateTimeOffset now)
    {
        var causes = Of(SubjectKind.Service, "http", now).Outages.Select(outage => outage.Cause).ToList();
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

    private static ServiceAvailability Of(SubjectKind kind, string name, DateTimeOffset now)
    {
        var moved = Sentence.Text($"Group {"lvs"} moved from {"lvs-master"} to {"lvs-backup"}.");
        var dead = Sentence.Text($"All real servers of {name} fail their health check, so its clients get no answer.");
        List<Outage> outages =
            [new(now.AddMinutes(-1), 412, Ongoing: false, new(OutageCause.Failover, moved) { MoveCause = OrderCause.NodeLost })];
        if (kind == SubjectKind.Service)
            outages.Add(new(now.AddHours(-7), 720_000, Ongoing: false, new(ProblemCode.ServiceDead, dead)));
        var down = outages.ToDictionary(outage => (int)((outage.StartedAt - now.AddDays(-1)).TotalHours * 2), outage => outage.DurationMs);
        var day = Enumerable.Range(0, ClusterAvailability.Slices).Select(i => i switch
        {
            8 or 9 => new ServedTime(0, 0, 0),
            10 or 11 => new(0, 0, HalfHour),
            _ => new(HalfHour - down.GetValueOrDefault(i), down.GetValueOrDefault(i), 0),
        });
        return new(kind, name, new((1_436 * HalfHour) - down.Values.Sum(), down.Values.Sum(), 2 * HalfHour), [.. day], down.Count, outages);
    }
}
