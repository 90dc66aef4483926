# Experimental: no tested guide sets this example up. See docs/limits.md.
# HAProxy runs on lb1 and lb2 all the time, with "bind :80" and "monitor-uri /health". The VIP stays where it answers.
name: haproxy-pair
quorum: { policy: witness, witness: witness }
paths:
  - { name: lan, kind: unicast }
  - { name: backup, kind: unicast }    # on another switch
nodes:
  - name: lb1
    roles: [director]
    priority: 110
    addresses: [{ path: lan, address: 192.0.2.11 }, { path: backup, address: 203.0.113.11 }]
  - name: lb2
    roles: [director]
    addresses: [{ path: lan, address: 192.0.2.12 }, { path: backup, address: 203.0.113.12 }]
  - name: witness
    addresses: [{ path: lan, address: 192.0.2.13 }, { path: backup, address: 203.0.113.13 }]
groups:
  - name: proxy
    resources:
      - { kind: ip, name: vip, address: 192.0.2.100, prefixLength: 24 }
    clientCheck: { type: negotiate, service: http, port: 80, request: /, statuses: 200-499, intervalMs: 5000 }
    moveWhenNotServed: true
    conditions:
      - { kind: http, name: haproxy, request: /health, statuses: 200-499, fall: 2 }
