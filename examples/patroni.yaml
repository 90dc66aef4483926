# Patroni runs PostgreSQL on db1 and db2, and elects the leader. The VIP follows it.
name: patroni
quorum: { policy: witness, witness: witness }
paths:
  - { name: lan, kind: unicast }
  - { name: backup, kind: unicast }    # on another switch
nodes:
  - name: db1
    roles: [director]
    addresses: [{ path: lan, address: 192.0.2.11 }, { path: backup, address: 203.0.113.11 }]
  - name: db2
    roles: [director]
    addresses: [{ path: lan, address: 192.0.2.12 }, { path: backup, address: 203.0.113.12 }]
  - name: witness
    addresses: [{ path: lan, address: 192.0.2.13 }, { path: backup, address: 203.0.113.13 }]
groups:
  - name: primary
    resources:
      - { kind: ip, name: vip, address: 192.0.2.100, prefixLength: 24 }
    clientCheck: { type: connect, port: 5432, intervalMs: 5000 }
    conditions:
      - { kind: http, name: patroni, port: 8008, request: /primary, leader: true, fall: 2 }
