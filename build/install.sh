# shellcheck shell=bash
# What has to be on the machine, and how it comes there.

check_sdk() {
  have dotnet || fail "The .NET SDK 11 is missing: install it as https://learn.microsoft.com/dotnet/core/install/linux says, then run this again."
  dotnet --list-sdks | grep -q '^11\.' || fail "This needs the .NET SDK 11, and there is only $(dotnet --list-sdks | cut -d' ' -f1 | tr '\n' ' '): install version 11 beside it."
  # The apphost of the agent looks there when the SDK is not in the default place.
  DOTNET_ROOT=$(dirname "$(readlink -f "$(command -v dotnet)")")
  export DOTNET_ROOT DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
}

# For a subshell that builds the previous release, whose global.json asks for an older SDK.
use_previous_sdk() {
  local previous_sdk=10
  local prefix=${XDG_CACHE_HOME:-$HOME/.cache}/clusterportal/dotnet-$previous_sdk
  ! dotnet --list-sdks | grep -q "^$previous_sdk\." || return 0
  if [ ! -x "$prefix/lib/dotnet/dotnet" ]; then
    have micromamba || fail "The previous release builds with the .NET SDK $previous_sdk: install that, or micromamba, which fetches it."
    timeout 300 micromamba create -y -q -p "$prefix" -c conda-forge "dotnet=$previous_sdk" </dev/null
  fi
  export DOTNET_ROOT=$prefix/lib/dotnet PATH=$prefix/lib/dotnet:$PATH
}

# Debian's own Node.js is too old for the tools of the tests.
check_node() {
  have npm && node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' && return
  fail "These tests need Node.js 26 with npm: install it as https://nodejs.org/en/download says, then run this again."
}

check_space() { # folder, megabytes
  local free
  free=$(df -Pm "$1" | awk 'NR == 2 { print $4 }')
  [ "$free" -ge "$2" ] || fail "There are only $free MB free below $1 and $2 MB are needed: make room, or name another folder with PORTAL_DATA."
}

# Ubuntu lets a user create the namespaces, and then refuses the capabilities in them.
has_namespaces() { unshare "${own_namespaces[@]}" mount -t tmpfs tmpfs /run 2>/dev/null; }

explain_namespaces() { # folder of the kernel's settings
  local setting name refusing allowing
  for setting in 'kernel.apparmor_restrict_unprivileged_userns 1 0' 'kernel.unprivileged_userns_clone 0 1' \
    'user.max_user_namespaces 0 1000'; do
    read -r name refusing allowing <<<"$setting"
    if is_root || [ "$(cat "$1/${name/.//}" 2>/dev/null)" != "$refusing" ]; then continue; fi
    say "This host restricts user namespaces ($name is $refusing), and the cluster's nodes run in one."
    say "Run this as root, or allow them for all users until the next boot: sudo sysctl -w $name=$allowing"
    return
  done
  say "User $(id -un) cannot create the namespaces in which the cluster's nodes run."
  say "Run this as root, and outside a chroot or an unprivileged container."
}

check_namespaces() { has_namespaces || fail "$(explain_namespaces /proc/sys)"; }

# It comes before the build, so that a system that cannot run the demo is told at once.
prepare_for_demo() {
  trap 'say "Docker Compose runs a demo that needs only Docker: docker compose up --build -d" >&2' EXIT
  check_namespaces
  check_sdk
  check_space "$root" 2500
  install_for_up
  check_demo_network
  check_demo_forwarder
  trap - EXIT
}

# The kernel loads these modules on demand, also for an ordinary user. That fails after a kernel upgrade, until the next boot.
check_demo_network() {
  local refusal
  refusal=$(unshare "${own_namespaces[@]}" sh -c 'ip link add type bridge && ip link add type veth' 2>&1) ||
    fail "The demo needs the kernel modules bridge and veth. If the kernel was upgraded, reboot. ip says: $refusal"
}

# Only the host's root may use IPVS, so the demo of any other user balances with nftables.
check_demo_forwarder() {
  local refusal rules='add table ip t; add chain ip t c; add rule ip t c numgen random mod 2 0 dup to 192.0.2.1 reject'
  is_root || refusal=$(unshare "${own_namespaces[@]}" nft "$rules" 2>&1) ||
    fail "The demo needs root, or the kernel modules nft_numgen, nft_dup_ipv4 and nft_reject_ipv4. nft says: ${refusal%%$'\n'*}"
}

check_port() {
  ! (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null || fail "Port $1 is taken: stop what listens there, or choose another one with PORTAL_PORT=5090 ./portal up."
}

has_certificates() { [ -s /etc/ssl/certs/ca-certificates.crt ] || ! have apt-get; }

debian_postgresql=/usr/lib/postgresql

# Its package also brings ICU, which .NET needs. The portal and the tests find Debian's folders by themselves, and any other by PG_BIN.
has_postgresql() {
  local initdb
  if [ -x "${PG_BIN:-}/initdb" ] || compgen -G "$debian_postgresql/*/bin/initdb" >/dev/null; then return 0; fi
  initdb=$(command -v initdb || compgen -G '/usr/pgsql-*/bin/initdb' | sort -V | tail -n 1)
  [ -n "$initdb" ] || return 1
  PG_BIN=$(dirname "$(readlink -f "$initdb")")
  export PG_BIN
}

# install_packages "package|why|test command"...: installs those whose test fails.
install_packages() {
  local line package why check missing=()
  for line in "$@"; do
    IFS='|' read -r package why check <<<"$line"
    $check >/dev/null 2>&1 || { say "missing: $package ($why)"; missing+=("$package"); }
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  have apt-get || fail "Please install with your distribution's package manager: ${missing[*]}."
  local installer=("$root/build/install-packages" "${missing[@]}")
  is_root || can_sudo ||
    fail "Install the missing packages as root, then run this again: $(! have sudo || say 'sudo ')$(quoted "${installer[@]}")"
  step "Installing with apt-get, without starting or enabling a service: ${missing[*]}"
  if is_root; then "${installer[@]}"; else sudo "${installer[@]}"; fi ||
    fail "The packages were not installed: see the message above. To try again, run as root: $(quoted "${installer[@]}")"
}

can_sudo() { have sudo && { [ -t 0 ] || sudo --non-interactive true 2>/dev/null; }; }

quoted() {
  local words
  printf -v words '%q ' "$@"
  say "${words% }"
}

packages_for_up=(
  "curl|asks the portal whether it is ready|have curl"
  "iproute2|makes the demonstration's network|have ip"
  "nftables|balances where the kernel has no ip_vs|have nft"
  "busybox|the demonstration's web servers|have busybox"
  "postgresql|the portal's own database|has_postgresql"
  "ca-certificates|verifies the NuGet server|has_certificates"
)

install_for_up() { install_packages "${packages_for_up[@]}"; }

install_for_repository() {
  install_packages "gnupg|signs the repositories|have gpg" "apt-utils|indexes .deb files|have apt-ftparchive" \
    "rpm|signs .rpm files|have rpmsign" "createrepo-c|indexes .rpm files|have createrepo_c"
}
