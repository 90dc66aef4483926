using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Linux.Tests.Contract;
using static ClusterPortal.Agent.Linux.Tests.Contract.GateContract;
using static ClusterPortal.Agent.Linux.Tests.Gate.GateBench;

namespace ClusterPortal.Agent.Linux.Tests.Gate;

/// <summary>As where eBPF is refused.</summary>
[Trait("Suite", "extended")]
public sealed class LinuxGateNftLayerTests() : GateLayerContract(bpf: false);

/// <summary>As after a firewall reload while the agent hangs.</summary>
[Trait("Suite", "extended")]
public sealed class LinuxGateBpfLayerTests() : GateLayerContract(bpf: true);

/// <summary>What each layer of the filter does alone, with real packets over IPv4 and IPv6.</summary>
[Trait("Proves", "safety")]
public abstract class GateLayerContract : IDisposable
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(300);

    private readonly GateBench _bench = new();
    private readonly IGate _gate;
    private readonly bool _bpf;

    protected GateLayerContract(bool bpf) => (_gate, _bpf) = (_bench.NewGate(bpf), bpf);

    private NamespaceThread Node => _bench.Hosts.Node;

    private NamespaceThread Client => _bench.Hosts.Client;

    [NeedsBench]
    public void After_its_lease_a_host_neither_takes_nor_sends_packets_of_the_vip()
    {
        Change(() => _gate.Install(Plan(Vips)));
        _bench.SetVips();
        _bench.Remember();
        Change(() => _gate.Open(Vips, Long));
        AssertBothWays(true);
        Change(() => _gate.Close(Vips));
        AssertBothWays(false);
        Expire();
        AssertBothWays(false);
        Assert.All(Vips, vip => AssertArrives(true, Node, NodeOf(vip), Client, ClientOf(vip)));

        // Nor does it ask for a neighbour in the VIP's name, which would draw that neighbour back to it.
        _bench.InNode("ip neigh flush dev eth0 nud all");
        _bench.InClient("ip neigh flush dev eth0 nud all");
        Assert.All(Vips, vip => AssertArrives(false, Node, vip, Client, ClientOf(vip)));
        Assert.DoesNotContain("50 ", _bench.InClient("ip neigh"), StringComparison.Ordinal);
    }

    /// <summary>The other VIPs end in the same bits, so they share the eBPF counters.</summary>
    [NeedsBench]
    public void A_closed_vip_stays_closed_beside_open_ones()
    {
        IPAddress[] others = [IPAddress.Parse("10.97.0.50"), IPAddress.Parse("fd97::50")];
        IPAddress[] all = [.. others, .. Vips];
        _bench.SetVips();
        _bench.Remember();
        _gate.Install(Plan(others));
        (Action Step, bool Open)[] steps =
        [
            (() => _gate.Open(others, Long), true), // not filtered yet
            (() => _gate.Install(Plan(all)), false),
            (() => _gate.Open(Vips, Long), true),
            (() => _gate.Close(Vips), false),
            (_gate.Release, false), // renews, and waits for it
            (() => _gate.Install(Plan(Vips)), false),
        ];
        foreach (var (step, open) in steps)
        {
            Change(step);
            AssertBothWays(open);
        }
    }

    [NeedsBench]
    public void Of_many_addresses_exactly_the_vips_are_filtered()
    {
        var random = new Random(1);
        _bench.Remember();
        _bench.InNode("sysctl -qw net.ipv4.ip_nonlocal_bind=1 net.ipv6.ip_nonlocal_bind=1; ip route add local 10.64.0.0/12 dev lo");
        foreach (var client in Vips.Select(ClientOf))
        {
            using var receiver = Bind(Client, client);
            for (var round = 0; round < 16; round++)
            {
                var (first, span) = (random.Next(1 << 19), 16 << round);
                var addresses = Enumerable.Range(0, 24).Select(_ => first + random.Next(span)).Distinct()
                    .Select(n => IPAddress.Parse(client.Equals(ClientOf(Vip))
                        ? $"10.{(64 << 16) + n}" : $"fd97::{n >> 16:x}:{(ushort)n:x}"))
                    .ToList();
                var vips = addresses.Take(1 + (round % 8)).ToList();
                Change(() => _gate.Install(Plan(vips)));
                foreach (var address in addresses)
                {
                    using var sender = Bind(Node, address);
                    Send(sender, address.GetAddressBytes(), receiver.LocalEndPoint!);
                }

                var packet = new byte[16];
                var expected = addresses.Except(vips).ToHashSet();
                Assert.Equal(expected, expected.Select(_ => new IPAddress(packet.AsSpan(0, receiver.Receive(packet)))).ToHashSet());
            }
        }
    }

    [NeedsBench]
    public void No_other_card_answers_after_the_lease()
    {
        _gate.Install(Plan(Vips));
        _bench.SetVips();
        _bench.InNode("sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0;"
            + "ip link add link eth0 name second address 02:99:00:00:00:11 up type macvlan mode bridge");
        if (_bpf)
            _gate.Repair(); // nftables needs no agent to cover a new interface
        _bench.Remember("02:99:00:00:00:11");
        Change(() => _gate.Open(Vips, Long));
        Assert.All(Vips, _bench.WaitUntilClaimed);
        AssertBothWays(true);
        Expire();
        AssertBothWays(false);
        Assert.All(Vips, vip => Assert.False(_bench.Claimed(vip)));
    }

    [NeedsBench]
    public void A_real_server_takes_a_directors_packets_and_replies_without_a_lease()
    {
        _gate.Install(Plan(Vips) with { Directors = [TwoHosts.ClientHardware] });
        _bench.InNode($"ip addr add {Vip}/32 dev lo; ip addr add {Vip6}/128 dev lo");
        _bench.Remember();
        Change(() => _gate.Repair());
        AssertBothWays(true);
        _bench.SetVips();
        Expire();
        AssertBothWays(true);
        Assert.All(Vips, vip => Assert.False(_bench.Claimed(vip)));

        Change(() => _gate.Install(Plan(Vips) with { Directors = [PhysicalAddress.Parse("02:99:00:00:00:77")] }));
        Assert.All(Vips, vip => AssertArrives(false, Client, ClientOf(vip), Node, vip));

        // Another interface, as a tunnel's is.
        _bench.InNode("ip link add link eth0 name inner address 02:99:00:00:00:11 up type macvlan;"
            + "sysctl -qw net.ipv4.conf.inner.rp_filter=0");
        _bench.Remember("02:99:00:00:00:11");
        Change(() => _gate.Repair());
        AssertBothWays(true);
    }

    [NeedsBench]
    public void A_standby_is_a_client_of_the_vip_and_bridges_its_packets()
    {
        _bench.AddFar();
        _bench.InFar($"ip addr add {Vip}/24 dev eth0; ip addr add {Vip6}/64 dev eth0 nodad");
        _gate.Install(Plan(Vips));
        _bench.InNode("ip link add br0 up type bridge mcast_snooping 0; ip addr flush dev eth0; ip link set eth0 master br0;"
            + "ip link set eth1 master br0; ip addr add 10.99.0.1/24 dev br0; ip addr add fd99::1/64 dev br0 nodad");
        foreach (var repaired in (bool[])[false, true])
        {
            Change(() => _ = repaired ? _gate.Repair() : null);
            foreach (var vip in Vips)
            {
                AssertExchange(Client, ClientOf(vip), _bench.Far, vip);
                AssertExchange(Node, NodeOf(vip), _bench.Far, vip);
            }
        }
    }

    [NeedsBench]
    public void A_standby_routes_the_packets_of_the_vip()
    {
        IPAddress[] vips = [IPAddress.Parse("10.98.0.50"), IPAddress.Parse("fd98::50")];
        AddRoutedNetwork(host: 50);
        Change(() => _gate.Install(Plan(vips)));
        Assert.All(vips, vip => AssertExchange(Client, ClientOf(vip), _bench.Far, vip));
    }

    [NeedsBench]
    public void Nat_for_the_vip_ends_with_the_lease()
    {
        var inner = IPAddress.Parse("10.98.0.2");
        AddRoutedNetwork(host: 2);
        _gate.Install(Plan(Vips));
        _bench.SetVips();
        _bench.Remember();
        foreach (var leased in (bool[])[true, false])
        {
            if (leased)
                Change(() => _gate.Open(Vips, Long));
            else
                Expire();
            _bench.InNode($"nft 'add table ip nat; add chain ip nat in {{ type nat hook prerouting priority -100; }};"
                + $"add rule ip nat in ip daddr {Vip} dnat to {inner};"
                + $"add chain ip nat out {{ type nat hook postrouting priority 100; }};"
                + $"add rule ip nat out ip saddr {inner} snat to {Vip}'");
            AssertArrives(leased, Client, ClientOf(Vip), _bench.Far, Vip, bound: inner);
            AssertArrives(leased, _bench.Far, inner, Client, ClientOf(Vip));
        }
    }

    public void Dispose()
    {
        _bench.Dispose();
        GC.SuppressFinalize(this);
    }

    private static void AssertExchange(NamespaceThread one, IPAddress its, NamespaceThread other, IPAddress others)
    {
        AssertArrives(true, one, its, other, others);
        AssertArrives(true, other, others, one, its);
    }

    private void AddRoutedNetwork(int host)
    {
        _bench.AddFar();
        _bench.InNode("ip addr add 10.98.0.1/24 dev eth1; ip addr add fd98::1/64 dev eth1 nodad;"
            + "sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1");
        _bench.InFar($"ip addr add 10.98.0.{host}/24 dev eth0; ip addr add fd98::{host}/64 dev eth0 nodad;"
            + "ip route add default via 10.98.0.1; ip route add default via fd98::1");
        _bench.InClient("ip route add default via 10.99.0.1; ip route add default via fd99::1");
    }

    private void AssertBothWays(bool arrives)
    {
        foreach (var vip in Vips)
        {
            AssertArrives(arrives, Client, ClientOf(vip), Node, vip);
            AssertArrives(arrives, Node, vip, Client, ClientOf(vip));
        }
    }

    private void Expire()
    {
        long end = 0;
        Change(() => SpinWait.SpinUntil(() =>
        {
            _gate.Close(Vips);
            return _gate.Open(Vips, end = In(Short));
        }));
        _bench.PassUntil(end);
    }

    private void Change(Action change)
    {
        change();
        if (_bpf)
            _bench.InNode("nft flush ruleset");
    }
}
