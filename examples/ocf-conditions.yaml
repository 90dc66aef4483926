# Experimental: no tested guide sets this example up. See docs/limits.md.
# A VIP stays where the OCF agents ping and ethmonitor find the network in order.
# Install pacemaker-resource-agents, resource-agents, iputils-ping, iputils-arping and bc.
name: ocf-conditions
paths:
  - { name: lan, kind: unicast }
  - { name: backup, kind: unicast }    # on another switch
nodes:
  - { name: lb1, roles: [director], addresses: [{ path: lan, address: 192.0.2.11 }, { path: backup, address: 203.0.113.11 }] }
  - { name: lb2, roles: [director], addresses: [{ path: lan, address: 192.0.2.12 }, { path: backup, address: 203.0.113.12 }] }
  - { name: lb3, roles: [director], addresses: [{ path: lan, address: 192.0.2.13 }, { path: backup, address: 203.0.113.13 }] }
groups:
  - name: vip
    conditions:
      - kind: script
        name: gateway
        command: [/usr/sbin/clusterportal-agent, ocf-check, "pacemaker:ping", host_list=192.0.2.1, attempts=2, timeout=2]
        intervalMs: 10000
        timeoutMs: 10000
      - kind: script
        name: uplink
        command: [/usr/sbin/clusterportal-agent, ocf-check, "heartbeat:ethmonitor", interface=eth0, repeat_count=1, pktcnt_timeout=2]
        intervalMs: 10000
        timeoutMs: 10000
    resources:
      - { kind: ip, name: vip, address: 192.0.2.100, prefixLength: 24 }
