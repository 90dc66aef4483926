# Experimental: no tested guide sets this example up. See docs/limits.md.
# Two VIPs that move between three racks. BIRD on the owner announces them to its rack's router.
name: routed-vip
routing: { daemon: bird }
paths:
  - { name: lan, kind: unicast }
nodes:
  - name: node1
    roles: [director]
    priority: 120
    addresses: [{ path: lan, address: 10.0.1.11 }]
  - name: node2
    roles: [director]
    priority: 110
    addresses: [{ path: lan, address: 10.0.2.11 }]
  - name: node3
    roles: [director]
    addresses: [{ path: lan, address: 10.0.3.11 }]
groups:
  - name: vip
    resources:
      - { kind: ip, name: vip, address: 192.0.2.100, routed: true }
      - { kind: ip, name: vip6, address: "2001:db8:100::1", routed: true }
