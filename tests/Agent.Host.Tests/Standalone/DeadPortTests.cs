using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>A switch port of a pair drops frames and keeps its carrier. Host 3 is the router, and a owns the VIP at first.</summary>
[Trait("Suite", "extended")]
public sealed class DeadPortTests : IDisposable
{
    private const int Router = 3;

    private bool _isIpv6;

    private ServingPair Pair => field ??= new(_isIpv6);

    public void Dispose() => Pair.Dispose();

    [RootFact]
    public void The_VIP_stays_with_its_clients_when_a_silent_owner_returns() => FailOverAndRepair(() => Pair.Network.Isolate(1));

    [RootFact]
    public void The_VIP_stays_with_its_clients_when_a_mute_owner_returns() => FailOverAndRepair(() =>
    {
        Pair.Network.DropFramesFrom(1);
        // The router's own requests still arrive, and are no answers.
        Pair.Run(Router, $"for i in $(seq 100); do ip neigh replace {Pair.Address(99)} dev eth0 use; sleep 0.1; "
            + $"ip neigh delete {Pair.Address(99)} dev eth0; done >/dev/null 2>&1 </dev/null &");
    });

    [RootFact]
    public void The_standby_takes_over_from_a_deaf_owner() => FailOverAndRepair(() => Pair.Network.DropFramesTo(1));

    [RootFact]
    public void The_standby_takes_over_from_a_deaf_owner_whose_router_is_link_local()
    {
        _isIpv6 = true;
        Pair.Run(Router, "ip address add fe80::3/64 dev eth0 nodad");

        FailOverAndRepair(() => Pair.Network.DropFramesTo(1));
    }

    [RootFact]
    public void A_deaf_standby_does_not_draw_the_clients()
    {
        Form();

        // The switch's end of the cable would send router solicitations of its own, past the bridge's rules.
        Tool.InNamespace(Pair.Network.Switch, "echo 1 >/proc/sys/net/ipv6/conf/n2e0/disable_ipv6");
        Pair.Network.DropFramesTo(2);
        Assert.Equal(1, Pair.Session(requests: 50));
        Assert.False(Pair.Holds(2));
        Assert.Contains("eth0 has a carrier, but neither the router nor another node answers there", Pair.Ask(2, "status"));

        Pair.Network.Rejoin(2);
        Assert.Equal(1, Pair.Session(requests: 30));
        Pair.Until(() => Pair.Report(2).Conditions.Count == 0, "b is not ready again");
    }

    [RootFact]
    public void A_standby_that_has_lost_the_router_too_takes_over_once_a_client_asks()
    {
        Form();

        Pair.Network.Isolate(1, Router);
        Pair.Kill(1);

        Pair.WaitForServer(2);
    }

    [RootFact]
    public void An_owner_that_only_a_firewall_deafens_keeps_the_VIP_without_its_router()
    {
        Form();

        Pair.Block(1);
        Pair.Network.Isolate(Router);

        Assert.Equal(1, Pair.Session(requests: 50));
        Assert.False(Pair.Holds(2));
    }

    [RootFact]
    public void A_service_leaves_a_dead_port_while_a_second_path_carries_the_heartbeats()
    {
        FormWithServiceAndSecondPath();

        Pair.Network.Detach(1, 0);
        Pair.WaitForServer(2);
        Pair.Network.Attach(1, 0);

        Pair.Until(() => Pair.Report(1).Groups[0].FailCount == 0 && Pair.Report(1).Conditions.Count == 0, "a is not ready again");
        Assert.Equal(2, Pair.Session(requests: 10));
    }

    [RootFact]
    public void A_service_stays_when_the_whole_switch_is_dead()
    {
        FormWithServiceAndSecondPath();

        Pair.Network.Detach(1, 0);
        Pair.Network.Detach(2, 0);
        var longAfter = Pair.Report(1).UptimeMs + 15_000;
        Pair.Until(() => Pair.Report(1).UptimeMs > longAfter, "a has ended");

        Assert.True(BlamesItsPort(1) && BlamesItsPort(2));
        Assert.Equal(["a"], File.ReadAllLines(Pair.PathOf("starts")));
        Assert.True(Pair.Holds(1));
    }

    private int Announcements(int host) => File.ReadLines(Pair.PathOf($"{host}.log")).Count(line => line.Contains("arp-sent"));

    private bool BlamesItsPort(int host) => Pair.Report(host).Conditions.Any(one => one.State == ConditionState.Settling);

    private void FormWithServiceAndSecondPath()
    {
        Form();
        var running = Pair.PathOf("running-$(hostname)");
        var program = $"{{kind: command, name: app, start: [/bin/sh, -c, \"hostname >>{Pair.PathOf("starts")}; touch {running}\"], "
            + $"stop: [/bin/sh, -c, \"rm -f {running}\"], monitor: [/bin/sh, -c, \"test -e {running}\"]}}";
        Pair.Command(1, "edit --add '/paths={name: backup, kind: broadcast, interface: eth1}' --set /groups/vip/moveWhenNotServed=false "
            + $"--set /groups/vip/takeover=timeout --add '/groups/vip/resources={program}'");
        Pair.Until(() => Pair.Report(1).Peers[0].Paths.Count(path => path.State == PathState.Up) == 2, "the second path is not up");
    }

    private void Form()
    {
        var route = $"ip route add default via {(_isIpv6 ? "fe80::3" : Pair.Address(Router))} dev eth0";
        Pair.Run(1, route);
        Pair.Run(2, route);
        Pair.Form();
        Assert.Equal(1, Pair.Session(requests: 10));
    }

    private void FailOverAndRepair(Action fault)
    {
        Form();

        fault();
        Pair.Until(() => BlamesItsPort(1), "a does not blame its port");
        var announcements = Announcements(1);
        Pair.WaitForServer(2);
        Assert.Equal(2, Pair.Session(requests: 30));
        Assert.Equal(announcements, Announcements(1));
        Pair.Network.Rejoin(1);

        Pair.Until(() => Pair.Holds(1) != Pair.Holds(2), "there is not one owner");
        Assert.Equal(2, Pair.Session(requests: 10));
    }
}
