using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Health.Verification;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Directing;

/// <summary>Which of the servers that pass their check get clients. The lab runs the same with real packets.</summary>
public sealed class ServerAdmissionTests
{
    private const string Vip = "192.0.2.100";

    private static readonly ClusterTopology Topology = new()
    {
        Name = "t",
        Groups = [new Group { Name = "g", Resources = [new DirectorResource { Name = "d" }] }],
        VirtualServices =
        [
            new VirtualService
            {
                Name = "web",
                Group = "g",
                Address = Vip,
                Port = 80,
                RealServers = [.. Enumerable.Range(1, 20).Select(n => new RealServer { Name = $"web{n}", Address = $"192.0.2.{n}" })],
            },
        ],
    };

    private static readonly VirtualService Web = Topology.VirtualServices[0];

    private readonly PlayedServers _servers = new();
    private readonly SortedSet<string> _barred = new(StringComparer.Ordinal);
    private ServerAdmission _admission;
    private DeclaredService _web = new DeclaredServices(Topology).Find("web")!;
    private string[] _up = [];
    private bool _wasInTable;
    private Instant _now = new(TimeSpan.TicksPerDay);

    public ServerAdmissionTests()
    {
        _admission = new(_servers, _barred);
    }

    [Fact]
    public void A_returning_server_gets_clients_only_after_it_has_passed()
    {
        Settle("web1");
        _servers.Outcomes["web2"] = ServerOutcome.Fails;
        Assert.Equal(["web1"], Offer("web1", "web2"));
        Assert.False(_servers.Withheld["web2"]!.HasFailed);
        Assert.Equal(["web1"], Pass(seconds: 60));
        Assert.Equal("the finding about web2", _servers.Withheld["web2"]!.Detail.ToString());

        _servers.Outcomes["web2"] = ServerOutcome.Down;
        Assert.Equal(["web1"], Pass(seconds: 10));
        _servers.Outcomes.Clear();
        Assert.Equal(["web1", "web2"], Pass(seconds: 4));
        Assert.Null(_servers.Withheld["web2"]);
    }

    [Fact]
    public void A_test_that_fails_for_every_server_takes_nobody_out_until_one_passes()
    {
        _servers.Outcomes["web1"] = ServerOutcome.Fails;
        _servers.Outcomes["web2"] = ServerOutcome.Fails;
        Settle("web1");
        Assert.Equal(["web1", "web2"], Settle("web1", "web2"));
        Assert.Equal(["web3"], Settle("web1", "web2", "web3"));
    }

    [Fact]
    public void A_test_that_cannot_run_holds_nobody_back_and_runs_after_a_takeover()
    {
        _servers.AreTestable = false;
        _servers.Outcomes["web2"] = ServerOutcome.Fails;
        Settle("web1");
        Assert.Equal(["web1", "web2"], Offer("web1", "web2"));

        _servers.AreTestable = true;
        _admission.Retest("g", _now);
        Assert.Equal(["web1"], Pass(seconds: 2));

        _servers.AreTestable = false;
        Assert.Equal(["web1", "web2"], Pass(seconds: 4));
    }

    [Fact]
    public void No_server_waits_or_stays_out_while_no_other_has_clients()
    {
        _servers.Outcomes["web2"] = ServerOutcome.Fails;
        Settle();
        Assert.Equal(["web1", "web2"], Offer("web1", "web2"));
        Assert.Equal(["web1"], Pass(seconds: 2));
        Assert.Equal(["web2"], Offer("web2"));
    }

    [Fact]
    public void After_an_upgrade_a_server_leaves_only_if_its_clients_hang_and_it_fails()
    {
        _wasInTable = true;
        _servers.Outcomes["web2"] = ServerOutcome.Fails;
        Assert.Equal(["web1", "web2"], Settle("web1", "web2"));

        See(server: 1, completes: false);
        Assert.Equal(["web1", "web2"], Pass(seconds: 10));
        See(server: 2, completes: false);
        Assert.Equal(["web1"], Pass(seconds: 4));
    }

