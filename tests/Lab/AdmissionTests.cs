using System.Net;
using ClusterPortal.Agent.Linux.Ipvs;
using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>r2 returns while r1 serves. Both pass their health check, and r2 has no agent until the test starts one.</summary>
public sealed class AdmissionTests : IAsyncLifetime
{
    private static readonly HealthCheck Check = new() { IntervalMs = 500, TimeoutMs = 5_000, FailureCount = 1 };

    private readonly Cluster _cluster = new();

    public Task InitializeAsync()
    {
        _cluster.Network["r1"].Serve(80);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Theory]
    [InlineData(ForwardingMethod.Gate, "10.77.0.", "has that address on lo")]
    [InlineData(ForwardingMethod.Ipip, "10.77.1.", "through the tunnel")]
    public void A_server_without_its_set_up_gets_no_client_from_either_director(ForwardingMethod method, string network, string finding)
    {
        var topology = Cluster.Topology(Service(method, network));
        _cluster.Begin(topology, "d1", "d2", "r1");
        ReturnWithoutSetUp(finding, "d1", "d2");

        _cluster.Start("r2").Director.Follow(topology);
        _cluster.AssertServed();
        Wait.Until(() => ReportOf("d2").State == CheckState.Up, "the standby has admitted r2 too");
        foreach (var director in (string[])["d1", "d2"])
        {
            var host = _cluster.Network[director];
            Wait.Until(() => !host.Kernel.Ipvs.Read().Table.Services.Any(entry => IpvsProbe.IsOwn(entry.Service.Key))
                && host.Do(host.Kernel.Ipvs.Connections).All(one => one.Client.Address.Equals(IPAddress.Parse("10.77.0.5"))),
                $"the table of {director} has only the client's connections");
        }
    }

    [Fact]
    public void A_NAT_server_whose_gateway_bypasses_the_director_gets_no_client()
    {
        // The client is also a router between both networks, so r2's answers to the VIP itself still reach the director.
        foreach (var real in (string[])["r1", "r2"])
            Tool.Ip(_cluster.Network[real].Namespace, ["link set eth0 down", "route add default via 10.77.1.5"]);
        _cluster.Client.Run("sysctl", "-w", "net.ipv4.ip_forward=1");
        var topology = Cluster.Topology(Service(ForwardingMethod.Masq, "10.77.1."));
        var group = topology.Groups[0];
        var gateway = new IpResource { Name = "inner", Address = "10.77.1.50" };
        topology = topology with { Groups = [group with { Resources = [.. group.Resources, gateway] }] };
        _cluster.Begin(topology, "d1", "r1");
        _cluster["d1"].Hold(gateway.Address, held: true, on: "eth1");
        ReturnWithoutSetUp("its answer arrived on eth0", "d1");

        _cluster.Start("r2").Director.Follow(topology);
        _cluster.AssertServed();
    }

    [Fact]
    public async Task A_server_that_only_ignores_the_test_gets_clients_once_the_test_is_overruled()
    {
        var service = Service(ForwardingMethod.Gate, "10.77.0.");
        _cluster.Network["r2"].Run("ip", "rule", "add", "from", Cluster.Vip, "to", "10.77.0.1", "blackhole");
        _cluster.Begin(Cluster.Topology(service), "d1", "r1", "r2");
        ReturnWithoutSetUp("but not a test from 10.77.0.1 to 10.77.0.50", "d1");

        var overruled = service with { RealServers = [Cluster.Real(1), Cluster.Real(2) with { SelfTest = false }] };
        _cluster["d1"].Director.Follow(Cluster.Topology(overruled));
        _cluster.AssertServed();
        await _cluster.AssertSelfTestAsync(ok: true, "but not a test from", "selfTest is false");
        var result = await _cluster.Network["d1"].Do(() => _cluster["d1"].Director.SelfTestAsync("web"));
        Assert.StartsWith(Cluster.Real(2).Address + ":", Assert.Single(result.FailedServers!), StringComparison.Ordinal);

        _cluster.Network["r2"].Run("ip", "route", "add", "blackhole", "10.77.0.1");
        Wait.Until(() => ReportOf("d1") is { State: CheckState.Down, FailsSelfTest: null }, "its health check still counts");
    }

    [Fact]
    public void The_fallback_gets_the_clients_before_a_server_that_has_failed_the_test()
    {
        var service = Service(ForwardingMethod.Gate, "10.77.0.") with { Fallback = new FallbackServer("10.77.0.1", 80) };
        _cluster.Network["d1"].Serve(80);
        _cluster.Begin(Cluster.Topology(service), "d1", "r1");
        ReturnWithoutSetUp("answers on its own address", "d1");

        var onlySecond = service with { RealServers = [Cluster.Real(1) with { Weight = 0 }, Cluster.Real(2)] };
        _cluster["d1"].Director.Follow(Cluster.Topology(onlySecond));
        Wait.Until(() => Weighted() is not ["10.77.0.3"], "r1 gets no more clients");
        Assert.Equal(["10.77.0.1"], Weighted());
        Assert.Equal(["d1"], _cluster.Client.Ask(Cluster.Vip, 80, 1));

        _cluster.Start("r2").Director.Follow(Cluster.Topology(onlySecond));
        Wait.Until(() => _cluster.Client.Ask(Cluster.Vip, 80, 1) is ["r2"], "the repaired server replaces the fallback");
    }

