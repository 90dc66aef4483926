# LVS tunnelling: the web servers are behind a router, in 203.0.113.0/24.
# Only the directors run an agent.
name: lvs-tun
quorum: { policy: two-node, acceptSplitRisk: true }    # both directors hold the VIP if they lose contact
paths:
  - { name: lan, kind: unicast }
nodes:
  - name: lb1
    roles: [director]
    priority: 110
    addresses: [{ path: lan, address: 192.0.2.11 }]
  - name: lb2
    roles: [director]
    addresses: [{ path: lan, address: 192.0.2.12 }]
groups:
  - name: web
    resources:
      - { kind: ip, name: vip, address: 192.0.2.100, prefixLength: 24 }
      - { kind: director, name: ipvs, syncDaemon: { interface: eth0 } }
virtualServices:
  - name: http
    group: web
    address: 192.0.2.100
    port: 80
    scheduler: rr
    check: { type: negotiate, service: http, request: /, intervalMs: 2000, timeoutMs: 1000 }
    realServers:
      - { name: web1, address: 203.0.113.21, forwarding: ipip }
      - { name: web2, address: 203.0.113.22, forwarding: ipip }
