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
