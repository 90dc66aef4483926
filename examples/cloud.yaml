# Experimental: no tested guide sets this example up. See docs/limits.md.
# Two ways to move a VIP in a cloud. Keep the group that suits yours. Untried in a real cloud.
# Each VIP names its interface, because it lies in none of the guest's own networks. "ip route show default" prints yours, such as ens4.
name: cloud
paths:
  - { name: lan, kind: unicast }
nodes:
  - { name: node1, roles: [director], priority: 110, addresses: [{ path: lan, address: 10.88.0.1 }] }
  - { name: node2, roles: [director], addresses: [{ path: lan, address: 10.88.0.2 }] }
  - { name: node3, roles: [member], addresses: [{ path: lan, address: 10.88.0.3 }] }
groups:
  # Azure and Google: the load balancer sends the VIP's traffic to the node that answers its probe.
  - name: balanced
    probePort: 61000
    resources:
      - { kind: ip, name: front, address: 10.88.0.50, interface: eth0 }
  # AWS and Hetzner: the owner calls the cloud's API.
  - name: attached
    resources:
      - { kind: ip, name: api, address: 10.9.0.1, interface: eth0, attach: [/usr/lib/clusterportal/aws-route, rtb-0abc] }
