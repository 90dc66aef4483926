namespace ClusterPortal.Machines.Tests;

/// <summary>Shell lines that run Debian's keepalived, heartbeat and Pacemaker on two guests, each preferring the first.</summary>
/// <param name="deadSeconds">How long heartbeat and corosync wait for a silent node.</param>
internal sealed class Predecessors(string lab, int deadSeconds = 60)
{
    public const string Packages = "keepalived heartbeat ldirectord pacemaker pacemaker-cli-utils corosync resource-agents "
        + "psmisc apache2 nfs-common nfs-kernel-server fence-agents e2fsprogs drbd-utils";
    public const string Vip = "10.77.0.50";
    public const string Backend = "10.99.0.2";

    /// <summary>The unit web, and a real server that echoes on port 7, in a namespace behind NAT.</summary>
    public string Common => $"""
        {GuestCluster.WebUnit()}
        printf '10.77.1.1 {lab}1\n10.77.1.2 {lab}2\n' >>/etc/hosts
        modprobe ip_vs
        ip netns add rs
        ip link add rs type veth peer name eth0 netns rs
        ip address add 10.99.0.1/24 dev rs
        ip link set rs up
        ip -n rs address add {Backend}/24 dev eth0
        ip -n rs link set eth0 up
        ip -n rs route add default via 10.99.0.1
        sysctl -qw net.ipv4.ip_forward=1
        systemd-run --quiet ip netns exec rs busybox nc -ll -p 7 -e /bin/cat
        """;

    public static string Keepalived(int guest) => $$"""
        cat >/etc/keepalived/keepalived.conf <<'END'
        vrrp_instance web {
          interface eth0
          virtual_router_id 7
          priority {{110 - (10 * guest)}}
          advert_int 3
          virtual_ipaddress {
            {{Vip}}/24
          }
        }
        virtual_server {{Vip}} 7 {
          lb_algo rr
          lb_kind NAT
          protocol TCP
          real_server {{Backend}} 7 {
            TCP_CHECK {
              connect_timeout 30
            }
          }
        }
        END
        {{Enable("keepalived")}}
        """;

    public string Heartbeat => $"""
        cd /etc/ha.d
        printf 'keepalive 2\ndeadtime {deadSeconds}\ninitdead 120\nbcast eth1\n' >ha.cf
        printf 'auto_failback on\nlogfacility daemon\nnode {lab}1 {lab}2\n' >>ha.cf
        printf 'auth 1\n1 sha1 lab\n' >authkeys
        chmod 600 authkeys
        echo '{lab}1 IPaddr2::{Vip}/24/eth0 web ldirectord::lab.cf' >haresources
        printf 'checktimeout=30\nvirtual={Vip}:7\n\treal={Backend}:7 masq\n' >lab.cf
        printf '\tscheduler=rr\n\tprotocol=tcp\n\tchecktype=connect\n' >>lab.cf
        printf '#!/bin/sh\n[ $1 = status ] || exec systemctl $1 web\nsystemctl -q is-active web && echo running\n' >resource.d/web
        chmod +x resource.d/web
        {Enable("heartbeat")}
        """;

    public string Pacemaker => PacemakerOn(lab, "10.77.1.", deadSeconds);

    /// <summary>The guest's number completes the name and the address.</summary>
    public static string PacemakerOn(string name, string address, int deadSeconds = 60) => $$"""
        cat >/etc/corosync/corosync.conf <<'END'
        totem {
          version: 2
          cluster_name: lab
          token: {{deadSeconds * 1_000}}
          crypto_cipher: none
          crypto_hash: none
        }
        quorum {
          provider: corosync_votequorum
          two_node: 1
        }
        nodelist {
        {{string.Concat(Enumerable.Range(1, 2).Select(i => $"node {{\nname: {name}{i}\nnodeid: {i}\nring0_addr: {address}{i}\n}}\n"))}}
        }
        END
        {{Enable("corosync pacemaker")}}
        """;

    public string PacemakerResources => $"""
        crm_attribute --name stonith-enabled --update false
        crm_attribute --type op_defaults --name timeout --update 300s
        cibadmin --create --scope resources --xml-text '<group id="all"><meta_attributes id="m">
          <nvpair id="m1" name="target-role" value="Stopped"/></meta_attributes>
          <primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id="a">
          <nvpair id="a1" name="ip" value="{Vip}"/><nvpair id="a2" name="cidr_netmask" value="24"/></instance_attributes></primitive>
          <primitive id="web" class="systemd" type="web"/></group>'
        cibadmin --create --scope constraints --xml-text '<rsc_location id="l" rsc="all" node="{lab}1" score="100"/>'
        crm_resource --resource all --meta --delete-parameter target-role
        """;

    // The image has lost the SysV links that the packages made, and the agent's systemctl needs them. update-rc.d is slow in a guest.
    public static string Enable(string units) => $"""
        for unit in {units}; do for level in 2 3 4 5; do ln -sf ../init.d/$unit /etc/rc$level.d/S01$unit; done; done
        SYSTEMCTL_SKIP_SYSV=1 systemctl enable --now {units}
        """;
}
