# Experimental: no tested guide sets this example up. See docs/limits.md.
# MariaDB Galera: every node is a primary, and the VIP is on one of them. Before you apply it: make the node names resolve,
# set wsrep_on, wsrep_provider, wsrep_cluster_address, binlog_format=row and a bind-address for all addresses,
# and disable the unit mariadb.
name: galera
paths:
  - { name: lan, kind: unicast }
  - { name: backup, kind: unicast }    # on another switch
nodes:
  - { name: db1, roles: [director], addresses: [{ path: lan, address: 192.0.2.11 }, { path: backup, address: 203.0.113.11 }] }
  - { name: db2, roles: [director], addresses: [{ path: lan, address: 192.0.2.12 }, { path: backup, address: 203.0.113.12 }] }
  - { name: db3, roles: [director], addresses: [{ path: lan, address: 192.0.2.13 }, { path: backup, address: 203.0.113.13 }] }
fenceDevices:
  - { name: db1-power, agent: fence_ipmilan, nodes: [db1], parameters: { ip: 198.51.100.11, username: fence, password: change-me } }
  - { name: db2-power, agent: fence_ipmilan, nodes: [db2], parameters: { ip: 198.51.100.12, username: fence, password: change-me } }
  - { name: db3-power, agent: fence_ipmilan, nodes: [db3], parameters: { ip: 198.51.100.13, username: fence, password: change-me } }
groups:
  - name: servers
    migrationThreshold: 3
    failureTimeoutMs: 600000
    resources:
      - kind: ocf
        name: db
        type: galera
        clone: true
        promotable: true
        coordinated: true
        notifyTimeoutMs: 0
        startTimeoutMs: 60000
        stopTimeoutMs: 60000
        monitorIntervalMs: 4000
        parameters:
          wsrep_cluster_address: gcomm://db1,db2,db3
  - name: primaries
    constraints: [{ kind: with, group: servers }]
    migrationThreshold: 3
    failureTimeoutMs: 600000
    resources:
      - { kind: primary, name: db-primary, of: db, clone: true, startTimeoutMs: 300000, stopTimeoutMs: 60000, monitorIntervalMs: 3000 }
  - name: database
    constraints: [{ kind: with, group: primaries }]
    resources:
      - { kind: ip, name: vip, address: 192.0.2.100, prefixLength: 24 }
