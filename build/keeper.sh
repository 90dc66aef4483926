# shellcheck shell=bash
# The demonstration's machine room: owns the namespaces, starts what runs on each host and obeys the control FIFO.
# It is process 1 of its own process namespace: when it ends, for whatever reason, all of it ends.

keeper() {
  data=$1 runtime=$2
  local verb host
  local -A web_supervisors=()
  trap 'hand_over; exit 0' TERM
  trap '' INT
  network_up
  start_hosts
  touch "$runtime/ready"
  # Open for reading and writing: a FIFO without a writer would end the loop.
  while read -r verb host; do
    obey "$verb" "$host" || say "demo: \"$verb $host\" is not known"
  done <>"$runtime/control"
}

# The agent of lvs-master gets a head start, and finds the gateway and the web servers ready.
# A cluster that formed before that agent had reached the gateway would start on lvs-backup, and then fail back.
start_hosts() {
  local host
  for host in "${hosts[@]}"; do boot_host "$host"; done
  for host in "${hosts[@]}"; do
    join_host "$host"
    if [ "$host" = lvs-master ] && [ ! -e "$data/hold-agents" ]; then wait_for 30 has_reached_neighbour "$host" || true; fi
  done
}

# An agent's first pings, checks and heartbeats fill the ARP cache.
has_reached_neighbour() { [ -n "$(ip -4 -n "$1" neighbour show nud reachable)" ]; } # host

obey() {
  is_host "$2" || return 1
  case $1 in
    kill) [ "$(state "$2")" = off ] || { host_off "$2"; web_supervisors[$2]=; set_state "$2" off; } ;;
    start) [ "$(state "$2")" != off ] || { boot_host "$2"; join_host "$2"; } ;;
    cut) [ "$(state "$2")" != on ] || { cables "$2" down; set_state "$2" cut; } ;;
    plug) [ "$(state "$2")" != cut ] || { cables "$2" up; set_state "$2" on; } ;;
    kill-agent) signal_agent "$2" KILL ;;
    pause-agent) signal_agent "$2" STOP ;;
    resume-agent) signal_agent "$2" CONT ;;
    stop-web) stop_web_server "$2" ;;
    start-web) if is_server "$2" && [ "$(state "$2")" != off ] && [ -z "${web_supervisors[$2]:-}" ]; then start_web_server "$2"; fi ;;
    *) return 1 ;;
  esac
  say "$(printf '%(%T)T' -1) demo: $1 $2"
}

state() { cat "$runtime/hosts/$1" 2>/dev/null || say off; }

# By rename: a reader sees the old word or the new one.
set_state() {
  printf '%s\n' "$2" >"$runtime/new-state"
  mv "$runtime/new-state" "$runtime/hosts/$1"
}

boot_host() {
  host_up "$1"
  if is_server "$1"; then start_web_server "$1"; fi
}

join_host() {
  if is_server "$1"; then
    start_agent "$1"
  elif [ "$1" = client ] && [ -e "$data/nodes/client/enrolled" ]; then
    briefly supervise client probe "$agent_program" probe --state-dir "$data/nodes/client" \
      --target http://192.168.2.254/lvs_testpage.html --interval-ms 20
    start_api_client
  fi
  set_state "$1" on
}

# The variables matter only without ip_vs or without root, where the demo's forwarder then balances. A published agent cannot load it.
# The failover benchmark holds the agent back with a file, until the service behind the VIP listens.
start_agent() {
  local forwarder=
  [ -n "${CLUSTERPORTAL_AGENT:-}" ] || forwarder=$programs/demo-agent/ClusterPortal.Agent.Demo.dll
  # shellcheck disable=SC2016
  briefly supervise "$1" agent sh -c 'while [ -e "$0" ]; do sleep 0.05; done; exec "$@"' "$data/hold-agents" \
    env CLUSTERPORTAL_SIMULATE_IPVS=forward DOTNET_STARTUP_HOOKS="$forwarder" "$agent_program" run --state-dir "$data/nodes/$1"
}

start_web_server() {
  local pages=$runtime/pages/$1 web_port
  mkdir -p "$pages"
  printf '<!doctype html><title>%s</title><p>test Page of %s\n' "$1" "$1" | tee "$pages/lvs_testpage.html" >"$pages/index.html"
  for web_port in 80 8080; do
    supervise "$1" web busybox httpd -f -p "0.0.0.0:$web_port" -h "$pages"
    web_supervisors[$1]+=" $!"
  done
}

stop_web_server() {
  local pid
  for pid in ${web_supervisors[$1]:-}; do kill -TERM "$pid" 2>/dev/null || true; done
  web_supervisors[$1]=
}

# The probe's steady requests go to the service http. These few requests a second give the service api some traffic too.
start_api_client() {
  supervise client api sh -c \
    'while sleep 1; do curl -s -m 1 --fail-early "http://192.168.2.254:8080/?[1-9]"; done >/dev/null'
}

# host, name of the log, command: runs it on the host under the host's name, again a second after it ended (as systemd would).
supervise() {
  local host=$1 log=$data/log/$1.$2.log; shift 2
  # shellcheck disable=SC2016
  ip netns exec "$host" unshare --uts bash -c '
    busybox hostname "$0"
    trap "kill \$! 2>/dev/null; wait; exit 0" TERM
    for ((round = 0; round < 100000; round++)); do
      "$@" & wait $!
      echo "ended with $?, again in a second"
      sleep 1
    done' "$host" "$@" >>"$log" 2>&1 </dev/null &
  disown # no word from the shell when a power cut kills it
}

# The agents get a moment to say goodbye; what is left ends with the namespace.
hand_over() {
  local host
  for host in "${servers[@]}" client; do signal_all "$host" TERM; done
  wait_for 3 agents_ended || true
}

agents_ended() {
  local host
  for host in "${servers[@]}" client; do
    [ -z "$(ip netns pids "$host" 2>/dev/null)" ] || return 1
  done
}
