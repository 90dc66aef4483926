# PostgreSQL with streaming replication, under the pgsqlms agent of resource-agents-paf. See docs/guides/postgresql.md.
name: postgresql-paf
quorum: { policy: witness, witness: db3 }    # db3 only votes
paths:
  - { name: lan, kind: unicast }
  - { name: backup, kind: unicast }    # on another switch
nodes:
  - { name: db1, roles: [director], addresses: [{ path: lan, address: 192.0.2.11 }, { path: backup, address: 203.0.113.11 }] }
  - { name: db2, roles: [director], addresses: [{ path: lan, address: 192.0.2.12 }, { path: backup, address: 203.0.113.12 }] }
  - { name: db3, addresses: [{ path: lan, address: 192.0.2.13 }, { path: backup, address: 203.0.113.13 }] }
fenceDevices:    # ssl_insecure accepts the self-signed certificate of a BMC
  - { name: db1-power, agent: fence_redfish, nodes: [db1],
      parameters: { ip: 198.51.100.11, username: fence, password: change-me, ssl_insecure: "1" } }
  - { name: db2-power, agent: fence_redfish, nodes: [db2],
      parameters: { ip: 198.51.100.12, username: fence, password: change-me, ssl_insecure: "1" } }
groups:
  - name: servers
    migrationThreshold: 3
    failureTimeoutMs: 600000
    resources:
      - kind: ocf
        name: db
        type: pgsqlms
        clone: true
        promotable: true
        coordinated: true
        commitAlone: true
        startTimeoutMs: 60000
        stopTimeoutMs: 60000
        monitorIntervalMs: 4000
        parameters:
          bindir: /usr/lib/postgresql/15/bin
          pgdata: /etc/postgresql/15/main
          datadir: /var/lib/postgresql/15/main
          pghost: /var/run/postgresql
  - name: database
    constraints: [{ kind: with, group: servers }]
    migrationThreshold: 3
    failureTimeoutMs: 600000
    clientCheck: { type: connect, port: 5432, intervalMs: 5000 }
    resources:
      - { kind: primary, name: db-primary, of: db, startTimeoutMs: 60000, stopTimeoutMs: 60000, monitorIntervalMs: 3000 }
      - { kind: ip, name: vip, address: 192.0.2.100, prefixLength: 24 }
