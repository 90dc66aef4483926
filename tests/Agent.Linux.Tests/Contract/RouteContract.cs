using System.Net;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Linux.Tests.Contract;

/// <summary>What every kernel does with routes.</summary>
public abstract class RouteContract : IDisposable
{
    private const int Exists = 17; // EEXIST
    private static readonly NetworkRoute Far = new(IPNetwork.Parse("198.51.100.0/24"), null, "eth0");
    private readonly IBench _bench;

    protected RouteContract(Func<IBench> make)
    {
        _bench = make();
    }

    [NeedsBench]
    public void A_route_is_listed_once_it_is_added_and_gone_once_it_is_removed()
    {
        _bench.With(kernel => kernel.Routes.Add(Far));
        _bench.With(kernel => kernel.Routes.Add(Far));
        Assert.Contains(_bench.With(kernel => kernel.Routes.List()), Far.IsPartOf);
        Assert.True(_bench.With(kernel => kernel.Routes.Remove(Far)));
        Assert.False(_bench.With(kernel => kernel.Routes.Remove(Far)));
        Assert.DoesNotContain(_bench.With(kernel => kernel.Routes.List()), Far.IsPartOf);
    }

    [NeedsBench]
    public void A_route_through_a_gateway_needs_no_interface()
    {
        var through = new NetworkRoute(IPNetwork.Parse("0.0.0.0/0"), IPAddress.Parse("10.99.0.200"), null);
        _bench.With(kernel => kernel.Routes.Add(through));
        Assert.Contains(_bench.With(kernel => kernel.Routes.List()), through.IsPartOf);
        Assert.True(_bench.With(kernel => kernel.Routes.Remove(through)));
    }

    [NeedsBench]
    public void Another_route_to_the_same_destination_is_refused_and_the_first_stays()
    {
        _bench.With(kernel => kernel.Routes.Add(Far));
        var refusal = Assert.Throws<KernelException>(() => _bench.With(kernel => kernel.Routes.Add(Far with { Gateway = IPAddress.Parse("10.99.0.200") })));
        Assert.Equal(Exists, refusal.Errno);
        Assert.Contains("198.51.100.0/24 via 10.99.0.200 dev eth0", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(_bench.With(kernel => kernel.Routes.List()), Far.IsPartOf);
    }

    [NeedsBench]
    public void Routes_in_other_tables_and_of_other_types_stay_apart()
    {
        NetworkRoute[] routes =
        [
            Far, Far with { Table = 1_000, Metric = 7 },
            new(Far.Destination, IPAddress.Parse("203.0.113.1"), "eth0") { Table = 9, OnLink = true },
            .. Enum.GetValues<RouteType>().Select(t => new NetworkRoute(Far.Destination, null, null) { Table = 20 + (uint)t, Type = t }),
            new(IPNetwork.Parse("2001:db8::/32"), null, null) { Type = RouteType.Blackhole },
        ];
        Array.ForEach(routes, route => _bench.With(kernel => kernel.Routes.Add(route)));
        Assert.Single(_bench.With(kernel => kernel.Routes.List()), Far.IsPartOf);
        foreach (var route in routes)
        {
            Assert.True(_bench.With(kernel => kernel.Routes.Has(route)));
            Assert.True(_bench.With(kernel => kernel.Routes.Remove(route)));
            Assert.False(_bench.With(kernel => kernel.Routes.Has(route)));
        }
    }

    [NeedsBench]
    public void A_rule_is_added_once_and_removed()
    {
        NetworkRule[] rules =
        [
            new(1_000, IPNetwork.Parse("192.0.2.0/24"), IPNetwork.Parse("0.0.0.0/0"), 1_000) { Fwmark = 7, Incoming = "eth0" },
            new(1_000, IPNetwork.Parse("::/0"), IPNetwork.Parse("2001:db8::/32"), 5) { Outgoing = "eth0" },
        ];
        foreach (var rule in rules)
        {
            _bench.With(kernel => kernel.Routes.Add(rule));
            _bench.With(kernel => kernel.Routes.Add(rule));
            Assert.Single(_bench.With(kernel => kernel.Routes.Rules()), rule.Equals);
            Assert.True(_bench.With(kernel => kernel.Routes.Remove(rule)));
            Assert.False(_bench.With(kernel => kernel.Routes.Remove(rule)));
        }
    }

    public void Dispose()
    {
        _bench.Dispose();
        GC.SuppressFinalize(this);
    }
}