    [Fact]
    public void A_server_whose_clients_complete_connections_stays_although_it_fails()
    {
        _servers.Outcomes["web2"] = ServerOutcome.Fails;
        See(server: 2, completes: true);
        Assert.Equal(["web1", "web2"], Settle("web1", "web2"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_server_that_was_just_serving_clients_returns_without_waiting_for_the_test(bool lastOnesHung)
    {
        Settle("web1", "web2");
        _servers.Outcomes["web2"] = ServerOutcome.Fails;
        See(server: 2, completes: !lastOnesHung, hasJustCompleted: true);
        Settle("web1");
        Assert.Equal(["web1", "web2"], Offer("web1", "web2"));

        See(server: 2, completes: true);
        Assert.Equal(["web1", "web2"], Pass(seconds: 10));
        See(server: 2, completes: false, hasJustCompleted: true);
        Assert.Equal(["web1"], Pass(seconds: 4));
    }

    [Fact]
    public void The_clients_from_before_a_drain_do_not_spare_a_server_the_test()
    {
        Settle("web1", "web2");
        See(server: 2, completes: true);
        Declare(Web with { RealServers = [Web.RealServers[0], Web.RealServers[1] with { Drain = true }] });
        Settle("web1");
        _servers.Outcomes["web2"] = ServerOutcome.Fails;
        Declare(Web);
        Assert.Equal(["web1"], Offer("web1", "web2"));
        Assert.Equal(["web1"], Pass(seconds: 10));
    }

    [Fact]
    public void A_server_that_has_failed_leaves_the_clients_to_the_fallback_until_it_passes()
    {
        Declare(Web with { Fallback = new FallbackServer("192.0.2.99", 80) });
        _servers.Outcomes["web2"] = ServerOutcome.Fails;
        Assert.Equal(["web1"], Settle("web1", "web2"));
        Assert.Empty(Offer("web2"));
        Assert.Empty(Pass(seconds: 10));
        Settle();
        Assert.Empty(Offer("web2"));

        _servers.Outcomes.Clear();
        Assert.Equal(["web2"], Pass(seconds: 4));
        Assert.Empty(_barred);
    }

    [Fact]
    public void A_restarted_agent_keeps_a_failed_server_out_although_its_next_test_says_nothing()
    {
        _servers.Outcomes["web2"] = ServerOutcome.Fails;
        Assert.Equal(["web1"], Settle("web1", "web2"));

        _admission = new(_servers, _barred);
        _wasInTable = true;
        _servers.Outcomes["web2"] = ServerOutcome.Untestable;
        Settle("web1");
        Assert.Equal(["web1"], Settle("web1", "web2"));
        Assert.True(_servers.Withheld["web2"]!.HasFailed);

        Declare(Web with { RealServers = [Web.RealServers[0]] });
        Assert.Empty(_barred);
    }

    [Fact]
    public void Few_tests_run_at_once_and_no_server_waits_long_for_its_turn()
    {
        Settle("web1");
        string[] all = [.. Web.RealServers.Select(server => server.Name!)];
        Assert.Equal(["web1"], Offer(all));
        Assert.Equal(8, _servers.Running);
        _now += TimeSpan.FromSeconds(10);
        _admission.Advance(_now);
        Assert.Equal(all.Length - _servers.Running, Offer(all).Count);
    }

    private void See(int server, bool completes, bool hasJustCompleted = false)
    {
        var seen = new ServerTraffic(IPAddress.Parse(Vip), IPEndPoint.Parse($"192.0.2.{server}:80"), completes);
        _admission.SeeTraffic([seen with { HasJustCompleted = completes || hasJustCompleted }], _now);
    }

    private void Declare(VirtualService service)
    {
        var services = new DeclaredServices(Topology with { VirtualServices = [service] });
        _web = services.Find("web")!;
        _admission.Follow(services);
    }

    private List<string> Settle(params string[] up)
    {
        Offer(up);
        return Pass(seconds: 5);
    }

    private List<string> Pass(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            _servers.FinishTests();
            _now += TimeSpan.FromSeconds(1);
            Offer(_up);
        }

        _servers.FinishTests();
        return Offer(_up);
    }

    /// <summary>These servers pass their check. Returns those that get clients.</summary>
    private List<string> Offer(params string[] up)
    {
        _up = up;
        var offered = IpvsCompiler.Compile(_web.Service, (_, server) => up.Contains(server.Name, StringComparer.Ordinal));
        offered = offered with { Destinations = [.. offered.Destinations.Where(d => d.Key != _web.Fallback)] };
        var withheld = _admission.Review(_web, offered, _wasInTable, _now);
        _admission.Advance(_now);
        return [.. offered.Destinations.Where(d => !withheld.Contains(d.Key)).Select(d => $"web{d.Key.Address.GetAddressBytes()[3]}")];
    }
}
