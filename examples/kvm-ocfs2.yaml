# A KVM guest on three hosts that share one OCFS2 file system. It migrates live, and restarts only after its host is fenced.
name: kvm-ocfs2
paths:
  - { name: lan, kind: unicast }
  - { name: backup, kind: unicast }    # on another switch
nodes:
  - name: kvm1
    priority: 110
    addresses: [{ path: lan, address: 192.0.2.11 }, { path: backup, address: 203.0.113.11 }]
  - name: kvm2
    addresses: [{ path: lan, address: 192.0.2.12 }, { path: backup, address: 203.0.113.12 }]
  - name: kvm3
    addresses: [{ path: lan, address: 192.0.2.13 }, { path: backup, address: 203.0.113.13 }]
fenceDevices:
  - name: ipmi1
    agent: fence_ipmilan
    nodes: [kvm1]
    parameters: { ip: 198.51.100.11, username: admin, password: change-me, lanplus: "1" }
  - name: ipmi2
    agent: fence_ipmilan
    nodes: [kvm2]
    parameters: { ip: 198.51.100.12, username: admin, password: change-me, lanplus: "1" }
  - name: ipmi3
    agent: fence_ipmilan
    nodes: [kvm3]
    parameters: { ip: 198.51.100.13, username: admin, password: change-me, lanplus: "1" }
groups:
  - name: storage
    resources:
      - { kind: systemd, name: o2cb, clone: true, unit: o2cb, startTimeoutMs: 90000, stopTimeoutMs: 90000 }
      # After the loss of a host, OCFS2 waits about a minute for its disk heartbeat before it mounts or unmounts.
      - kind: filesystem
        name: images
        clone: true
        device: LABEL=images
        directory: /srv/images
        fsType: ocfs2
        startTimeoutMs: 180000
        stopTimeoutMs: 180000
  - name: vm1
    constraints: [{ kind: with, group: storage }]
    migrationThreshold: 3
    failureTimeoutMs: 600000
    resources:
      - kind: vm
        name: vm1
        config: /srv/images/vm1.xml
        allowMigrate: true
        migrateTimeoutMs: 240000
        startTimeoutMs: 180000
        stopTimeoutMs: 180000
        monitorTimeoutMs: 60000
