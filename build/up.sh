# shellcheck shell=bash
# "up": the portal and the demonstration, until Ctrl-C.

# Starts a command that ends when this script does, in whatever way; it does not see the terminal's Ctrl-C.
attached() { # signal, command...
  local signal=$1; shift
  # shellcheck disable=SC2154
  setsid setpriv --pdeathsig "$signal" -- "$@" </dev/null {lock}>&- &
}

up() {
  [ "$*" != --machines ] || { up_machines; return; }
  [ $# -eq 0 ] || fail "\"up\" takes no arguments but --machines: folder and port are set with PORTAL_DATA and PORTAL_PORT."
  prepare_for_demo
  choose_data_folder
  check_space "$data" 500
  lock_data_folder
  clean_leftovers
  check_port "$port"
  build_programs {lock}>&- # the compiler server outlives this script
  mkdir -p "$data/log"
  make_runtime_folder
  printf '%s\n' $$ >"$runtime/up"
  portal_pid='' keeper_pid='' stopping=''
  trap down EXIT
  trap 'exit 0' INT TERM HUP
  start_portal
  read_credentials
  create_cluster
  enroll_all
  start_demonstration
  wait_for 45 demo_serves || say "The cluster is not healthy yet. The dashboard says why."
  wait_for 10 probe_is_served || true
  announce
  trap stop_portal USR1
  trap start_portal_again USR2
  attend
}

start_portal() {
  step "Starting the portal (log: $data/log/portal.log)"
  local server=(dotnet "$server_program")
  [ -z "${CLUSTERPORTAL_SERVER:-}" ] || server=("$CLUSTERPORTAL_SERVER") # the extended suite names the released portal
  attached TERM "${server[@]}" --urls "$portal_url" --DataDirectory "$data/portal" --UnixSocket "$runtime/portal.sock" \
    --Bootstrap:TokenFile "$runtime/token" --Demonstration:Control "$runtime/control" --Demonstration:Cluster "$demo_cluster" \
    >>"$data/log/portal.log" 2>&1
  portal_pid=$!
  remember "$portal_pid" TERM
  wait_for 600 portal_ready_or_gone || fail "The portal is not ready after ten minutes: see $data/log/portal.log."
  kill -0 "$portal_pid" 2>/dev/null || fail "The portal exited at once. The end of $data/log/portal.log: $(tail -n 5 "$data/log/portal.log")"
}

portal_ready_or_gone() {
  ! kill -0 "$portal_pid" 2>/dev/null || curl -sf -m 2 -o /dev/null "$portal_url/readyz"
}

start_demonstration() {
  step "Starting the demonstration: ${hosts[*]}"
  attached KILL "${without_proxy[@]}" unshare "${own_namespaces[@]}" "$root/portal" keeper "$data" "$runtime"
  keeper_pid=$!
  printf '%s\n' "$keeper_pid" >"$runtime/keeper"
  remember "$keeper_pid" KILL
  wait_for 600 keeper_ready_or_gone || true
  [ -e "$runtime/ready" ] || fail "The demonstration's network did not come up: see the messages above."
}

keeper_ready_or_gone() { [ -e "$runtime/ready" ] || ended "$keeper_pid"; }

# Without ip_vs, a published agent balances nothing, so its cluster never becomes healthy.
demo_serves() {
  local status
  status=$(rest GET "/clusters/$demo_cluster/status" 2>/dev/null) || return
  [[ $(json_string grade <<<"$status") = good || (-n ${CLUSTERPORTAL_AGENT:-} && $status = *'"word":"not-balanced"'*) ]] &&
    (run_on client curl -sf -m 1 -o /dev/null http://192.168.2.254/lvs_testpage.html)
}

# The probe may report late that it found no VIP during the start. The first screen would then tell of an outage.
probe_is_served() {
  [ -z "${CLUSTERPORTAL_AGENT:-}" ] || return 0
  [[ $(rest GET "/clusters/$demo_cluster/status" 2>/dev/null) =~ Clients\ are\ served,\ as\ seen\ by[^\"]*probe ]]
}

announce() {
  cat <<TEXT

The portal:      $portal_url
Sign in once by: $(sign_in_link)
REST:            $portal_url/swagger (token: $runtime/token)
The cluster:     $demo_cluster, virtual address 192.168.2.254, logs in $data/log

In another terminal: ./portal demo kill lvs-master   (then "start"; "./portal demo help" lists more)
                     ./portal demo run client curl -s http://192.168.2.254/lvs_testpage.html
                     ./portal demo cli status        (the clusterportal command)
                     ./portal demo link              (a new sign-in link)
Ctrl-C stops everything and keeps the data.
TEXT
  printf "%s\n" "$portal_url" >"$runtime/url"
  touch "$runtime/complete"
}

# Waits for an end that nobody asked for.
attend() {
  while :; do
    wait -n "$keeper_pid" ${portal_pid:+"$portal_pid"} || true
    kill -0 "$keeper_pid" 2>/dev/null || fail "The demo exited unexpectedly: see the messages above."
    [ -z "$portal_pid" ] || kill -0 "$portal_pid" 2>/dev/null || fail "The portal exited unexpectedly: see $data/log/portal.log."
  done
}

stop_portal() {
  [ -n "$portal_pid" ] || return 0
  local pid=$portal_pid
  portal_pid=''
  kill -TERM "$pid" 2>/dev/null || true
  wait_for 30 ended "$pid" || kill -KILL "$pid" 2>/dev/null || true
  say "portal and its database stopped; the cluster keeps running"
}

start_portal_again() {
  [ -z "$portal_pid" ] || return 0
  start_portal
  read_credentials
  say "portal is back"
}

ended() { ! kill -0 "$1" 2>/dev/null; }

down() {
  local status=$?
  [ -z "$stopping" ] || exit "$status"
  stopping=1
  trap '' INT TERM HUP
  say ''
  say "stopping"
  [ -z "$keeper_pid" ] || stop_keeper
  stop_portal >/dev/null
  rm -rf "$runtime"
  rm -f "$data/left"
  exit "$status"
}

# unshare does not pass signals on; the keeper itself is its only child.
stop_keeper() {
  local inner
  inner=$(cat "/proc/$keeper_pid/task/$keeper_pid/children" 2>/dev/null) || inner=
  # shellcheck disable=SC2086
  [ -z "$inner" ] || kill -TERM $inner 2>/dev/null || true
  wait_for 8 ended "$keeper_pid" || kill -KILL "$keeper_pid" 2>/dev/null || true
}
