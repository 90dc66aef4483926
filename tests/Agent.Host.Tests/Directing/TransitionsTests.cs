using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Directing;

/// <summary>Drains and slow starts, second by second.</summary>
public sealed class TransitionsTests
{
    private readonly DirectorNotes _notes = new();
    private readonly List<Drained> _drained = [];
    private Transitions _transitions;
    private Instant _now = new(0);
    private IpvsServiceEntry? _table;
    private long _connections;

    public TransitionsTests()
    {
        _transitions = new Transitions(_notes);
    }

    [Fact]
    public void A_drained_server_stays_for_its_connections_and_leaves_after_them()
    {
        Step(Service(drain: false));
        _connections = 3;
        Assert.Equal([0u, 100u], Step(Service(drain: true), seconds: 10));
        _connections = 0;
        Assert.Equal([100u], Step(Service(drain: true), seconds: 2));
        Assert.Equal([100u], Step(Service(drain: true), seconds: 10)); // and does not return
        Assert.Equal("ended", Assert.Single(_drained).Reason);
        Assert.Equal([100u, 100u], Step(Service(drain: false)));
    }

    [Fact]
    public void The_deadline_ends_a_drain_and_undeclared_servers_are_drained_too()
    {
        Step(Service(drain: false));
        _connections = 3;
        var one = Service(drain: false) with { DrainSeconds = 30 };
        one = one with { RealServers = [one.RealServers[1]] };
        Assert.Equal([100u, 0u], Step(one, seconds: 29));
        Assert.Equal([100u], Step(one, seconds: 5));
        Assert.Equal("deadline", Assert.Single(_drained).Reason);
        Assert.False(_transitions.UnderWay);
    }

    [Fact]
    public void Who_returns_grows_to_its_weight()
    {
        var service = Service(drain: false) with { SlowStartSeconds = 10 };
        Assert.Equal([100u, 100u], Step(service)); // a new service begins whole
        Assert.Equal([100u], Step(service, failed: true));
        Assert.Equal([1u, 100u], Step(service));
        Assert.Equal([50u, 100u], Step(service, seconds: 5));
        Assert.Equal([100u, 100u], Step(service, seconds: 5));
        Assert.False(_transitions.UnderWay);
    }

    [Theory]
    [InlineData("wrr", 1, 1, 5, 10)]
    [InlineData("wlc", 2, 30, 10, 300)]
    [InlineData("sed", 100, 50, 50, 50)]
    [InlineData("nq", 1, 1, 5, 10)]
    [InlineData("lc", 100, 7, 50, 7)]
    [InlineData("rr", 1, 1, 1, 1)]
    [InlineData("sh", 4, 4, 2, 4)]
    [InlineData("mh", 100, 100, 50, 100)]
    public void A_slow_start_changes_only_weights(string scheduler, int weight, int otherWeight, uint half, uint other)
    {
        var service = Service(drain: false) with { SlowStartSeconds = 10, Scheduler = scheduler };
        var servers = service.RealServers;
        service = service with { RealServers = [servers[0] with { Weight = weight }, servers[1] with { Weight = otherWeight }] };
        Step(service, failed: true);
        var settings = _table!.Service;
        Assert.Equal([half, other], Step(service, seconds: 5));
        Assert.Equal(settings, _table.Service);
        Assert.Equal([(uint)weight, (uint)otherWeight], Step(service, seconds: 5));
        Assert.Equal(settings, _table.Service);
    }

    [Fact]
    public void A_drained_server_that_fails_leaves_at_once_and_nothing_is_under_way()
    {
        Step(Service(drain: false));
        _connections = 3;
        Assert.Equal([0u, 100u], Step(Service(drain: true)));
        Assert.Equal([100u], Step(Service(drain: true), failed: true));
        Assert.False(_transitions.UnderWay);
    }

    [Fact]
    public void A_restarted_agent_goes_on_with_the_same_times()
    {
        Step(Service(drain: false));
        _connections = 3;
        Step(Service(drain: true) with { DrainSeconds = 30 }, seconds: 20);
        _transitions = new Transitions(_notes);
        Assert.Equal([100u], Step(Service(drain: true) with { DrainSeconds = 30 }, seconds: 11));
        Assert.Equal("deadline", Assert.Single(_drained).Reason);

        var slow = Service(drain: false) with { SlowStartSeconds = 10 };
        Step(slow, seconds: 5);
        _transitions = new Transitions(_notes);
        Assert.Equal([70u, 100u], Step(slow, seconds: 2));
    }

    [Fact]
    public void A_service_that_is_declared_no_more_leaves_nothing_under_way()
    {
        Step(Service(drain: false));
        _connections = 3;
        Step(Service(drain: true));
        Assert.True(_transitions.UnderWay);
        _transitions.Follow(DeclaredServices.None);
        Assert.False(_transitions.UnderWay);
    }

    private static VirtualService Service(bool drain) => new()
    {
        Name = "web",
        Group = "g",
        Address = "192.0.2.1",
        Port = 80,
        RealServers = [new RealServer { Address = "192.0.2.11", Weight = 100, Drain = drain }, new RealServer { Address = "192.0.2.12", Weight = 100 }],
    };

    /// <summary>Weights after so many seconds, one step each; the first server fails or not.</summary>
    private IEnumerable<uint> Step(VirtualService service, int seconds = 0, bool failed = false)
    {
        var topology = new ClusterTopology { Name = "t", Groups = [new Group { Name = "g", Resources = [new DirectorResource { Name = "d" }] }], VirtualServices = [service] };
        var declared = new DeclaredServices(topology).Find("web")!;
        var wanted = IpvsCompiler.Compile(service, (_, server) => !failed || server != service.RealServers[0]);
        for (var second = 0; second <= seconds; second++)
        {
            _table = _transitions.Shape(declared, wanted, _table, _ => (_connections, _now), _now, _drained);
            _now += TimeSpan.FromSeconds(seconds == 0 || second == seconds ? 0 : 1);
        }

        return _table!.Destinations.Select(d => d.Weight);
    }
}