    /// <summary>The new agent has nothing to compare r2 with, because r1 ignores the test by then.</summary>
    [Fact]
    public async Task A_restarted_agent_keeps_out_a_server_that_has_failed_the_test()
    {
        var topology = Cluster.Topology(Service(ForwardingMethod.Gate, "10.77.0."));
        _cluster.Begin(topology, "d1", "r1");
        ReturnWithoutSetUp("answers on its own address", "d1");
        await _cluster.StopAsync("d1");
        _cluster.Network["r1"].Run("ip", "rule", "add", "from", Cluster.Vip, "to", "10.77.0.1", "blackhole");

        _cluster.Start("d1").Director.Directing(DirectorRun.Group, running: true);
        _cluster["d1"].Director.Follow(topology);
        var marks = new HashSet<uint>();
        Wait.Until(() =>
        {
            Assert.Equal(["10.77.0.3"], Weighted());
            var tests = _cluster.Network["d1"].Kernel.Ipvs.Read().Table.Services.Select(entry => entry.Service.Key).Where(IpvsProbe.IsOwn);
            marks.UnionWith(tests.Select(test => test.Fwmark));
            return marks.Count > 5;
        }, "the new agent has tested r2 more than once");
    }

    [Fact]
    public void Under_wrr_a_returning_server_starts_with_a_small_share()
    {
        var service = Service(ForwardingMethod.Gate, "10.77.0.") with { Scheduler = "wrr", SlowStartSeconds = 3_600 };
        _cluster.Begin(Cluster.Topology(service), "d1", "r1", "r2");
        AwaitOnlyFirstServer("d1");
        var open = Enumerable.Range(0, 20).Select(_ => _cluster.Client.Connect(Cluster.Vip, 80)!).ToList();

        _cluster.Network["r2"].Serve(80);
        Wait.Until(() => _cluster["d1"].Row("web")!.Destinations.Count == 2, "r2 is back");
        Assert.Equal(2, _cluster.Client.Ask(Cluster.Vip, 80, 22).Count(server => server == "r2"));
        open.ForEach(conversation => conversation.Dispose());
    }

    /// <summary>Only a kernel with several processors ("lab -q") refuses clients while it changes a scheduler.</summary>
    [Fact]
    public void A_slow_start_keeps_the_scheduler_and_refuses_no_client()
    {
        var service = Cluster.Service(Cluster.Real(1), Cluster.Real(2)) with { Scheduler = "wlc", SlowStartSeconds = 3_600 };
        var withoutSecond = service with { RealServers = [Cluster.Real(1), Cluster.Real(2) with { Weight = 0 }] };
        _cluster.Network["r2"].Serve(80);
        _cluster.Begin(Cluster.Topology(service), "d1", "r1", "r2");
        Wait.Until(() => _cluster.Client.Ask(Cluster.Vip, 80, 1) is ["r1"], "r1 serves");
        Wait.Until(() => _cluster.Client.Ask(Cluster.Vip, 80, 1) is ["r2"], "r2 serves");
        var answers = new List<string>();
        var schedulers = new HashSet<string>(StringComparer.Ordinal);

        for (var round = 0; round < 4; round++)
        {
            ChangeUnderTraffic(withoutSecond, serving: 1);
            ChangeUnderTraffic(service, serving: 2);
        }

        Assert.DoesNotContain("nobody", answers);
        Assert.Equal("wlc", Assert.Single(schedulers));

        void ChangeUnderTraffic(VirtualService changed, int serving)
        {
            _cluster["d1"].Director.Follow(Cluster.Topology(changed));
            Wait.Until(() =>
            {
                answers.AddRange(_cluster.Client.Ask(Cluster.Vip, 80, 20));
                var entry = _cluster.Network["d1"].Kernel.Ipvs.Read().Table.Services.Single(one => one.Service.Key.Port == 80);
                schedulers.Add(entry.Service.Scheduler);
                return entry.Destinations.Count(server => server.Weight > 0) == serving;
            }, $"{serving} servers get clients");
        }
    }

    private static VirtualService Service(ForwardingMethod method, string network) =>
        Cluster.Service(Cluster.Real(1, method, network), Cluster.Real(2, method, network)) with { Check = Check };

    private CheckReport ReportOf(string director) => _cluster[director].Director.Checks[1];

    private List<string> Weighted() =>
        [.. _cluster.Network["d1"].Services().Single().Destinations.Where(d => d.Weight > 0).Select(d => d.Key.Address.ToString())];

    private void AwaitOnlyFirstServer(params string[] directors)
    {
        Wait.Until(() => directors.All(director => _cluster[director].Row("web") is { Destinations.Count: 1 }), "r2 is out");
        Wait.Until(() => _cluster.Client.Ask(Cluster.Vip, 80, 1) is ["r1"], "r1 serves");
    }

    /// <summary>The client keeps asking until every director has found the fault.</summary>
    private void ReturnWithoutSetUp(string finding, params string[] directors)
    {
        AwaitOnlyFirstServer(directors);
        _cluster.Network["r2"].Serve(80);
        var answers = new List<string>();
        Wait.Until(() =>
        {
            answers.AddRange(_cluster.Client.Ask(Cluster.Vip, 80, 2));
            return directors.All(director => ReportOf(director).FailsSelfTest == true);
        }, "the directors have tested r2");
        answers.AddRange(_cluster.Client.Ask(Cluster.Vip, 80, 6));
        Assert.All(answers, server => Assert.Equal("r1", server));
        Assert.All(directors, director => Assert.Contains(finding, ReportOf(director).Detail, StringComparison.Ordinal));
    }
}
