using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Conditions;

/// <summary>What a host lacks for a while needs no operator. Nothing here runs cleanup.</summary>
[Trait("Proves", "safety")]
[Trait("Suite", "extended")]
public sealed class SelfHealingTests
{
    private const int Client = 4;

    private static readonly IpResource Vip =
        new() { Name = "vip", Address = AgentCluster.Vip.ToString(), PrefixLength = 24, Interface = "eth0" };

    [RootFact]
    public void An_interface_that_comes_late_or_again_makes_its_node_a_candidate()
    {
        const string make = "ip link add link eth0 name svc0 type macvlan mode bridge; ip link set svc0 up";
        using var hosts = new SeparateHosts(3);
        hosts.StartAll(
            SeparateHosts.Trio(new Group { Name = "web", Resources = [Vip with { Interface = "svc0", PrefixLength = 32 }] }));
        hosts.WaitForStatus(1, "web vip failing, rules this node out: there is no interface svc0");
        hosts.WaitForStatus(1, "a ruled-out (host vip); b ruled-out (host vip)");
        hosts.Run(1, make);
        hosts.Run(2, make);
        Served(by: 1);

        hosts.Run(2, "ip link del svc0");
        hosts.Run(1, "ip link del svc0");
        hosts.WaitForStatus(1, "waiting     web for no-candidate");
        hosts.Run(1, make);
        hosts.Run(2, make);
        Served(by: 1);
        hosts.PowerOff(1);
        Served(by: 2);

        void Served(int by) => hosts.Until(
            () => hosts.Run(by, "ip -o address").Contains(Vip.Address, StringComparison.Ordinal)
                && hosts.Run(Client, $"ip neigh flush dev eth0; ping -c 1 -W 1 {Vip.Address} || true")
                .Contains(" 1 received", StringComparison.Ordinal),
            $"host {by} does not serve the VIP");
    }

    [RootFact]
    public void A_service_is_retried_a_route_restored_and_an_appended_address_starts_alone()
    {
        using var hosts = new SeparateHosts(3);
        var service = new CommandResource
        {
            Name = "app",
            Start = ["/bin/sh", "-c", $"cd {hosts.Here}; echo start >>calls; test -e repaired"],
            Stop = ["/bin/sh", "-c", $"echo stop >>{hosts.Here}/calls"],
        };
        var route = new RouteResource { Name = "back", Destination = "10.78.0.0/24", Via = "10.88.0.100" };
        var group = new Group { Name = "web", Resources = [service, Vip, route] };
        hosts.StartAll(SeparateHosts.Trio(group));
        hosts.WaitForStatus(1, "The cluster tries again by itself");
        File.WriteAllText(hosts.Own(2, "repaired"), "");
        hosts.WaitForOwner(2);
        hosts.WaitForStatus(2, "web started");
        hosts.Until(() => hosts.Events(2, EventKind.GroupStarted).Count > 0, "the start is not logged");
        var (calls, failures) = (hosts.Lines(2, "calls"), hosts.Events(2, EventKind.GroupFailed).Count);

        hosts.Run(2, "ip route flush 10.78.0.0/24");
        hosts.Until(() => hosts.Events(2, EventKind.RouteRestored).Count == 1, "the route is not restored");
        Assert.Contains("via 10.88.0.100", hosts.Run(2, "ip route show 10.78.0.0/24"), StringComparison.Ordinal);

        hosts.Revise(3,
            SeparateHosts.Trio(group with { Resources = [.. group.Resources, Vip with { Name = "second", Address = "10.88.0.51" }] }));
        hosts.Until(() =>
            hosts.Run(Client, "ping -c 1 -W 1 10.88.0.51 || true").Contains(" 1 received", StringComparison.Ordinal), "no second VIP");
        Assert.Equal(calls, hosts.Lines(2, "calls"));
        hosts.WaitForOwner(2);
        Assert.Equal((0, failures), (hosts.Events(2, EventKind.AddressRemoved).Count, hosts.Events(2, EventKind.GroupFailed).Count));
    }
}
