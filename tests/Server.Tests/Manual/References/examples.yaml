# The examples of docs/topology.md. Each later document takes the fields that it lacks from the first, and must then be valid.
name: web
paths: [{ name: lan, kind: unicast }]
nodes:
  - { name: lb1, roles: [director], priority: 110, addresses: [{ path: lan, address: 192.0.2.11 }] }
  - { name: lb2, roles: [director], addresses: [{ path: lan, address: 192.0.2.12 }] }
  - { name: voter, addresses: [{ path: lan, address: 192.0.2.13 }] }
groups:
  - name: web
    resources: [{ kind: ip, name: vip, address: 192.0.2.100, prefixLength: 24 }]
---
timing: { keepaliveMs: 200, warntimeMs: 500, deadtimeMs: 1000 }
quorum: { policy: witness, witness: voter }
failback: { mode: after, afterMs: 300000 }
pingGroups: [{ name: gateway, addresses: [192.0.2.1] }]
alerts: { mail: [ops@example.net], webhooks: ["https://chat.example.net/hook"] }
groups:
  - name: web
    preferences: [{ node: lb1, score: 110 }, { node: lb2, score: 100 }]
    scoreRange: { lowest: 1, highest: 254 }
    resources:
      - { kind: ip, name: vip, address: 192.0.2.100, interface: eth0, virtualMac: { address: "00:00:5e:00:01:33", device: vrrp.51 } }
      - { kind: route, name: uplink, destination: default, via: 192.0.2.1, table: 100 }
      - { kind: rule, name: from-vip, priority: 1000, from: 192.0.2.100, table: 100 }
    conditions:
      - { kind: script, name: app, command: [/usr/local/bin/check-app], fall: 2, weight: -20 }
      - { kind: process, name: workers, process: nginx, minimum: 2 }
      - { kind: systemd, name: proxy, unit: haproxy.service }
      - { kind: interface, name: backend, interface: eth1 }
      - { kind: file, name: blocked, file: /run/web-blocked }
      - { kind: tcp, name: listens, port: 443 }
      - { kind: http, name: health, request: /health, fall: 2 }
    notify: [{ on: start, command: [/usr/local/bin/announce, web] }]
---
routing: { daemon: bird }
groups:
  - name: web
    resources: [{ kind: ip, name: vip, address: 198.51.100.100, routed: true }]
---
groups:
  - name: web
    resources:
      - { kind: ip, name: vip, address: 192.0.2.100, prefixLength: 24 }
      - { kind: director, name: ipvs, syncDaemon: { interface: eth0, syncId: 7 }, timeouts: { tcpSeconds: 7200 } }
virtualServices:
  - name: http
    group: web
    address: 192.0.2.100
    port: 80
    check: { type: negotiate, service: http, request: /health, intervalMs: 2000, timeoutMs: 1000 }
    realServers: [{ name: web1, address: 192.0.2.21, weight: 2 }, { name: web2, address: 192.0.2.22 }]
  - name: https
    group: web
    address: 192.0.2.100
    port: 443
    persistence: { timeoutSeconds: 600 }
    fallback: { address: 192.0.2.29, port: 443 }
    check: { type: connect }
    realServers: [{ address: 198.51.100.21, forwarding: ipip, tunnel: { type: gue, port: 6080 } }]
---
quorum: { policy: witness, witness: voter }
fenceDevices:
  - { name: lb1-power, agent: fence_ipmilan, nodes: [lb1], parameters: { ip: 198.51.100.11, username: fence, password: change-me } }
  - { name: pdu-a, agent: fence_apc_snmp, nodes: [lb2], parameters: { ip: 198.51.100.21 } }
  - { name: pdu-b, agent: fence_apc_snmp, nodes: [lb2], parameters: { ip: 198.51.100.22 } }
fenceLevels: [{ name: both-supplies, nodes: [lb2], devices: [pdu-a, pdu-b] }]
groups:
  - name: disks
    resources:
      - { kind: ocf, name: disk, provider: linbit, type: drbd, clone: true, promotable: true, parameters: { drbd_resource: data } }
  - name: app
    constraints: [{ kind: with, group: disks }]
    resources:
      - { kind: primary, name: disk-primary, of: disk }
      - { kind: filesystem, name: data, device: /dev/drbd0, directory: /srv/data, fsType: ext4 }
      - { kind: systemd, name: apache, unit: apache2.service }
      - { kind: lsb, name: mail, script: postfix }
      - { kind: command, name: jobs, start: [/opt/jobs/ctl, start], stop: [/opt/jobs/ctl, stop], monitor: [/opt/jobs/ctl, status] }
  - name: guest
    resources: [{ kind: vm, name: vm1, config: /srv/images/vm1.xml, allowMigrate: true }]
---
nodes:
  - name: lb1
    roles: [director]
    addresses: [{ path: lan, address: 192.0.2.11 }]
    standby: true
    outOfService: { standby: true, drained: ["http/192.0.2.11:80"] }
  - { name: lb2, roles: [director], addresses: [{ path: lan, address: 192.0.2.12 }] }
  - { name: voter, addresses: [{ path: lan, address: 192.0.2.13 }] }
---
groups:
  - name: dns
    resources: [{ kind: ip, name: vip, address: 192.0.2.53 }]
    conditions:
      - { kind: check, name: resolves, check: { type: negotiate, service: dns, request: router.lan } }
