# PostgreSQL under the pgsql agent of resource-agents, as an import from Pacemaker can have it.
name: postgresql-pgsql
quorum: { policy: witness, witness: db3 }    # this agent keeps only one standby synchronous
paths:
  - { name: lan, kind: unicast }
  - { name: backup, kind: unicast }    # on another switch
nodes:
  - { name: db1, roles: [director], addresses: [{ path: lan, address: 192.0.2.11 }, { path: backup, address: 203.0.113.11 }] }
  - { name: db2, roles: [director], addresses: [{ path: lan, address: 192.0.2.12 }, { path: backup, address: 203.0.113.12 }] }
  - { name: db3, addresses: [{ path: lan, address: 192.0.2.13 }, { path: backup, address: 203.0.113.13 }] }
fenceDevices:
  - { name: db1-power, agent: fence_ipmilan, nodes: [db1], parameters: { ip: 198.51.100.11, username: fence, password: change-me } }
  - { name: db2-power, agent: fence_ipmilan, nodes: [db2], parameters: { ip: 198.51.100.12, username: fence, password: change-me } }
groups:
  - name: servers
    migrationThreshold: 3
    failureTimeoutMs: 600000
    resources:
      - kind: ocf
        name: db
        type: pgsql
        clone: true
        promotable: true
        coordinated: true
        startTimeoutMs: 60000
        stopTimeoutMs: 60000
        monitorIntervalMs: 4000
        parameters:
          pgctl: /usr/lib/postgresql/15/bin/pg_ctl
          psql: /usr/lib/postgresql/15/bin/psql
          pgdata: /var/lib/postgresql/15/main
          config: /etc/postgresql/15/main/postgresql.conf
          logfile: /var/log/postgresql/postgresql-15-main.log
          socketdir: /var/run/postgresql
          tmpdir: /var/lib/postgresql/tmp
          rep_mode: sync
          node_list: db1 db2
          master_ip: 192.0.2.100
  - name: database
    constraints: [{ kind: with, group: servers }]
    migrationThreshold: 3
    failureTimeoutMs: 600000
    clientCheck: { type: connect, port: 5432, intervalMs: 5000 }
    resources:
      - { kind: primary, name: db-primary, of: db, startTimeoutMs: 60000, stopTimeoutMs: 60000, monitorIntervalMs: 3000 }
      - { kind: ip, name: vip, address: 192.0.2.100, prefixLength: 24 }
