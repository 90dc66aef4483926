# LVS direct routing: two directors and two web servers in one network. Only the directors run an agent.
name: lvs-dr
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
      - { name: web1, address: 192.0.2.21, forwarding: gate }
      - { name: web2, address: 192.0.2.22, forwarding: gate }
