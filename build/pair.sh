# shellcheck shell=bash
# "up --machines": lvs-dr-pair on four guests that boot, installed from the packages as a user would install it.

pair_vip=192.168.2.254
pair_portal=10.77.2.4:5443
# web2 also runs the portal.
declare -A guest_of=([lvs-master]=1 [lvs-backup]=2 [web1]=3 [web2]=4)

on_guest() { machines run "$pair_lab" "${guest_of[$1]}" "$2"; } # host, line
in_pair_lab() { ip netns exec "$pair_lab" "$@"; }

on_all_guests() { # function
  local host pid pids=()
  for host in "${servers[@]}"; do "$1" "$host" </dev/null & pids+=($!); done
  for pid in "${pids[@]}"; do wait "$pid"; done
}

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
  attached KILL ip netns exec "$pair_lab" "$root/build/machines/client" "http://$pair_vip/lvs_testpage.html" >"$data/log/client.log"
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

install_pair() {
  local address host
  step "Booting ${servers[*]}"
  machines down "$pair_lab" # left by an "up" that was killed
  machines up "$pair_lab" 4
  for address in ${lan_addresses[client]} ${lan_addresses[gateway]}; do in_pair_lab ip address add "$address/24" dev eth0; done
  on_all_guests prepare_pair_guest
  step "Installing the portal and the CLI on web2"
  install_pair_portal </dev/null
  step "Importing build/demo/lvs-dr-pair"
  import_pair </dev/null
  step "Running the dashboard's command on each node"
  for host in "${servers[@]}"; do twice create_node_command "$host" </dev/null; done
  on_all_guests install_pair_node
  wait_for 300 in_pair_lab curl -sf -m 2 -o /dev/null "http://$pair_vip/lvs_testpage.html" ||
    fail "Nothing answers at $pair_vip. lvs-master says: $(on_guest lvs-master 'clusterportal-agent status' </dev/null)"
}

# What a machine has before ClusterPortal: its name, its addresses and a web server.
prepare_pair_guest() { # host
  on_guest "$1" "set -e; echo $1 >/etc/hostname; hostname $1; echo 127.0.1.1 $1 >>/etc/hosts
    printf 'iface eth%s inet static\n address %s/24\n' 0 ${lan_addresses[$1]} 1 ${heartbeat_addresses[$1]} >/etc/network/interfaces.d/pair
    ip address add ${lan_addresses[$1]}/24 brd + dev eth0; ip address add ${heartbeat_addresses[$1]}/24 brd + dev eth1
    mkdir -p /srv/www; echo test Page $1 >/srv/www/lvs_testpage.html
    printf '[Service]\nExecStart=/bin/busybox httpd -f -h /srv/www\n[Install]\nWantedBy=multi-user.target\n' >/etc/systemd/system/www.service
    systemctl enable --quiet --now www"
}

install_pair_portal() {
  machines copy "$pair_lab" "${guest_of[web2]}" "$programs"/packages/clusterportal{-server,}_*_amd64.deb "$root/build/demo/lvs-dr-pair" /root
  # A token stands in for the browser. Mapping all compiled code twice is too slow for user-mode Linux.
  MACHINES_TIMEOUT=900 on_guest web2 "set -e; mkdir -p /etc/systemd/system/clusterportal-server.service.d
    printf '[Service]\nEnvironment=%s\n' 'Bootstrap__TokenFile=/var/lib/clusterportal/token DOTNET_EnableWriteXorExecute=0' \
      >/etc/systemd/system/clusterportal-server.service.d/demo.conf
    DEBIAN_FRONTEND=noninteractive apt-get install -qq -o Dpkg::Use-Pty=0 ./clusterportal*.deb
    clusterportal login https://$pair_portal --token-file /var/lib/clusterportal/token \
      --fingerprint \"\$(journalctl -u clusterportal-server | grep -o 'sha256//[A-Za-z0-9+/=]*' | tail -n 1)\""
}

# ha.cf waits 30 s for a silent node. Four guests share this machine's processors, so ClusterPortal's 2 s would be too few.
import_pair() {
  on_guest web2 "set -e; sed -i 's/^keepalive .*/keepalive 1/; s/^warntime .*/warntime 4/; s/^deadtime .*/deadtime 8/' lvs-dr-pair/ha.cf
    clusterportal import --name $demo_cluster --voter web1=${lan_addresses[web1]} --voter web2=${lan_addresses[web2]} lvs-dr-pair"
}

# On a busy machine the portal's guest can be too slow for its own database timeout. The command is safe to run again.
install_pair_node() { # host
  local command
  command=$(on_guest web2 "cat $1.command")
  twice run_node_command "$1"
}

create_node_command() { on_guest web2 "clusterportal create node-command $1 --secret-file $1.command >/dev/null"; } # host
run_node_command() { on_guest "$1" 'sh && sync' <<<"$command"; } # host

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
The cluster:     $demo_cluster, VIP $pair_vip, on four guests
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
