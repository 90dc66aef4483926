# shellcheck shell=bash
# Three hosts of "./portal machines", with the names and addresses of the examples.

nodes=(db1 db2 db3)
copies=("${nodes[@]}")
[ "$target" != pgsql ] || copies=(db1 db2)
vip=192.0.2.100
lab_name=db$$

fail() {
  echo "$target under $manager: $* The logs are in $lab." >&2
  exit 1
}

wait_for() { # seconds, command...
  local until=$((SECONDS + $1))
  until "${@:2}"; do
    [ $SECONDS -lt $until ] || return 1
    sleep 0.5
  done
}

machines() { "$here/../guides/machines" "$1" "$lab_name" "${2#db}" "${@:3}"; } # verb, node, arguments...
as_client() { nsenter --net="/run/netns/$lab_name" "$@"; }

create_nodes() {
  local node
  mkdir "$lab"
  trap remove_nodes EXIT
  export MACHINES_LIFE=43200 MACHINES_PACKAGES='corosync pacemaker pacemaker-cli-utils resource-agents fence-agents mariadb-server bc'
  machines up 3 --kernels 0 db1=192.0.2.11,203.0.113.11 db2=192.0.2.12,203.0.113.12 db3=192.0.2.13,203.0.113.13
  as_client ip address add 192.0.2.1/24 dev eth0
  for node in "${nodes[@]}"; do
    find_systemd "$node"
    machines fence "$node"
  done
}

remove_nodes() {
  local node
  jobs -p | xargs -r kill 2>/dev/null || true
  for node in "${nodes[@]}"; do
    is_on "$node" || power_on "$node" || continue
    on "$node" journalctl >"$lab/$node.journal" || true
    on "$node" tar -c -C /var --exclude journal log >"$lab/$node.log.tar" || true
  done
  machines down all
}

# The watchers ask several times a second, which "machines run" is too slow for.
find_systemd() { "$here/../guide" network "machines-$lab_name" "$1" | cut -d / -f 3 >"$lab/$1.pid"; }
is_on() { grep -qs "$lab_name/$1/" "/proc/$(<"$lab/$1.pid")/cgroup"; }
on() { is_on "$1" && nsenter --target "$(<"$lab/$1.pid")" --all env -i "PATH=$PATH" "${@:2}"; } # node, command...

power_on() { machines on "$1" && machines wait "$1" && find_systemd "$1"; }
power_off() { machines off "$1"; }

# The node keeps its carrier, and learns of the cut only from the silence. Its third card leads to the fence device.
isolate() { printf 'link set %s nomaster\n' "g${1#db}e"{0,1,2} | as_client ip -batch -; }
