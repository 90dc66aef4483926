# shellcheck shell=bash
# The peers, servers and tools of the full suite. They are installed into a cached overlay (build/peer-layer), not on the host.

peer_packages=(
  "keepalived|the original to compare with|have keepalived"
  "pgbouncer|a connection pooler in front of the portal's database|test -x /usr/sbin/pgbouncer"
  "prometheus|tests the metrics, alert rules and dashboard queries|have promtool"
  "prometheus-alertmanager|receives the portal's alerts|have prometheus-alertmanager"
  "ldirectord|the original to compare with|test -e /usr/sbin/ldirectord"
  "bird2|announces routed VIPs, and is the tests' router|have bird"
  "frr|announces routed VIPs|test -x /usr/lib/frr/bgpd"
  "pcs|the original to compare with|have pcs"
  "haproxy|a real service for node conditions|have haproxy"
  "apache2-bin|a real service with a mistake in its configuration|test -x /usr/sbin/apache2"
  "psmisc|killall, as keepalived's track scripts use it|have killall"
  "iptables|reloads the firewall beside the VIP filter|have iptables-restore"
  "iputils-ping|the ping check|have ping"
  "e2fsprogs|file systems to mount|have mkfs.ext4"
  "bindfs|a mount whose server can hang|have bindfs"
  "libvirt-clients|virsh, run as it is|have virsh"
  "libvirt-daemon|virtual machines that migrate, in the tests' namespaces|have libvirtd"
  "qemu-system-x86|the hypervisor of those machines|have qemu-system-x86_64"
  "chromium|the browser of the benchmarks|have chromium"
  "chromium-headless-shell|the browser of the tests|have chromium-headless-shell"
  "fonts-noto-cjk|Chinese in screenshots|test -d /usr/share/fonts/opentype/noto"
  "ipvsadm|checks tables against the original tool|have ipvsadm"
  "resource-agents|OCF agents, run as they are|test -e /usr/lib/ocf/resource.d/heartbeat/Dummy"
  "pacemaker-cli-utils|crm_simulate, to compare imports with|test -x /usr/sbin/crm_simulate"
  "pacemaker-resource-agents|the ping agent|test -e /usr/lib/ocf/resource.d/pacemaker/ping"
  "bc|for the ethmonitor agent|have bc"
  "iputils-arping|for the ethmonitor agent|have arping"
  "fence-agents|fence agents, run as they are|have fence_dummy"
  "python3-jsonschema|validates the examples against the schema|test -d /usr/lib/python3/dist-packages/jsonschema"
  "jq|edits topologies in the manual's examples|have jq"
  "ansible-core|runs the Ansible collection|have ansible-playbook"
  "ansible-lint|checks the collection|have ansible-lint"
  "mypy|checks the types of its module|have mypy"
  "shellcheck|checks these scripts|have shellcheck"
  "procps|signals and sysctl|have sysctl"
  "mmdebstrap|installs the journey's Debian|have mmdebstrap"
  "debian-archive-keyring|verifies it|test -e /usr/share/keyrings/debian-archive-keyring.gpg"
  "user-mode-linux|a kernel with ip_vs|have linux.uml"
  "kmod|loads its modules|have modprobe"
  "gcc|links the released programs|have gcc"
  "libc6-dev|the same|test -e /usr/include/stdio.h"
  "rpm|makes .rpm files|have rpmbuild"
  # The servers for each kind of health check.
  "nginx|http, https|have nginx"
  "libwww-perl|how ldirectord fetches pages, to compare verdicts|have lwp-request"
  "tinyproxy-bin|http_proxy|have tinyproxy"
  "vsftpd|ftp|have vsftpd"
  "exim4-daemon-light|smtp, submission|have exim4"
  "dovecot-imapd|imap, imaps|have dovecot"
  "dovecot-pop3d|pop, pops|test -e /usr/lib/dovecot/pop3"
  "leafnode|nntp|have leafnode"
  "slapd|ldap, ldaps|have slapd"
  "knot|dns|have knotd"
  "mariadb-server-core|mysql|have mariadbd"
  "kamailio|sip|have kamailio"
  "freeradius|radius|have freeradius"
)

peer_caches=${XDG_CACHE_HOME:-$HOME/.cache}/clusterportal/peers

in_peer_layer() { [ -d /run/clusterportal-peers ]; }

# An overlay fits only the packages and users that the host had when it was written.
peer_cache() {
  say "$peer_caches/$({ say "${packages_for_up[*]} ${peer_packages[*]}"; cat /var/lib/dpkg/status /etc/{passwd,group}; } | digest)"
}

# Starts this call of ./portal again inside the layer, so call it before any work.
enter_peer_layer() {
  if in_peer_layer || ! is_root || ! have apt-get || ! has_namespaces; then return; fi
  cd "$started_in" || exit
  exec "$root/build/peer-layer" read "$(peer_cache)" "$root/portal" "${portal_arguments[@]}"
}

# The same, with all peers in the layer.
use_peers() {
  in_peer_layer || ! have apt-get || fill_peer_cache
  enter_peer_layer
  install_peers
}

fill_peer_cache() (
  mkdir -p "$peer_caches"
  exec 9<"$peer_caches"
  flock 9
  cache=$(peer_cache)
  if [ ! -d "$cache" ]; then
    step "Installing the full suite's packages into $peer_caches (once, about 2 GB). The host's packages do not change."
    rm -rf "$peer_caches/new"
    "$root/build/peer-layer" write "$peer_caches/new" "$root/portal" install-peers 9<&-
    mv "$peer_caches/new" "$cache"
  fi
  touch "$cache"
  # Another run may still have a recent one mounted.
  find "$peer_caches" -mindepth 1 -maxdepth 1 -mtime +0 -exec rm -rf {} +
)

install_peers() { install_packages "${packages_for_up[@]}" "${peer_packages[@]}"; }

# The OpenID provider of the single sign-on tests.
install_identity_provider() {
  [ ! -d "$root/build/oidc/node_modules/oidc-provider" ] || return 0
  check_node
  timeout 300 npm ci --prefix "$root/build/oidc" --ignore-scripts --no-audit --no-fund </dev/null ||
    fail "npm could not install the OpenID provider in build/oidc: see its message above."
}

# Spectral, which judges the API's description, and the generators of clients.
install_openapi_tools() {
  twice dotnet tool restore
  [ ! "$root/build/openapi/node_modules/.package-lock.json" -nt "$root/build/openapi/package-lock.json" ] || return 0
  check_node
  twice timeout 300 npm ci --prefix "$root/build/openapi" --ignore-scripts --no-audit --no-fund </dev/null ||
    fail "npm could not install the tools in build/openapi: see its message above."
}
