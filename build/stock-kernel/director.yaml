name: stock-kernel
timing: { keepaliveMs: 1000, deadtimeMs: 30000, initdeadMs: 30000 } # an emulated processor stalls for seconds
paths:
  - { name: lan, kind: unicast }
nodes:
  - { name: lvs-master, roles: [director], addresses: [{ path: lan, address: 192.168.2.250 }] }
groups:
  - name: web
    resources:
      - { kind: ip, name: vip, address: 192.168.2.254 }
      - { kind: director, name: ipvs }
virtualServices:
  - name: http
    group: web
    address: 192.168.2.254
    port: 80
    check: { type: connect, intervalMs: 30000, timeoutMs: 30000 }
    realServers:
      - { address: 192.168.2.252, port: 80 }
      - { address: 192.168.2.253, port: 80 }
