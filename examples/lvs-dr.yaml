# LVS direct routing: two directors and two web servers in one network. All four vote.
name: lvs-dr
paths:
  - { name: lan, kind: unicast }
  - { name: backup, kind: unicast }    # on another switch
nodes:
  - name: lb1
    roles: [director]
    priority: 110
    addresses: [{ path: lan, address: 192.0.2.11 }, { path: backup, address: 203.0.113.11 }]
  - name: lb2
    roles: [director]
    addresses: [{ path: lan, address: 192.0.2.12 }, { path: backup, address: 203.0.113.12 }]
  - name: web1
    votes: 2                   # four equal votes could split evenly
    roles: [real-server]
    addresses: [{ path: lan, address: 192.0.2.21 }, { path: backup, address: 203.0.113.21 }]
  - name: web2
    roles: [real-server]
    addresses: [{ path: lan, address: 192.0.2.22 }, { path: backup, address: 203.0.113.22 }]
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
