# Experimental: no tested guide sets this example up. See docs/limits.md.
# Three equal voters for the partition experiment. Any of them may hold the VIP.
name: three-nodes
failback: { mode: "on" }       # the VIP returns to host1 when the network heals
paths:
  - { name: lan, kind: unicast }
nodes:
  - name: host1
    roles: [director]
    priority: 130
    addresses: [{ path: lan, address: 192.0.2.11 }]
  - name: host2
    roles: [director]
    priority: 120
    addresses: [{ path: lan, address: 192.0.2.12 }]
  - name: host3
    roles: [director]
    priority: 110
    addresses: [{ path: lan, address: 192.0.2.13 }]
groups:
  - name: vip
    resources:
      - { kind: ip, name: vip, address: 192.0.2.100, prefixLength: 24 }
