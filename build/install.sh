# shellcheck shell=bash
# What has to be on the machine, and how it comes there.

check_sdk() {
  have dotnet || fail "The .NET SDK 10 is missing: install it as https://learn.microsoft.com/dotnet/core/install/linux says, then run this again."
  dotnet --list-sdks | grep -q '^10\.' || fail "This needs the .NET SDK 10, and there is only $(dotnet --list-sdks | cut -d' ' -f1 | tr '\n' ' '): install version 10 beside it."
  # The apphost of the agent looks there when the SDK is not in the default place.
  DOTNET_ROOT=$(dirname "$(readlink -f "$(command -v dotnet)")")
  export DOTNET_ROOT DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
}

check_space() { # folder, megabytes
  local free
  free=$(df -Pm "$1" | awk 'NR == 2 { print $4 }')
  [ "$free" -ge "$2" ] || fail "There are only $free MB free below $1 and $2 MB are needed: make room, or name another folder with PORTAL_DATA."
}

check_namespaces() {
  unshare "${own_namespaces[@]}" true 2>/dev/null ||
    fail "This system lets user $(id -un) make no network namespaces: run this as root, or allow user namespaces (sysctl kernel.unprivileged_userns_clone=1)."
}

check_port() {
  ! (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null || fail "Port $1 is taken: stop what listens there, or choose another one with PORTAL_PORT=5090 ./portal up."
}

has_postgresql() { compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null; }
has_icu() { compgen -G '/usr/lib/*/libicuuc.so.*' >/dev/null || compgen -G '/usr/lib/libicuuc.so.*' >/dev/null; }

# install_packages "package|why|test command"...: installs those whose test fails.
install_packages() {
  local line package why check missing=()
  for line in "$@"; do
    IFS='|' read -r package why check <<<"$line"
    $check >/dev/null 2>&1 || { say "missing: $package ($why)"; missing+=("$package"); }
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  have apt-get || fail "Please install with your distribution's package manager: ${missing[*]}."
  is_root || fail "These packages are missing; install them with: sudo apt-get install --no-install-recommends ${missing[*]}"
  step "Installing from the distribution: ${missing[*]}"
  apt-get -o Acquire::Retries=3 update -q || fail "The package lists could not be fetched: check the network and /etc/apt/sources.list."
  DEBIAN_FRONTEND=noninteractive apt-get -o Acquire::Retries=3 -o DPkg::Lock::Timeout=120 install -y -q --no-install-recommends "${missing[@]}" </dev/null ||
    fail "apt-get could not install ${missing[*]}: see its message above."
}

packages_for_up=(
  "curl|asks the portal whether it is ready|have curl"
  "iproute2|makes the demonstration's network|have ip"
  "nftables|balances where the kernel has no ip_vs|have nft"
  "busybox|the demonstration's web servers|have busybox"
  "postgresql|the portal's own database|has_postgresql"
  "libicu-dev|languages in .NET|has_icu"
)

install_for_up() { install_packages "${packages_for_up[@]}"; }

is_installed() { # entries as for install_packages
  local entry
  for entry; do ${entry##*|} >/dev/null 2>&1 || return 1; done
}

# Like install_packages, for packages that would start a service on this machine, now or at boot. A service is named like its package.
install_without_services() (
  policy=/usr/sbin/policy-rc.d fresh=()
  for entry in "$@"; do
    ${entry##*|} >/dev/null 2>&1 || fresh+=("${entry%%|*}")
  done
  if is_root && [ ! -e "$policy" ]; then
    trap 'rm -f "$policy"' EXIT
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod 0755 "$policy"
  fi
  install_packages "$@"
  for service in "${fresh[@]}"; do
    systemctl disable --quiet "${service/#bird2/bird}" 2>/dev/null || true
    [ "$service" != etcd-server ] || systemctl disable --quiet etcd 2>/dev/null || true
    [ "$service" != pcs ] || systemctl disable --quiet pcsd pcsd-ruby 2>/dev/null || true
  done
)

install_for_test() {
  install_for_up
  install_without_services \
    "keepalived|the original to compare with|have keepalived" \
    "pgbouncer|a connection pooler in front of the portal's database|test -x /usr/sbin/pgbouncer" \
    "prometheus|tests the metrics, alert rules and dashboard queries|have promtool" \
    "prometheus-alertmanager|receives the portal's alerts|have prometheus-alertmanager" \
    "ldirectord|the original to compare with|test -e /usr/sbin/ldirectord" \
    "bird2|announces routed VIPs, and is the tests' router|have bird" \
    "frr|announces routed VIPs|test -x /usr/lib/frr/bgpd" \
    "pcs|the original to compare with|have pcs" \
    "haproxy|a real service for node conditions|have haproxy"
  install_packages \
    "psmisc|killall, as keepalived's track scripts use it|have killall" \
    "iptables|reloads the firewall beside the VIP filter|have iptables-restore" \
    "iputils-ping|the ping check|have ping" \
    "e2fsprogs|file systems to mount|have mkfs.ext4" \
    "bindfs|a mount whose server can hang|have bindfs" \
    "libvirt-clients|virsh, run as it is|have virsh" \
    "libvirt-daemon|virtual machines that migrate, in the tests' namespaces|have libvirtd" \
    "qemu-system-x86|the hypervisor of those machines|have qemu-system-x86_64" \
    "chromium|the browser of the end-to-end test|have chromium" \
    "fonts-noto-cjk|Chinese in screenshots|test -d /usr/share/fonts/opentype/noto" \
    "ipvsadm|checks tables against the original tool|have ipvsadm" \
    "resource-agents|OCF agents, run as they are|test -e /usr/lib/ocf/resource.d/heartbeat/Dummy" \
    "pacemaker-cli-utils|crm_simulate, to compare imports with|test -x /usr/sbin/crm_simulate" \
    "pacemaker-resource-agents|the ping agent|test -e /usr/lib/ocf/resource.d/pacemaker/ping" \
    "bc|for the ethmonitor agent|have bc" \
    "iputils-arping|for the ethmonitor agent|have arping" \
    "fence-agents|fence agents, run as they are|have fence_dummy" \
    "python3-jsonschema|validates the examples against the schema|test -d /usr/lib/python3/dist-packages/jsonschema" \
    "jq|edits topologies in the manual's examples|have jq" \
    "ansible-core|runs the Ansible collection|have ansible-playbook" \
    "ansible-lint|checks the collection|have ansible-lint" \
    "mypy|checks the types of its module|have mypy" \
    "shellcheck|checks these scripts|have shellcheck"
  install_for_checks
  install_identity_provider
  install_linter
}

install_for_repository() {
  install_packages "gnupg|signs the repositories|have gpg" "apt-utils|indexes .deb files|have apt-ftparchive" \
    "rpm|signs .rpm files|have rpmsign" "createrepo-c|indexes .rpm files|have createrepo_c"
}

# The OpenID provider of the single sign-on tests.
install_identity_provider() {
  [ ! -d "$root/build/oidc/node_modules/oidc-provider" ] || return 0
  install_packages "npm|installs and runs an OpenID provider|have npm"
  timeout 300 npm ci --prefix "$root/build/oidc" --ignore-scripts --no-audit --no-fund </dev/null ||
    fail "npm could not install the OpenID provider in build/oidc: see its message above."
}

# Spectral, which judges the API's description. Without it that one test is skipped.
install_linter() {
  [ ! -e "$root/build/spectral/node_modules/.bin/spectral" ] || return 0
  if ! have npm || ! timeout 300 npm ci --prefix "$root/build/spectral" --ignore-scripts --no-audit --no-fund </dev/null; then
    say "Spectral is not installed: the API's description is not linted."
  fi
}
