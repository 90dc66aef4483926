using ClusterPortal.Shared.Topology;
using static ClusterPortal.Machines.Tests.GuestCluster;

namespace ClusterPortal.Machines.Tests;

/// <summary>Boots and the real network managers; run by <c>./portal test NAME</c>. One VIP lies on a VLAN over a bond.</summary>
public sealed class NetworkTests : IDisposable
{
    private const string Vip = "10.77.7.50";

    /// <summary>udev's coldplug is masked in the lab, and both managers wait for it.</summary>
    private const string ReleaseInterfaces = """
        ifdown -a --exclude eth2 --exclude lo || true
        rm -f /etc/network/interfaces.d/eth[01]
        udevadm trigger --action=add --subsystem-match=net --settle
        """;

    private static readonly Group Web = new()
    {
        Name = "web",
        Resources =
        [
            new IpResource { Name = "ip", Address = Vip, Interface = "bond0.7" },
            Patient(new SystemdResource { Name = "web", Unit = "web" }),
        ],
    };

    private readonly MachineLab _lab = new(3);

    [RootFact]
    public void The_VIP_survives_network_managers_a_late_network_a_reboot_and_a_cold_start()
    {
        Parallel.ForEach(_lab.Guests, guest => _lab.Run(guest, $"{WebUnit()}\n{ReleaseInterfaces}\n{NetworkOf(guest)}"));
        _lab.StartAgents(Web);
        _lab.WaitForOwner(Vip, 1);

        Keeps_the_VIP(1, "systemctl restart systemd-networkd; networkctl reconfigure bond0.7 eth1");

        // Guest 1 boots without a network, which comes when its agent has long been running.
        var boot = _lab.Run(1, "systemctl disable systemd-networkd; cat /proc/sys/kernel/random/boot_id");
        _lab.Try(1, "systemctl reboot");
        _lab.WaitForOwner(Vip, 2);
        Keeps_the_VIP(2, "systemctl restart NetworkManager; nm-online -s; nmcli device reapply bond0.7");
        _lab.Until(() => _lab.Try(1, $"{Unit} status >/dev/null && cat /proc/sys/kernel/random/boot_id") is { } now && now != boot,
            "the agent does not start without a network");
        _lab.Run(1, "systemctl enable --now systemd-networkd");
        _lab.WaitForOwner(Vip, 1);

        Parallel.ForEach(_lab.Guests, guest => _lab.Run(guest, "sync"));
        Parallel.ForEach(_lab.Guests, _lab.PowerOff);
        Parallel.ForEach(_lab.Guests, _lab.PowerOn);
        _lab.WaitForOwner(Vip, 1);
    }

    public void Dispose() => _lab.Dispose();

    /// <summary>Guest 2 uses NetworkManager, the others systemd-networkd.</summary>
    private static string NetworkOf(int guest) => """
        printf '[Service]\nExecStart=udevadm trigger --action=add --subsystem-match=net\n[Install]\nWantedBy=multi-user.target\n' \
          >/etc/systemd/system/coldplug.service
        systemctl enable coldplug

        """ + (guest == 2
        ? $"""
            systemctl enable --now NetworkManager
            nmcli connection add type ethernet ifname eth1 ip4 10.77.1.{guest}/24 ipv6.method disabled
            nmcli connection add type bond ifname bond0 mode active-backup ipv4.method disabled ipv6.method disabled
            nmcli connection add type ethernet ifname eth0 master bond0
            nmcli connection add type vlan ifname bond0.7 dev bond0 id 7 ip4 10.77.7.{guest}/24 ipv6.method disabled
            """
        : $"""
            cd /etc/systemd/network
            printf '[NetDev]\nName=bond0\nKind=bond\n[Bond]\nMode=active-backup\n' >bond0.netdev
            printf '[NetDev]\nName=bond0.7\nKind=vlan\n[VLAN]\nId=7\n' >vlan.netdev
            printf '[Match]\nName=eth0\n[Network]\nBond=bond0\n' >eth0.network
            printf '[Match]\nName=eth1\n[Network]\nAddress=10.77.1.{guest}/24\n' >eth1.network
            printf '[Match]\nName=bond0\n[Network]\nVLAN=bond0.7\n' >bond0.network
            printf '[Match]\nName=bond0.7\n[Network]\nAddress=10.77.7.{guest}/24\n' >vlan.network
            systemctl enable --now systemd-networkd
            """);

    /// <summary>The service is not restarted for it.</summary>
    private void Keeps_the_VIP(int guest, string disturbance)
    {
        var web = _lab.Run(guest, "systemctl show -p MainPID web");
        _lab.Run(guest, disturbance);
        _lab.WaitForOwner(Vip, guest);
        Assert.Equal(web, _lab.Run(guest, "systemctl show -p MainPID web"));
    }
}
