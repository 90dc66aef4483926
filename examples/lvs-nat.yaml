# LVS NAT: the VIP is in 192.0.2.0/24, the web servers are in 198.51.100.0/24, and the directors are in both.
# Only the directors run an agent.
name: lvs-nat
quorum: { policy: two-node, acceptSplitRisk: true }    # both directors hold the VIP if they lose contact
paths:
  - { name: inside, kind: unicast }
  - { name: backup, kind: unicast }    # on another switch
nodes:
  - name: lb1
    roles: [director]
    priority: 110
    addresses: [{ path: inside, address: 198.51.100.11 }, { path: backup, address: 203.0.113.11 }]
  - name: lb2
    roles: [director]
    addresses: [{ path: inside, address: 198.51.100.12 }, { path: backup, address: 203.0.113.12 }]
groups:
  - name: web
    resources:
      - { kind: ip, name: vip, address: 192.0.2.100, prefixLength: 24 }
      - { kind: ip, name: gateway, address: 198.51.100.100, prefixLength: 24 }   # the web servers' default route
      - { kind: director, name: ipvs, conntrack: true, syncDaemon: { interface: eth1 } }
virtualServices:
  - name: http
    group: web
    address: 192.0.2.100
    port: 80
    scheduler: rr
    check: { type: negotiate, service: http, request: /, intervalMs: 2000, timeoutMs: 1000 }
    realServers:
      - { name: web1, address: 198.51.100.21, port: 8080, forwarding: masq }
      - { name: web2, address: 198.51.100.22, port: 8080, forwarding: masq }
