# Experimental: no tested guide sets this example up. See docs/limits.md.
# Three directors in three racks announce one VIP, and the routers spread the flows over them (ECMP).
name: active-active
routing: { daemon: bird }
paths:
  - { name: lan, kind: unicast }
nodes:
  - { name: lb1, roles: [director], addresses: [{ path: lan, address: 10.0.1.11 }] }
  - { name: lb2, roles: [director], addresses: [{ path: lan, address: 10.0.2.11 }] }
  - { name: lb3, roles: [director], addresses: [{ path: lan, address: 10.0.3.11 }] }
  - { name: web1, roles: [real-server], addresses: [{ path: lan, address: 10.0.21.11 }] }
  - { name: web2, roles: [real-server], addresses: [{ path: lan, address: 10.0.22.11 }] }
groups:
  - name: web
    resources:
      - { kind: director, name: ipvs, clone: true }
      - { kind: ip, name: vip, address: 192.0.2.100, routed: true, clone: true }
virtualServices:
  - name: http
    group: web
    address: 192.0.2.100
    port: 80
    scheduler: mh
    schedulerFlags: [mh-fallback, mh-port]
    check: { type: connect, intervalMs: 2000, timeoutMs: 1000, failureCount: 2 }
    clientCheck: { type: connect, intervalMs: 5000 }
    realServers:
      - { name: web1, address: 10.0.21.11, forwarding: ipip }
      - { name: web2, address: 10.0.22.11, forwarding: ipip }
