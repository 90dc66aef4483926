# Experimental: no tested guide sets this example up. See docs/limits.md.
# LVS direct routing: one director and two web servers that serve the same document root from NFS. All three vote.
# Each web server needs the VIP on lo, with ARP for it turned off, as for any direct routing.
name: lvs-dr-nfs
paths:
  - { name: lan, kind: unicast }
  - { name: backup, kind: unicast }    # on another switch
nodes:
  - name: lb1
    roles: [director]
    addresses: [{ path: lan, address: 192.0.2.11 }, { path: backup, address: 203.0.113.11 }]
  - name: web1
    roles: [real-server]
    addresses: [{ path: lan, address: 192.0.2.21 }, { path: backup, address: 203.0.113.21 }]
  - name: web2
    roles: [real-server]
    addresses: [{ path: lan, address: 192.0.2.22 }, { path: backup, address: 203.0.113.22 }]
groups:
  - name: web
    resources:
      - { kind: ip, name: vip, address: 192.0.2.100, prefixLength: 24 }
      - { kind: director, name: ipvs }
  - name: servers
    preferredOnly: true
    preferences: [{ node: web1, score: 0 }, { node: web2, score: 0 }]
    migrationThreshold: 3
    failureTimeoutMs: 60000
    resources:
      - kind: filesystem
        name: docroot
        clone: true
        device: "192.0.2.30:/html"
        directory: /var/www/html
        fsType: nfs
        mustAnswer: true
        startTimeoutMs: 60000
        stopTimeoutMs: 30000
      - { kind: systemd, name: apache, clone: true, unit: apache2, startTimeoutMs: 60000, stopTimeoutMs: 120000 }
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
