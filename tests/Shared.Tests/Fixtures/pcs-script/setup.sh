#!/bin/bash
NET=192.0.2
LOGIN=hunter2
sudo pcs host auth n1 n2 -u hacluster -p hunter2
sudo pcs cluster setup shop n1 addr=$NET.1 n2 addr=$NET.2 --start
pcs cluster cib work.xml
for i in 1 2; do
    pcs -f work.xml stonith create f$i fence_ipmilan ip=$NET.1$i username=admin password=$LOGIN pcmk_host_list=n$i
    pcs -f work.xml stonith level add 1 n$i f$i
done
pcs -f work.xml resource create vip ocf:heartbeat:IPaddr2 ip=$NET.100 cidr_netmask=24 \
    op monitor interval=15s --group front
pcs -f work.xml resource create web systemd:nginx clone
pcs -f work.xml constraint colocation add front with web-clone
pcs -f work.xml constraint order web-clone then front
pcs -f work.xml constraint location front prefers n1=50
pcs -f work.xml constraint location front rule score=20 '#uname' eq n2
pcs cluster cib-push work.xml --config
pcs resource defaults resource-stickiness=100
