name: pair
# Four guests share this machine's processors.
timing: { keepaliveMs: 1000, warntimeMs: 7000, deadtimeMs: 15000, initdeadMs: 30000 }
paths:
  - { name: lan, kind: unicast }
nodes:
  - { name: lb1, roles: [director], priority: 110, addresses: [{ path: lan, address: 10.77.0.1 }] }
  - { name: lb2, roles: [director], addresses: [{ path: lan, address: 10.77.0.2 }] }
  - { name: web1, roles: [real-server], addresses: [{ path: lan, address: 10.77.0.3 }] }
  - { name: web2, roles: [real-server], addresses: [{ path: lan, address: 10.77.0.4 }] }
groups:
  - name: web
    resources:
      - { kind: ip, name: vip, address: 10.77.0.100, prefixLength: 24 }
      - { kind: director, name: ipvs, syncDaemon: { interface: eth0 } }
virtualServices:
  - name: http
    group: web
    address: 10.77.0.100
    port: 80
    scheduler: rr
    drainSeconds: 20
    check: { type: negotiate, service: http, request: /, intervalMs: 5000, timeoutMs: 5000 }
    realServers:
      - { address: 10.77.0.3 }
      - { address: 10.77.0.4 }
