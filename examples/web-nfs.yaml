# Apache on web1 or web2 with a VIP, serving a document root on NFS. The NFS server is the witness.
name: web-nfs
quorum: { policy: witness, witness: nfs }
failback: { mode: "on" }
paths:
  - { name: lan, kind: unicast }
  - { name: backup, kind: unicast }    # on another switch
nodes:
  - name: web1
    roles: [director]
    priority: 110
    addresses: [{ path: lan, address: 192.0.2.11 }, { path: backup, address: 203.0.113.11 }]
  - name: web2
    roles: [director]
    addresses: [{ path: lan, address: 192.0.2.12 }, { path: backup, address: 203.0.113.12 }]
  - name: nfs
    addresses: [{ path: lan, address: 192.0.2.30 }, { path: backup, address: 203.0.113.30 }]
groups:
  - name: web
    takeover: timeout # a second Apache without the VIP does no harm, so no fence device is needed
    migrationThreshold: 3
    failureTimeoutMs: 600000
    clientCheck: { type: negotiate, service: http, port: 80, request: /, statuses: 200-499, intervalMs: 5000 }
    resources:
      - { kind: ip, name: vip, address: 192.0.2.100, prefixLength: 24 }
      - kind: filesystem
        name: docroot
        device: "192.0.2.30:/html"
        directory: /var/www/html
        fsType: nfs
        mustAnswer: true
        exclusive: false
        startTimeoutMs: 60000
        stopTimeoutMs: 30000
      # Longer than the unit's TimeoutStopSec (90 s), after which systemd kills an Apache that hangs on NFS.
      - { kind: systemd, name: apache, unit: apache2, startTimeoutMs: 60000, stopTimeoutMs: 120000 }
