# Experimental: no tested guide sets this example up. See docs/limits.md.
# A VIP that keeps its MAC address in a failover, for a router that ignores gratuitous ARP.
name: virtual-mac
paths:
  - { name: lan, kind: unicast }
nodes:
  - { name: node1, roles: [director], priority: 110, addresses: [{ path: lan, address: 10.88.0.1 }] }
  - { name: node2, roles: [director], addresses: [{ path: lan, address: 10.88.0.2 }] }
  - { name: node3, roles: [member], addresses: [{ path: lan, address: 10.88.0.3 }] }
groups:
  - name: vip
    resources:
      - kind: ip
        name: vip
        address: 10.88.0.50
        interface: eth0
        virtualMac: { address: "00:00:5e:00:01:33", device: vrrp.51 }
