# Experimental: no tested guide sets this example up. See docs/limits.md.
# MariaDB with semi-synchronous replication. Before you apply it: install bc, make the node names resolve, and disable the unit mariadb.
# Give each server the same data with a GTID position, its own server_id, log_bin, log_slave_updates, read_only, and a bind-address
# for all addresses. The agent's user needs all privileges, locally and from the other nodes.
name: mariadb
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
        type: mariadb
        clone: true
        promotable: true
        coordinated: true
        startTimeoutMs: 60000
        stopTimeoutMs: 60000
        monitorIntervalMs: 4000
        parameters:
          node_list: db1 db2 db3
          replication_user: cluster
          replication_passwd: change-me
  - name: database
    constraints: [{ kind: with, group: servers }]
    migrationThreshold: 3
    failureTimeoutMs: 600000
    resources:
      - { kind: primary, name: db-primary, of: db, startTimeoutMs: 60000, stopTimeoutMs: 60000, monitorIntervalMs: 3000 }
      - { kind: ip, name: vip, address: 192.0.2.100, prefixLength: 24 }
