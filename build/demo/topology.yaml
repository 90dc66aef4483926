# The cluster of "./portal up". The folder lvs-dr-pair has its service http as heartbeat and ldirectord files, to try an import.
name: lvs-dr-pair
failback: { mode: "on" }
paths:
  - { name: lan, kind: unicast }
  - { name: backup, kind: broadcast, interface: eth1 }
nodes:
  - { name: lvs-master, priority: 100, roles: [director, real-server], addresses: [{ path: lan, address: 192.168.2.250 }] }
  - { name: lvs-backup, priority: 90, roles: [director, real-server], addresses: [{ path: lan, address: 192.168.2.251 }] }
  - { name: web1, priority: 50, roles: [real-server], addresses: [{ path: lan, address: 192.168.2.252 }] }
  - { name: web2, priority: 40, roles: [real-server], addresses: [{ path: lan, address: 192.168.2.253 }] }
pingGroups:
  - { name: gateway, addresses: [192.168.2.1, 192.168.2.2] }
groups:
  - name: web
    preferences: [{ node: lvs-master, score: 100 }, { node: lvs-backup, score: 50 }]
    preferredOnly: true
    migrationThreshold: 3
    failureTimeoutMs: 600000
    resources:
      - { kind: ip, name: vip, address: 192.168.2.254 }
      - { kind: director, name: ipvs }
virtualServices:
  - name: http
    group: web
    address: 192.168.2.254
    port: 80
    scheduler: lc
    quiescent: false
    fallback: { address: 127.0.0.1, port: 80 }
    check:
      type: negotiate
      service: http
      request: /lvs_testpage.html
      receive: test Page
      intervalMs: 5000
      timeoutMs: 5000
      failureCount: 1
      recoveryCount: 1
    realServers:
      - { address: 192.168.2.250, port: 80 }
      - { address: 192.168.2.251, port: 80 }
      - { address: 192.168.2.252, port: 80 }
      - { address: 192.168.2.253, port: 80 }
  - name: api
    group: web
    address: 192.168.2.254
    port: 8080
    scheduler: wrr
    quiescent: false
    clientCheck: { type: negotiate, service: http, request: /lvs_testpage.html, receive: test Page, intervalMs: 1000, timeoutMs: 1000 }
    check:
      type: negotiate
      service: http
      request: /lvs_testpage.html
      receive: test Page
      intervalMs: 5000
      timeoutMs: 5000
      failureCount: 1
      recoveryCount: 1
    realServers:
      - { address: 192.168.2.252, port: 8080, weight: 2 }
      - { address: 192.168.2.253, port: 8080 }
