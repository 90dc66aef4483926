# shellcheck shell=bash
# The same cluster under ClusterPortal and under Pacemaker: both get the example's parameters, intervals and timeouts, and detect a lost
# node after 2 s. A fenced node stays off.

case $target in
  recording) example=$here/three-copies.yaml ;;
  pgsql) example=$here/pgsql.yaml ;;
  *) example=$here/../../examples/$target.yaml ;;
esac

manage() { "${manager}_$1" "${@:2}" >>"$lab/commands.log" 2>&1; } # verb, node...

agent() { on "$1" clusterportal-agent "${@:2}"; }

clusterportal_create() {
  local node
  for node in "${nodes[@]}"; do install_agent "$node"; done
  sed -E "s/fence_(ipmilan|redfish)/fence_machines, action: 'off'/; s/\{ ip: [^}]*\}/{}/; s/type: pgsqlms/type: $target/" "$example" |
    on db1 tee /root/topology.yaml
  agent db1 init -f /root/topology.yaml
  clusterportal_start db1
  on db1 systemctl start clusterportal-agent # waits until it is ready
  for node in db2 db3; do on db1 cat /var/lib/clusterportal-agent/standalone/join-secret | agent "$node" join; done
  for node in db2 db3; do clusterportal_start "$node"; done
}

# The unit waits for clusterportal_start. The copies must start together, as under Pacemaker, and after a boot only once they are rebuilt.
install_agent() { # node
  on "$1" install /dev/stdin /usr/sbin/clusterportal-agent <"${CLUSTERPORTAL_AGENT:?}"
  sed '/^\[Unit\]/a ConditionPathExists=/run/may-start' "$here/../../Agent/Host/clusterportal-agent.service" |
    on "$1" tee /etc/systemd/system/clusterportal-agent.service >/dev/null
}

clusterportal_start() { on "$1" sh -c ': >/run/may-start && systemctl start --no-block clusterportal-agent'; }
clusterportal_hang() { on "$1" pkill -STOP clusterportal; }
clusterportal_standby() { agent "$1" standby --no-wait; }
clusterportal_online() { agent "$1" online; }
clusterportal_move() { agent "$1" move database "$1" --no-wait; }
clusterportal_release() { agent "$1" move database --no-wait; }
clusterportal_status() { agent "$1" status --details; }

clusterportal_cleanup() {
  local group
  for group in servers primaries database; do agent "$1" cleanup "$group" || true; done
}

pacemaker_create() {
  local node
  for node in "${nodes[@]}"; do
    corosync_configuration | on "$node" tee /etc/corosync/corosync.conf >/dev/null
    # Pacemaker 2.1.5 takes the value in "-p -v -INFINITY" for options, so the pgsql agent would never start.
    [ "$target" != pgsql ] || on "$node" sed -i '/ocf_promotion_score/s/ -v / --update=/' /usr/lib/ocf/resource.d/heartbeat/pgsql
    pacemaker_start "$node"
  done
  wait_for 180 pacemaker_has_all_nodes
  on db1 crm_attribute --name load-threshold --update 10000% # each node sees the load of all, and would run one action at a time
  on db1 crm_attribute --name stonith-action --update off
  pacemaker_configuration | on db1 cibadmin --modify --allow-create --xml-pipe
}

pacemaker_has_all_nodes() { [[ $(on db1 crm_mon -1) == *'Online: [ db1 db2 db3 ]'* ]]; }
pacemaker_start() { on "$1" systemctl start --no-block pacemaker; }
pacemaker_hang() { on "$1" pkill -STOP corosync; }
pacemaker_standby() { on "$1" crm_attribute --node "$1" --name standby --update on; }
pacemaker_online() { on "$1" crm_attribute --node "$1" --name standby --delete; }
pacemaker_move() { on "$1" crm_resource --move --promoted --resource db-clone --node "$1"; }
pacemaker_release() { on "$1" crm_resource --clear --resource db-clone; }
pacemaker_status() { on "$1" crm_mon -1Af; }
pacemaker_cleanup() { on "$1" crm_resource --cleanup; }

corosync_configuration() {
  local n
  printf '%s\n' 'totem {' 'version: 2' 'cluster_name: lab' 'token: 2000' 'token_coefficient: 0' '}' \
    'system {' 'allow_knet_handle_fallback: yes' 'move_to_root_cgroup: no' '}' 'quorum {' 'provider: corosync_votequorum' '}' \
    'logging {' 'to_syslog: no' 'to_logfile: yes' 'logfile: /var/log/corosync.log' '}' 'nodelist {'
  for n in 1 2 3; do
    printf '%s\n' 'node {' "name: db$n" "nodeid: $n" "ring0_addr: 192.0.2.1$n" "ring1_addr: 203.0.113.1$n" '}'
  done
  echo '}'
}

pairs() { # element, its id, name=value...
  local pair
  echo "<$1 id='$2'>"
  for pair in "${@:3}"; do echo "<nvpair id='$2-${pair%%=*}' name='${pair%%=*}' value='${pair#*=}'/>"; done
  echo "</$1>"
}

pacemaker_configuration() {
  local parameters clone=(notify=true) promote=60
  mapfile -t parameters < <(sed -nE 's/^ {10}(\w+): /\1=/p' "$example")
  [ "$target" != galera ] || clone=(promoted-max=3) promote=300
  cat <<END
<configuration>
<resources>
  <primitive id='power' class='stonith' type='fence_machines'>
    $(pairs instance_attributes hosts "pcmk_host_list=${nodes[*]}")
  </primitive>
  <primitive id='vip' class='ocf' provider='heartbeat' type='IPaddr2'>$(pairs instance_attributes ip "ip=$vip" cidr_netmask=24)</primitive>
  <clone id='db-clone'>
    $(pairs meta_attributes clone promotable=true clone-max=${#copies[@]} "${clone[@]}")
    <primitive id='db' class='ocf' provider='heartbeat' type='$target'>
      $(pairs instance_attributes parameters "${parameters[@]}")
      <operations>
        $(printf "<op id='%s' name='%s' interval='0' timeout='%s'/>" start start 60 stop stop 60 demote demote 60 promote promote $promote)
        <op id='notify' name='notify' interval='0' timeout='20'/>
        <op id='secondary' name='monitor' interval='4' timeout='20' role='Unpromoted'/>
        <op id='primary' name='monitor' interval='3' timeout='20' role='Promoted'/>
      </operations>
    </primitive>
  </clone>
</resources>
<constraints>
  $([ ${#copies[@]} = 3 ] || echo "<rsc_location id='witness' rsc='db-clone' node='db3' score='-INFINITY' resource-discovery='never'/>")
  <rsc_colocation id='with' rsc='vip' with-rsc='db-clone' with-rsc-role='Promoted' score='INFINITY'/>
  <rsc_order id='up' first='db-clone' first-action='promote' then='vip' then-action='start' symmetrical='false'/>
  <rsc_order id='down' first='db-clone' first-action='demote' then='vip' then-action='stop' symmetrical='false' kind='Optional'/>
</constraints>
<rsc_defaults>$(pairs meta_attributes defaults migration-threshold=3 failure-timeout=600 resource-stickiness=10)</rsc_defaults>
</configuration>
END
}
