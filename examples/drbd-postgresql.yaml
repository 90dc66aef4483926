# PostgreSQL on a disk that DRBD replicates between db1 and db2. See docs/guides/drbd.md.
# Before you apply it: define the DRBD resource "data" on both nodes, with protocol C and the fence-peer handler of that page.
# Synchronise it, make an ext4 file system on /dev/drbd0 with a database cluster in its directory pg,
# and disable the units drbd and postgresql.
name: drbd-postgresql
quorum: { policy: witness, witness: witness }
paths:
  - { name: lan, kind: unicast }
  - { name: backup, kind: unicast }    # on another switch
nodes:
  - name: db1
    roles: [director]
    priority: 110
    addresses: [{ path: lan, address: 192.0.2.11 }, { path: backup, address: 203.0.113.11 }]
  - name: db2
    roles: [director]
    addresses: [{ path: lan, address: 192.0.2.12 }, { path: backup, address: 203.0.113.12 }]
  - name: witness
    addresses: [{ path: lan, address: 192.0.2.13 }, { path: backup, address: 203.0.113.13 }]
fenceDevices:
  - { name: db1-power, agent: fence_ipmilan, nodes: [db1], parameters: { ip: 198.51.100.11, username: fence, password: change-me } }
  - { name: db2-power, agent: fence_ipmilan, nodes: [db2], parameters: { ip: 198.51.100.12, username: fence, password: change-me } }
groups:
  - name: disks
    resources:
      - kind: ocf
        name: disk
        provider: linbit
        type: drbd
        clone: true
        promotable: true
        parameters: { drbd_resource: data }
        startTimeoutMs: 240000
        stopTimeoutMs: 100000
        monitorTimeoutMs: 60000
        monitorIntervalMs: 5000    # also how often a secondary updates its promotion score
  - name: database
    constraints: [{ kind: with, group: disks }]
    clientCheck: { type: connect, port: 5432, intervalMs: 5000 }
    resources:
      - { kind: primary, name: disk-primary, of: disk, startTimeoutMs: 90000, stopTimeoutMs: 90000 }
      - { kind: filesystem, name: data, device: /dev/drbd0, directory: /srv/data, fsType: ext4, stopTimeoutMs: 60000 }
      - kind: ocf
        name: postgresql
        type: pgsql
        parameters:
          pgctl: /usr/lib/postgresql/15/bin/pg_ctl
          pgdata: /srv/data/pg
          socketdir: /var/run/postgresql
        startTimeoutMs: 120000
        stopTimeoutMs: 120000
        monitorTimeoutMs: 60000    # the monitor can hang while DRBD freezes writes
      - { kind: ip, name: vip, address: 192.0.2.100, prefixLength: 24 }
