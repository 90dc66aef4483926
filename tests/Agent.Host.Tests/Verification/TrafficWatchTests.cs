using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Verification;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Verification;

/// <summary>An owner's readings of a played kernel, a second apart.</summary>
public sealed class TrafficWatchTests
{
    private const string Far = "198.51.100.7";
    private static readonly HostRoute Link = new(IPNetwork.Parse("192.0.2.0/24"), null, IPAddress.Parse("192.0.2.11"), Blocks: false);
    private static readonly HostRoute Default = new(IPNetwork.Parse("0.0.0.0/0"), IPAddress.Parse("192.0.2.1"), null, Blocks: false);

    [Fact]
    public void Only_new_connections_of_others_count_and_steady_traffic_is_missed_at_once()
    {
        using var owner = new Owner();
        Assert.Null(owner.Read(Client(1) with { IsNew = false }, Client(2, "192.0.2.12")));
        Assert.True(owner.Read(Client(3) with { Delivered = 200 }) is { Completes: true, Delivers: false });
        Assert.True(owner.Read(Client(4)) is { Delivers: true });
        Assert.Null(owner.Wait(3));
    }

    [Fact]
    public void Sparse_traffic_counts_through_its_usual_pauses()
    {
        using var owner = new Owner();
        owner.Read(Client(1));
        owner.Wait(19);
        owner.Read(Client(2));
        Assert.NotNull(owner.Wait(25));
        Assert.Null(owner.Wait(10));
    }

    [Fact]
    public void The_time_in_which_the_machine_stood_still_is_no_usual_pause()
    {
        using var owner = new Owner();
        owner.Read(Client(1));
        owner.StandStill(19);
        Assert.NotNull(owner.Read(Client(2)));
        Assert.Null(owner.Wait(3));
    }

    [Theory]
    [InlineData(6, 0, false)]
    [InlineData(8, 100, false)]
    [InlineData(8, 12, true)]
    public void Handshakes_that_hang_count_if_they_are_many_and_a_large_share(int hanging, int answered, bool stalls)
    {
        using var owner = new Owner();
        var open = Enumerable.Range(1, hanging).Select(port => Client(port) with { Progress = ConnectionProgress.Unconfirmed }).ToList();
        Assert.False(owner.Read([.. open, .. Enumerable.Range(1_000, answered).Select(port => Client(port))])?.Stalls ?? false);
        owner.Wait(1);
        Assert.Equal(stalls, owner.Read([.. open.Select(one => one with { IsNew = false })])?.Stalls ?? false);
        Assert.Null(owner.Wait(15));
    }

    [Fact]
    public void A_stall_lasts_while_a_full_queue_admits_no_client_and_ends_with_an_answer()
    {
        using var owner = new Owner();
        var queued = Enumerable.Range(1, 20).Select(port => Client(port) with { Progress = ConnectionProgress.Stalled }).ToArray();
        owner.Read(queued);
        queued = [.. queued.Select(one => one with { IsNew = false })];
        for (var second = 0; second < 60; second++)
            Assert.True(owner.Read(queued)?.Stalls);

        Assert.False(owner.Read([.. queued, Client(1_000)])!.Stalls);
        for (var second = 0; second < 10; second++)
            owner.Read(queued);
        Assert.Null(owner.Read(queued));
    }

    [Theory]
    [InlineData(true, ServiceResponse.Overdue, true)]
    [InlineData(true, ServiceResponse.Answering, null)]
    [InlineData(false, ServiceResponse.Overdue, null)]
    public void A_service_is_unanswered_if_clients_give_up_on_requests_and_no_older_one_gets_data(
        bool haveAsked, ServiceResponse older, bool? isUnanswered)
    {
        using var owner = new Owner();
        var stalled = Enumerable.Range(1, 20).Select(port => Client(port) with { Progress = ConnectionProgress.Stalled });

        var report = owner.Read(
            [.. stalled.Select(one => one with { IsAbandoned = haveAsked }), Client(1_000) with { IsNew = false, Response = older }]);

        Assert.Equal((true, isUnanswered), (report!.Stalls, report.Unanswered));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(0, true)]
    public void Idle_connections_in_SYN_RECV_are_no_stall_while_other_clients_complete_theirs(int answered, bool stalls)
    {
        using var owner = new Owner();
        var idle = Enumerable.Range(1, 20).Select(port => Client(port) with { Progress = ConnectionProgress.Opening }).ToList();
        owner.Read([.. idle, .. Enumerable.Range(1_000, answered).Select(port => Client(port))]);
        Assert.Equal(stalls, owner.Read([.. idle.Select(one => one with { IsNew = false })])!.Stalls);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(30)]
    public void A_real_server_whose_handshakes_hang_is_named_however_many_others_work(int working)
    {
        using var owner = new Owner();
        Balance(owner, seconds: 3, working);
        Assert.Equal(["192.0.2.200:80"], owner.Servers.Where(one => !one.Completes).Select(one => one.Server.ToString()));
        Assert.Equal(working, owner.Servers.Count(one => one.Completes));
        Assert.DoesNotContain(owner.Watch.Traffic, one => one.Stalls);
        Balance(owner, seconds: 4, working);
        Assert.Equal("192.0.2.200:80", Assert.Single(owner.Watch.Traffic, one => one.Stalls).RealServer);
        owner.Wait(21);
        Assert.Empty(owner.Watch.Traffic);
    }

