using System.Net;
using System.Net.Sockets;
using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;

namespace ClusterPortal.Lab.Tests;

/// <summary>A real server without an agent, wrong in one way after the other: the self test says what it is.</summary>
[Trait("Suite", "extended")]
public sealed class SelfTestTests : IAsyncLifetime
{
    private static readonly InterfaceAddress OnLoopback = new("lo", IPAddress.Parse(Cluster.Vip), 32);

    private readonly Cluster _cluster = new();

    private LabHost Real => _cluster.Network["r1"];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task What_is_wrong_on_a_real_server_is_said()
    {
        Real.Serve(80);
        Set("arp_ignore", 1);
        Set("arp_announce", 2);
        Real.Kernel.Addresses.Set(OnLoopback, lifetime: null);
        _cluster.Begin(Cluster.Topology(Cluster.Service(Cluster.Real(1)) with { Port = 80 }), "d1");
        Wait.Until(() => _cluster.Client.Ask(Cluster.Vip, 80, 1)[0] == "r1", "it serves");
        await _cluster.AssertSelfTestAsync(ok: true, "Only this node answers", "answers requests");

        Set("arp_announce", 0);
        await _cluster.AssertSelfTestAsync(ok: false, "The real server 10.77.0.3 (02:88:00:00:00:03) also answers ARP for 10.77.0.50");
        Set("arp_announce", 2);

        Set("arp_ignore", 0);
        await _cluster.AssertSelfTestAsync(ok: false, "The real server 10.77.0.3 (02:88:00:00:00:03) also answers ARP for 10.77.0.50");
        Set("arp_ignore", 1);

        Real.Kernel.Addresses.Remove(OnLoopback);
        await _cluster.AssertSelfTestAsync(ok: false,
            "10.77.0.3:80 answers on its own address, but not a test from 10.77.0.1 to 10.77.0.50");
        var alone = await _cluster.Network["d1"].Do(() => _cluster["d1"].Director.SelfTestAsync("web", "10.77.0.3:80"));
        Assert.Equal((false, null, 1), (alone.Ok, alone.Error, alone.Findings!.Count));
    }

    [Fact]
    public async Task Servers_that_answer_the_director_do_not_show_that_clients_are_served()
    {
        Real.Serve(80);
        _cluster.Begin(Cluster.Topology(Cluster.Service(Cluster.Real(1))), "d1", "r1");
        await _cluster.AssertSelfTestAsync(ok: true, "answers requests", "the way from the clients is untested");

        Real.Run("ip", "route", "add", "blackhole", "10.77.0.5");
        var clients = Enumerable.Range(0, 5).Select(_ => _cluster.Client.Do(() => new TcpClient(AddressFamily.InterNetwork))).ToList();
        foreach (var client in clients)
            _ = client.ConnectAsync(IPAddress.Parse(Cluster.Vip), 80);
        await _cluster.AssertSelfTestAsync(ok: false, "answers requests", "5 connections of clients hang in their handshake");
        clients.ForEach(client => client.Dispose());

        TrafficReport[] traffic = [new("g", Cluster.Vip, 80) { RealServer = "10.77.0.3:80", Stalls = true }];
        var named = await _cluster.Network["d1"].Do(() => _cluster["d1"].Director.SelfTestAsync("web", "10.77.0.3:80", traffic));
        Assert.False(named.Ok);
        Assert.StartsWith("The clients' connections to ", Assert.Single(named.Findings!), StringComparison.Ordinal);
    }

    private void Set(string name, int value) => Real.Do(() =>
    {
        Real.Kernel.Settings.Write("net/ipv4/conf/all/" + name, value.ToString(provider: null));
        return true;
    });
}
