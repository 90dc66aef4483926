# shellcheck shell=bash
# "demo": acts on the demonstration of a running "up".

demo_usage() {
  cat <<'TEXT'
usage: ./portal demo VERB [NODE]

  kill NODE         cut the power: links go down, processes die, kernel state is lost
  start NODE        restore the power
  cut NODE          unplug both cables; the node keeps running
  plug NODE         plug the cables back in
  kill-agent NODE   send SIGKILL to the agent; it restarts a second later
  pause-agent NODE  send SIGSTOP to the agent; the machine keeps running
  resume-agent NODE send SIGCONT to the agent
  stop-web NODE     stop the web server, so that this real server fails its health check
  start-web NODE    start it again
  stop-portal       stop the portal and its PostgreSQL; the cluster keeps running
  start-portal      start them again
  link              print a new sign-in link
  cli ARGUMENT...   run the clusterportal command as an admin, e.g. cli status; the first use builds it
  status            show whether each host is on, off or cut
  run NODE COMMAND  run a command on a host, e.g. run client curl -s http://192.168.2.254/lvs_testpage.html
                    or run lvs-master clusterportal-agent status

Hosts: lvs-master, lvs-backup, web1, web2, gateway, client.
TEXT
}

demo() {
  local verb=${1:-help}
  [ $# -eq 0 ] || shift
  case $verb in
    help | -h | --help) demo_usage; return ;;
    kill | start | cut | plug | kill-agent | pause-agent | resume-agent | stop-web | start-web | stop-portal | start-portal | \
      link | cli | status | run)
      find_runtime_folder ;;
    *) demo_usage >&2; fail "There is no verb \"demo $verb\"." ;;
  esac
  [ ! -e "$runtime/lab" ] || { demo_machines "$verb" "$@"; return; }
  case $verb in
    kill) order kill off "$@" ;;
    start) order start on "$@" ;;
    cut) order cut cut "$@" ;;
    plug) order plug on "$@" ;;
    kill-agent | pause-agent | resume-agent) order "$verb" '*' "$@" ;;
    stop-web | start-web)
      is_server "${1:-}" || fail "\"${1:-}\" has no web server. Name one of ${servers[*]}."
      order "$verb" '@(on|cut)' "$@" ;;
    stop-portal) signal_up USR1 ;;
    start-portal) signal_up USR2 ;;
    link) demo_link ;;
    cli) demo_cli "$@" ;;
    status) demo_status ;;
    run) run_on "$@" ;;
  esac
}

# verb, expected state, host
order() {
  [ -n "${3:-}" ] || fail "Name a host: one of ${hosts[*]}."
  is_host "$3" || fail "There is no host \"$3\": it is one of ${hosts[*]}."
  printf '%s %s\n' "$1" "$3" >"$runtime/control"
  wait_for 10 has_state "$3" "$2" ||
    fail "$3 is $(<"$runtime/hosts/$3"): \"$1\" does nothing to such a host."
  [ ! -t 1 ] || say "$1 $3: done. The host is $(<"$runtime/hosts/$3")."
}

# shellcheck disable=SC2053
has_state() { [[ $(<"$runtime/hosts/$1") == $2 ]]; }

# Built here, so that the first start does not wait for it.
demo_cli() {
  [ -e "$runtime/url" ] || fail "The demo is still starting."
  [ -e "$programs/demo-cli/clusterportal.dll" ] || {
    compile Client/Cli >&2
    cp -rT "$root/Client/Cli/bin/Release/net11.0" "$programs/demo-cli"
  }
  exec env -u CLUSTERPORTAL_TOKEN -u CLUSTERPORTAL_FINGERPRINT -u CLUSTERPORTAL_CA_FILE CLUSTERPORTAL_URL="$(<"$runtime/url")" \
    CLUSTERPORTAL_TOKEN_FILE="$runtime/token" dotnet "$programs/demo-cli/clusterportal.dll" "$@"
}

demo_link() {
  [ -e "$runtime/url" ] || fail "The demo is still starting. It prints a sign-in link when it is ready."
  portal_url=$(<"$runtime/url")
  sign_in_link || fail "The portal gave no link. If you have stopped it, run ./portal demo start-portal."
}

demo_status() {
  local host
  for host in "${hosts[@]}"; do printf '%-11s %s\n' "$host" "$(<"$runtime/hosts/$host")"; done
}

signal_up() { kill -"$1" "$(<"$runtime/up")"; }

# Enters the keeper's namespaces from outside.
run_on() {
  local host=${1:-} inner own=(); shift || true
  is_host "$host" || fail "There is no host \"$host\": it is one of ${hosts[*]}."
  [ $# -gt 0 ] || fail "Specify a command to run on $host."
  [ "$1" != clusterportal-agent ] || set -- "$agent_program" "${@:2}" --state-dir "$data/nodes/$host"
  inner=$(keeper_inside)
  is_root || own=(--user --preserve-credentials)
  exec "${without_proxy[@]}" nsenter "${own[@]}" --target "$inner" --mount --pid --net ip netns exec "$host" "$@"
}

keeper_inside() {
  local keeper; keeper=$(<"$runtime/keeper")
  tr -d ' \n' <"/proc/$keeper/task/$keeper/children"
}