    [Fact]
    public void One_client_a_second_is_enough_to_show_that_no_balanced_connection_completes()
    {
        using var owner = new Owner();
        Balance(owner, seconds: 7, working: 0);
        Assert.Contains(owner.Watch.Traffic, one => one is { RealServer: null, Stalls: true, Completes: false });
    }

    [Fact]
    public void The_directors_own_tests_are_no_clients()
    {
        using var owner = new Owner();
        Balance(owner, seconds: 10, working: 0, from: Owner.OtherAddress);
        Assert.Empty(owner.Watch.Traffic);
    }

    [Fact]
    public void A_lost_route_to_recent_clients_counts_until_it_returns_and_a_ban_does_not()
    {
        using var owner = new Owner();
        owner.Read(Client(1), Client(2), Client(3));
        owner.Table = [Link, Default, new(IPNetwork.Parse(Far + "/32"), null, null, Blocks: true)];
        Assert.Null(owner.Wait(3));
        owner.Table = [Link];
        Assert.Equal("0.0.0.0/0", owner.Wait(600)?.LostRoute);
        owner.Table = [Link, Default];
        Assert.Null(owner.Wait(1));
        owner.Table = [Link];
        Assert.Null(owner.Wait(1));
    }

    [Fact]
    public void A_standby_needs_no_route_that_only_the_VIP_makes_possible()
    {
        using var owner = new Owner();
        owner.Read();
        Assert.Equal("0.0.0.0/0", Assert.Single(owner.Watch.Routes!, route => route.IsNeeded).Network);
        owner.Table = [Link with { Source = IPAddress.Parse("192.0.2.100") }, Default];
        owner.Read();
        Assert.DoesNotContain(owner.Watch.Routes!, route => route.IsNeeded);
    }

    /// <summary>Each second, one new client goes to each working real server, and one to a server that never answers.</summary>
    private static void Balance(Owner owner, int seconds, int working, string from = Far)
    {
        var hanging = new List<ClientConnection>();
        for (var second = 0; second < seconds; second++)
        {
            var opened = To(200) with { Progress = ConnectionProgress.Unconfirmed };
            owner.Read([.. hanging, opened, .. Enumerable.Range(21, working).Select(To)]);
            hanging.Add(opened with { IsNew = false });
        }

        ClientConnection To(int server) => Client(++owner.LastPort, from) with { RealServer = IPEndPoint.Parse($"192.0.2.{server}:80") };
    }

    private static ClientConnection Client(int port, string address = Far) =>
        new(IPEndPoint.Parse("192.0.2.100:80"), new(IPAddress.Parse(address), port), ConnectionProgress.Completed)
        {
            IsNew = true,
            Delivered = 20_000,
        };

    private sealed class Owner : ITrafficReader
    {
        public const string OtherAddress = "203.0.113.11";

        private readonly TestedVip _vip = new("192.0.2.100");
        private ClientConnection[] _open = [];
        private Instant _now = new(TimeSpan.TicksPerDay);

        public Owner()
        {
            _vip.Follow("a", _now);
            Watch = new("a", this)
            {
                OwnAddresses = () => new HashSet<IPAddress> { IPAddress.Parse(OtherAddress) },
                SawServers = servers => Servers = servers,
            };
            Watch.Follow(new()
            {
                Name = "lab",
                Nodes = [new() { Name = "a", Roles = [NodeRole.Director] }, new() { Name = "b", Addresses = [new("lan", "192.0.2.12")] }],
                Groups = [new() { Name = "web", Resources = [new IpResource { Name = "vip", Address = _vip.Text }] }],
                VirtualServices = [new() { Name = "http", Address = _vip.Text, Port = 80 }],
            }, [_vip]);
        }

        public TrafficWatch Watch { get; }

        public IReadOnlyList<ServerTraffic> Servers { get; private set; } = [];

        public int LastPort { get; set; }

        public HostRoute[] Table { get; set; } = [Link, Default];

        public TrafficReport? Read(params ClientConnection[] open)
        {
            _open = open;
            Watch.Read([_vip], _now += TimeSpan.FromSeconds(1));
            return Watch.Traffic.SingleOrDefault(one => one.RealServer is null);
        }

        public void StandStill(int seconds) => _now += TimeSpan.FromSeconds(seconds);

        public TrafficReport? Wait(int seconds) => Enumerable.Range(0, seconds).Select(_ => Read()).ToList()[^1];

        public IReadOnlyList<ClientConnection> Connections(IReadOnlySet<IPAddress> vips, bool balanced) => _open;

        public IReadOnlyList<HostRoute> Routes() => Table;

        public void Dispose() => _open = [];
    }
}
