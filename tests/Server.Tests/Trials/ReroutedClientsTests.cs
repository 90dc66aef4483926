using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Trials;

/// <summary>A plain change can cut the clients off while all runs and all health checks pass. Only a client test shows it.</summary>
public sealed class ReroutedClientsTests
{
    private static readonly ClusterTopology Sample = Samples.Topology("web");
    private static readonly VirtualService Service = Sample.VirtualServices[0] with { ClientCheck = new() };
    private static readonly Group Director = Sample.Groups[0];
    private static readonly ClusterTopology Lvs = Sample with { Groups = [Director], VirtualServices = [Service] };
    private static readonly IpResource Vip = Director.Resources.OfType<IpResource>().Single();
    private static readonly Group Proxy = Director with { Resources = [Vip], ClientCheck = new() { Port = 80 } };
    private static readonly ClusterTopology Pair = Sample with { Groups = [Proxy], VirtualServices = [] };

    private static readonly Dictionary<string, (ClusterTopology Before, ClusterTopology After)> Reroutings = new()
    {
        ["other servers"] = (Lvs, With(Service with { RealServers = [Service.RealServers[0] with { Address = "192.0.2.77" }] })),
        ["fewer servers"] = (Lvs, With(Service with { RealServers = [Service.RealServers[0]] })),
        ["a drain"] = (Lvs, With(Service with { RealServers = [Service.RealServers[0], Service.RealServers[1] with { Drain = true }] })),
        ["another scheduler"] = (Lvs, With(Service with { Scheduler = "sh" })),
        ["a new resource"] = (Pair, With(Proxy with { Resources = [Vip, new SystemdResource { Name = "rules", Unit = "rules.service" }] })),
        ["a service on the proxy's port"] = (With(Proxy with { Resources = Director.Resources }),
            With(Proxy with { Resources = Director.Resources }) with { VirtualServices = [Service with { ClientCheck = null }] }),
    };

    public static TheoryData<string> Changes => [.. Reroutings.Keys];

    [Theory]
    [MemberData(nameof(Changes))]
    public void The_change_is_judged_by_the_next_client_test(string change)
    {
        var (before, after) = Reroutings[change];
        Assert.Equal(ServiceResult.Lost, Watch(before, after, second => second < 2 ? Stale : Failed).Result);
        Assert.Equal(ServiceResult.Confirmed, Watch(before, after, _ => Fresh).Result);
    }

    [Fact]
    public void Other_changes_wait_for_no_client_test()
    {
        var second = Vip with { Name = "second", Address = "192.0.2.101" };
        Assert.Equal((ServiceResult.Confirmed, 1), Watch(Pair, With(Proxy with { Resources = [Vip, second] }), _ => Stale));
        Assert.Equal((ServiceResult.Confirmed, 1), Watch(Pair, With(Proxy with { Stickiness = 1 }), _ => Stale));
    }

    private static VipObservation Fresh => new(Director.Name, ClientTest.Check, ObservationState.Answered)
    {
        Addresses = [Vip.Address],
        Worked = true,
        OnLink = true,
    };

    private static VipObservation Stale => Fresh with { AnsweredAt = Pictures.Now.AddSeconds(-1) };

    private static VipObservation Failed => Fresh with { State = ObservationState.Failed };

    private static ClusterTopology With(VirtualService service) => Lvs with { VirtualServices = [service] };

    private static ClusterTopology With(Group group) => Pair with { Groups = [group] };

    private static (ServiceResult Result, int Seconds) Watch(ClusterTopology before, ClusterTopology after, Func<int, VipObservation> test)
    {
        var service = before.VirtualServices.SingleOrDefault()?.Name;
        var watch = new ServiceWatch(View(before, Fresh, second: 0), new([], TopologyDiff.Compute(before, after)), revision: 1);
        for (var second = 0; ; second++)
        {
            if (watch.Next(View(after, test(second), second), TimeSpan.FromSeconds(second)) is { } result)
                return (result, second);
        }

        ClusterView View(ClusterTopology topology, VipObservation seen, int second)
        {
            var at = Pictures.Now.AddSeconds(second);
            var status = Pictures.Healthy(topology, "lb1")
                .With("lb1", owner => topology.VirtualServices.Aggregate(owner.Serving(), (report, one) => report.Directing(one)))
                .With("web1", observer => observer with { At = at, Observations = [seen with { Service = service }] });
            return ClusterView.Of(status with { At = at, Nodes = [.. status.Nodes.Select(node => node with { ReportedAt = at })] });
        }
    }
}
