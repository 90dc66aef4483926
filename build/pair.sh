# shellcheck shell=bash
# "up --machines": lvs-dr-pair on four hosts that boot, installed from the packages as a user would install it.

pair_vip=192.168.2.254
pair_portal=10.77.2.4:5443
# web2 also runs the portal.
declare -A guest_of=([lvs-master]=1 [lvs-backup]=2 [web1]=3 [web2]=4)

on_guest() { machines run "$pair_lab" "${guest_of[$1]}" "$2"; } # host, line
in_pair_lab() { ip netns exec "$pair_lab" "$@"; }

up_machines() {
  local forwarder client
  is_root || fail "The machine lab needs root."
  [ "$host_arch" = x64 ] || fail "The machine lab's guests need an x86-64 machine."
  install_packages "curl|the client|have curl" "iproute2|makes the guests' network|have ip" \
    "socat|connects the browser to the portal's guest|have socat"
  choose_data_folder
  lock_data_folder
  clean_leftovers
  check_port "$port"
  (package --arch x64) {lock}>&-
  mkdir -p "$data/log"
  make_runtime_folder
  pair_lab=cp$(say "$data" | digest | cut -c1-8)
  say "$pair_lab" >"$runtime/lab"
  trap pair_down EXIT
  trap 'exit 0' INT TERM HUP
  install_pair {lock}>&-
  attached KILL socat "TCP-LISTEN:$port,bind=127.0.0.1,reuseaddr,fork" "EXEC:ip netns exec $pair_lab socat - TCP\\:${pair_portal/:/\\:}"
  forwarder=$!
  attached KILL ip netns exec "$pair_lab" "$root/build/demo/client" "http://$pair_vip/lvs_testpage.html" >"$data/log/client.log"
  client=$!
  announce_pair
  wait -n "$forwarder" "$client" || true
  fail "The demo's client or its port forwarding ended: see the messages above."
}

pair_down() {
  local status=$?
  trap '' INT TERM HUP
  say ''
  say "stopping"
  machines down "$pair_lab"
  rm -rf "$runtime"
  exit "$status"
}

# Only the directors need a kernel of their own, for IPVS.
install_pair() {
  local address host named=()
  step "Booting ${servers[*]}"
  for host in "${servers[@]}"; do named+=("$host=${lan_addresses[$host]},${heartbeat_addresses[$host]}"); done
  machines down "$pair_lab" # left by an "up" that was killed
  machines up "$pair_lab" 4 --kernels 2 "${named[@]}"
  for address in ${lan_addresses[client]} ${lan_addresses[gateway]}; do in_pair_lab ip address add "$address/24" dev eth0; done
  step "Installing the portal on web2, and the agent on each node"
  machines copy "$pair_lab" "${guest_of[web2]}" "$programs"/packages/clusterportal{-server,}_*_amd64.deb \
    "$root/build/demo/lvs-dr-pair" /root
  "$root/build/guide" run "$root/build/demo/packaged-pair.md" --lab "machines-$pair_lab" --from 'Start the web servers' </dev/null
  wait_for 300 in_pair_lab curl -sf -m 2 -o /dev/null "http://$pair_vip/lvs_testpage.html" ||
    fail "Nothing answers at $pair_vip. lvs-master says: $(on_guest lvs-master 'clusterportal-agent status' </dev/null)"
}

pair_link() {
  local link
  link=$(on_guest web2 "curl -sSfk --json {} -H @- https://$pair_portal/api/v1/sign-in-links <<<\"Authorization: Bearer \$(
    cat /var/lib/clusterportal/token)\"" </dev/null | link_to_cluster)
  say "$(<"$runtime/url")${link#*"$pair_portal"}"
}

announce_pair() {
  say "https://127.0.0.1:$port" >"$runtime/url"
  cat <<TEXT

The portal:      https://127.0.0.1:$port (your browser will warn about its generated certificate)
Sign in once by: $(pair_link)
The cluster:     $demo_cluster, VIP $pair_vip, on four hosts
The client:      five requests a second through IPVS; tail -f $data/log/client.log

In another terminal: ./portal demo kill lvs-master   (then "start"; "./portal demo help" lists more)
                     ./portal demo run lvs-master ipvsadm -Ln
                     ./portal demo run web2 clusterportal status
Ctrl-C removes the guests and everything on them.
TEXT
  touch "$runtime/complete"
}

# The verbs of "demo" for these guests.
demo_machines() { # verb, host, command...
  local pair_lab host=${2:-} unit=clusterportal-agent link
  pair_lab=$(<"$runtime/lab")
  case $1 in
    status) for host in "${servers[@]}"; do printf '%-11s %s\n' "$host" "$(machines status "$pair_lab" "${guest_of[$host]}")"; done; return ;;
    link) pair_link; return ;;
    cli) on_guest web2 "$(printf '%q ' clusterportal "${@:2}")"; return ;;
    stop-portal | start-portal) on_guest web2 "systemctl ${1%-portal} clusterportal-server"; return ;;
    run) [ $# -gt 2 ] || fail "Say on which host to run which command."; [ "$host" != client ] || { in_pair_lab "${@:3}"; return; } ;;
  esac
  is_server "$host" || fail "There is no guest \"$host\": it is one of ${servers[*]}."
  case $1 in
    kill) machines off "$pair_lab" "${guest_of[$host]}" ;;
    start) machines on "$pair_lab" "${guest_of[$host]}" ;;
    cut) for link in 0 1; do in_pair_lab ip link set "g${guest_of[$host]}e$link" nomaster; done ;;
    plug) for link in 0 1; do in_pair_lab ip link set "g${guest_of[$host]}e$link" master "eth$link"; done ;;
    kill-agent) on_guest "$host" "systemctl kill --kill-whom=main --signal=KILL $unit" ;;
    pause-agent) on_guest "$host" "systemctl kill --kill-whom=main --signal=STOP $unit" ;;
    resume-agent) on_guest "$host" "systemctl kill --kill-whom=main --signal=CONT $unit" ;;
    stop-web | start-web) on_guest "$host" "systemctl ${1%-web} www" ;;
    run) on_guest "$host" "$(printf '%q ' "${@:3}")" ;;
  esac
}
