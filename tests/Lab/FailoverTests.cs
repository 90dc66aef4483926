using System.Net;
using System.Text.RegularExpressions;
using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Lab.Tests;

/// <summary>The address goes from one director to the other while clients talk.</summary>
public sealed class FailoverTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly string[] Reals = ["r1", "r2"];
    private static readonly DirectorResource Director = new() { Name = "lvs", SyncDaemon = new SyncDaemon { Interface = "eth1", SyncId = 7 } };

    private readonly Cluster _cluster = new();
    private readonly List<(string Address, string On)> _addresses = [(Cluster.Vip, "eth0")];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public void Established_connections_survive_a_failover_and_the_way_back()
    {
        Serve(Reals);
        _cluster.Begin(Cluster.Topology(Cluster.Service(Cluster.Real(1), Cluster.Real(2)), Director), ["d1", "d2", .. Reals]);
        _cluster.AssertServed();
        AssertRoles(master: "d1", backup: "d2");
        MoveUnderLoad("d1", "d2");
        AssertRoles(master: "d2", backup: "d1");
        MoveUnderLoad("d2", "d1");
    }

    /// <summary>Takes minutes: <c>./portal bench connections</c>.</summary>
    [Fact]
    [Trait("Proof", "long")]
    public void Ten_thousand_established_connections_survive_a_failover()
    {
        Serve(Reals);
        _cluster.Begin(Cluster.Topology(Cluster.Service(Cluster.Real(1), Cluster.Real(2)), Director), ["d1", "d2", .. Reals]);
        _cluster.AssertServed();
        AssertRoles(master: "d1", backup: "d2");
        MoveUnderLoad("d1", "d2", clients: 10_000);
    }

    [Theory]
    [InlineData("tunnel")]
    [InlineData("masquerading")]
    [InlineData("ipv6")]
    [InlineData("firewall mark")]
    [InlineData("persistence")]
    [Trait("Suite", "extended")]
    public void Connections_survive_by_every_way_of_forwarding(string way)
    {
        Serve(Reals);
        var service = Cluster.Service(Cluster.Real(1), Cluster.Real(2));
        var more = new List<Resource>();
        switch (way)
        {
            case "tunnel":
                service = service with { RealServers = [Cluster.Real(1, ForwardingMethod.Ipip, "10.77.1."), Cluster.Real(2, ForwardingMethod.Ipip, "10.77.1.")] };
                break;
            case "masquerading":
                service = service with { RealServers = [Cluster.Real(1, ForwardingMethod.Masq, "10.77.1."), Cluster.Real(2, ForwardingMethod.Masq, "10.77.1.")] };
                more.Add(new IpResource { Name = "inner", Address = "10.77.1.50" });
                _addresses.Add(("10.77.1.50", "eth1"));
                foreach (var real in Reals)
                    Tool.Ip(_cluster.Network[real].Namespace, ["link set eth0 down"]);
                break;
            case "ipv6":
                service = service with { Address = Cluster.Vip6, RealServers = [Cluster.Real(1, network: "fd77::"), Cluster.Real(2, network: "fd77::")] };
                _addresses[0] = (Cluster.Vip6, "eth0");
                break;
            case "firewall mark":
                service = service with { Address = null, Port = 0, Fwmark = 7 };
                foreach (var director in (string[])["d1", "d2"])
                    _cluster.Network[director].Mark(7);
                break;
            default:
                service = service with { Persistence = new Persistence(60) };
                break;
        }

        var topology = Cluster.Topology(service, Director);
        var group = topology.Groups[0];
        _cluster.Begin(topology with { Groups = [group with { Resources = [.. group.Resources, .. more] }] }, ["d1", "d2", .. Reals]);
        _addresses.ForEach(a => _cluster["d1"].Hold(a.Address, held: true, a.On));
        Wait.Until(() => _cluster.Client.Ask(_addresses[0].Address, 80, 4).All(n => n[0] == 'r'), "the real servers answer");
        AssertRoles(master: "d1", backup: "d2");
        var before = _cluster.Client.Ask(_addresses[0].Address, 80, 1);
        MoveUnderLoad("d1", "d2");
        if (service.Persistence is not null)
            Assert.Equal(before, _cluster.Client.Ask(_addresses[0].Address, 80, 1));
    }

    /// <summary>Nothing is remembered of them, so nothing can be lost.</summary>
    [Fact]
    public void Single_packets_go_to_both_servers_before_and_after_a_failover()
    {
        var service = Cluster.Service(Cluster.Real(1), Cluster.Real(2)) with { Protocol = IpvsProtocol.Udp, Port = 5353, OnePacket = true };
        _cluster.Begin(Cluster.Topology(service), ["d1", "d2", .. Reals]);
        Wait.Until(() => Reals.All(r => _cluster.Network[r].Kernel.Addresses.List().Any(a => a.Address.Equals(IPAddress.Parse(Cluster.Vip)))), "the real servers hold the address");
        foreach (var real in Reals)
            _cluster.Network[real].ServeDatagrams(IPAddress.Parse(Cluster.Vip), 5353);
        AssertBothAnswer();
        _cluster["d1"].Hold(Cluster.Vip, held: false);
        _cluster["d2"].Hold(Cluster.Vip, held: true);
        AssertBothAnswer();

        void AssertBothAnswer() => Wait.Until(() => _cluster.Client.AskByDatagram(Cluster.Vip, 5353, 4).ToHashSet().SetEquals(Reals), "packets of one socket go to both servers");
    }

    /// <summary>lvs-dr-pair: each director is a real server too, and balances only what it receives as director.</summary>
    [Fact]
    public void Directors_that_serve_balance_once_and_keep_their_own_connections()
    {
        Serve("d1", "d2", "r1");
        var service = Cluster.Service(Cluster.Real(-1), Cluster.Real(0), Cluster.Real(1));
        _cluster.Begin(Cluster.Topology(service, Director), "d1", "d2", "r1");
        AssertAllServe();
        Wait.Until(() => Servers("d2").SequenceEqual(["10.77.0.2:80"]), "the other director holds itself alone");
        MoveUnderLoad("d1", "d2");
        AssertAllServe();
        Wait.Until(() => Servers("d1").SequenceEqual(["10.77.0.1:80"]), "the former director holds itself alone");
    }

    private void AssertAllServe() => Wait.Until(() => _cluster.Client.Ask(Cluster.Vip, 80, 6).Order(StringComparer.Ordinal).SequenceEqual(["d1", "d1", "d2", "d2", "r1", "r1"]), "all three serve alike");

    private IEnumerable<string> Servers(string node) => _cluster.Network[node].Services().SelectMany(s => s.Destinations).Select(d => IpvsCompiler.Endpoint(d.Key));

    private void Serve(params string[] nodes)
    {
        foreach (var node in nodes)
            _cluster.Network[node].Serve(80);
    }

    private void MoveUnderLoad(string from, string to, int clients = 40)
    {
        var talks = Enumerable.Range(0, clients).Select(_ => _cluster.Client.Connect(_addresses[0].Address, 80)!).ToList();
        try
        {
            // What the master tells (sync_threshold: after the third packet) has to arrive.
            Assert.All(talks, t => Assert.True(t.Goes("one") && t.Goes("two")));
            Wait.Until(() => Knows(to, talks), $"{to} knows the connections");
            Wait.Until(() => WithoutTimes(_cluster.Network[to].Run("ipvsadm", "-Lnc")) == WithoutTimes(IpvsadmTools.Connections(Known(to), IpvsadmNames.Numeric)), "ipvsadm lists the same connections");
            _addresses.ForEach(a => _cluster[from].Hold(a.Address, held: false, a.On));
            _addresses.ForEach(a => _cluster[to].Hold(a.Address, held: true, a.On));
            var broken = talks.Where(t => !t.Goes("three")).Select(t => t.Server).ToList();
            output.WriteLine($"{clients - broken.Count} of {clients} connections go on after the move from {from} to {to}.");
            Assert.Empty(broken);
        }
        finally
        {
            talks.ForEach(t => t.Dispose());
        }
    }

    /// <summary>A busy machine loses messages of the kernel's daemons. They come again with every fiftieth packet (sync_threshold), so who is unknown talks on.</summary>
    private bool Knows(string node, List<Conversation> talks)
    {
        var known = Known(node).Where(c => c.State == "ESTABLISHED").Select(c => c.Client.Port).ToHashSet();
        var unknown = talks.Where(t => !known.Contains(t.Port)).ToList();
        unknown.ForEach(t => t.Goes("more"));
        return unknown.Count == 0;
    }

    private IReadOnlyList<IpvsConnection> Known(string node) => _cluster.Network[node].Do(_cluster.Network[node].Kernel.Ipvs.Connections);

    private static string WithoutTimes(string connections) => Regex.Replace(connections, "[0-9]{2}:[0-9]{2} ", "", RegexOptions.None, TimeSpan.FromSeconds(10));

    private void AssertRoles(string master, string backup)
    {
        Wait.Until(() => Roles(master).SequenceEqual([IpvsSyncState.Master]), $"{master} tells");
        Wait.Until(() => Roles(backup).SequenceEqual([IpvsSyncState.Backup]), $"{backup} hears");
    }

    private IEnumerable<IpvsSyncState> Roles(string node) => _cluster.Network[node].Kernel.Ipvs.SyncDaemons().Select(d => d.State);
}
