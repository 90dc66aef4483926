#!/bin/sh
# Installs the ClusterPortal agent from a portal, or upgrades it, enrols or adopts this machine and starts the agent.
# It is safe to run again.
set -eu
PATH=$PATH:/usr/sbin:/sbin
name=clusterportal-agent
agent=/usr/sbin/$name
state=/var/lib/$name
settings=/etc/clusterportal/agent.conf
usage='usage: node.sh --portal URL --token-file FILE|- [--fingerprint sha256//...] [--node NAME] [--ca-file FILE] [--replace]'

fail() { printf 'node.sh: %s\n' "$*" >&2; exit 1; }
refuse() { fail "$* Nothing was changed."; }
have() { command -v "$1" >/dev/null; }
is_older() { [ "$1" != "$2" ] && printf '%s\n' "$1" "$2" | sort -VC; }
identity() { sed -n "s/.*\"$1\": *\"\\([^\"]*\\)\".*/\\1/p" "$state/identity.json" 2>/dev/null || true; }

read_options() {
  portal='' fingerprint='' token_file='' ca_file='' replace=no full_name=$(uname -n)
  host=${full_name%%.*}
  node=$host
  while [ $# -gt 0 ]; do
    if [ "$1" = --replace ]; then replace=yes; shift; continue; fi
    [ $# -ge 2 ] || fail "$usage"
    case $1 in
      --portal) portal=${2%/} ;;
      --fingerprint) fingerprint=$2 ;;
      --node) node=$2 full_name=$2 ;;
      --token-file) token_file=$2 ;;
      --ca-file) ca_file=$2 ;;
      *) fail "$usage" ;;
    esac
    shift 2
  done
  [ -n "$portal" ] || fail "$usage"
  [ -n "$token_file" ] || fail "$usage"
  case $portal,$fingerprint in
    http://*, | https://*, | https://*,sha256//*) ;;
    *) refuse "The portal must be an http or https URL, and a fingerprint needs https and begins with sha256//." ;;
  esac
  [ -n "$ca_file$fingerprint" ] || ca_file=${CURL_CA_BUNDLE:-}
  case $ca_file in '' | /*) ;; *) ca_file=$PWD/$ca_file ;; esac
  token=$(cat -- "$token_file") || refuse "The token file cannot be read."
  token=$(printf %s "$token" | tr -cd '[:graph:]')
  [ -n "$token" ] || refuse "The token is empty. Copy the whole command from the dashboard."
}

check_host() {
  [ -d /run/systemd/system ] || refuse "This machine does not run systemd. Install the agent's archive and start it yourself."
  machine=$(uname -m)
  case $machine in
    x86_64) deb_arch=amd64 arch=x64 ;;
    aarch64) deb_arch=arm64 arch=arm64 ;;
    *) refuse "The agent runs on x86_64 and aarch64, and this machine is $machine." ;;
  esac
  glibc=$(getconf GNU_LIBC_VERSION 2>/dev/null) || refuse "The agent needs glibc, and this machine has another C library."
}

request() { # path below /install, output file, more options of curl
  path=$1 output=$2
  shift 2
  [ -z "$fingerprint" ] || set -- "$@" --pinnedpubkey "$fingerprint"
  if [ -n "$ca_file" ]; then set -- "$@" --cacert "$ca_file"; elif [ -n "$fingerprint" ]; then set -- "$@" --insecure; fi
  # A portal that is restarting or waiting for its database answers 503.
  set -- --retry 4 --retry-max-time 60 "$@"
  curl -fsSg --connect-timeout 20 --speed-limit 1 --speed-time 60 --max-time 1800 -o "$output" "$@" "$portal/install/$path" && return
  case $? in
    90) refuse "The key of $portal does not match the fingerprint. Copy a new command; if that fails too, another server is answering." ;;
    60 | 77) refuse "The certificate of $portal is not trusted. Name its certificate authority with --ca-file." ;;
    18 | 56 | 92) refuse "The download of $path was cut short. Check the network and any proxy, then run the command again." ;;
    22) refuse "The portal did not serve $path. Check its log, its database and its setting Downloads:Directory." ;;
    23) refuse "$output cannot be written. Free some space, or set TMPDIR." ;;
    *) refuse "$portal cannot be reached. Check the URL, the firewall and https_proxy." ;;
  esac
}

# The token goes through a pipe, because sudo logs its arguments.
run_as_root() {
  have sudo || refuse "Run the command as root. This machine has no sudo."
  request node.sh "$work/node.sh"
  printf %s "$token" | sudo --preserve-env=https_proxy,HTTPS_PROXY,all_proxy,ALL_PROXY,no_proxy,NO_PROXY,CURL_CA_BUNDLE \
    sh "$work/node.sh" "$@" --token-file -
}

# Without those of the loopback interface, where a real server has the VIPs.
own_addresses() {
  if have ip; then
    ip -o address show scope global | sed -n '/^[0-9]*: lo /d; s/.* inet6\{0,1\} \([^ /]*\).*/\1/p'
  else
    hostname -I 2>/dev/null || true
  fi | head -n 1000 | tr '\n' ' '
}

# Sets step to enrol, adopt or none, node to this machine's name in the cluster, and proxy if curl used one. The token is not used yet.
check_token() {
  tunnel=$(printf %s "$token" | request check "$work/answer" -w '%{http_connect}' --data-urlencode token@- \
    --data-urlencode "node=$node" --data-urlencode "host=$full_name" --data-urlencode "addresses=$(own_addresses)" \
    --data-urlencode "agent=$(identity agentId)" --data-urlencode "cluster=$(identity cluster)" \
    --data-urlencode "member=$(identity node)" --data "replace=$replace")
  proxy=''
  [ "$tunnel" != 200 ] || proxy=${https_proxy:-${HTTPS_PROXY:-${all_proxy:-${ALL_PROXY:-}}}}
  case $proxy in '' | *://*) ;; *) proxy=http://$proxy ;; esac
  answer=$(cat "$work/answer")
  case $answer in
    enrolled) step=none node=$(identity node) ;;
    adopt) step=adopt node=$(identity node) ;;
    'ready '*' '*) step=enrol node=${answer#ready * }; check_identity "$answer" ;;
    'ready '*) step=enrol; check_identity "$answer $node" ;;
    'refused '*) refuse "${answer#refused }" ;;
    *) refuse "$portal does not answer like a ClusterPortal. Check the URL." ;;
  esac
}

check_identity() { # ready CLUSTER-ID NODE
  [ -n "$(identity clusterId)" ] && [ "$1" != "ready $(identity clusterId) $(identity node)" ] || return 0
  [ -n "$(identity portal)" ] || refuse "This machine runs the cluster \"$(identity cluster)\" without a portal." \
    "To keep that cluster, choose \"Adopt a cluster\" in the dashboard. Otherwise remove the agent's package and delete $state."
  refuse "This machine is already enrolled as \"$(identity node)\" of cluster \"$(identity cluster)\" at $(identity portal)." \
    "To move it, remove the agent's package, delete $state and run the command again."
}

offered() { sed 's/^[0-9a-f]* [ *]//' "$work/SHA256SUMS" | grep -x "$1" | sort -V | tail -n 1; }

download() { # file
  request "downloads/$1" "$work/$1"
  (cd "$work" && grep -F "$1" SHA256SUMS | sha256sum -c --status) ||
    refuse "$1 is truncated or damaged: its checksum is wrong. Run the command again; if it persists, reinstall the portal's package."
}

# Sets format and file.
choose_package() {
  request downloads/SHA256SUMS "$work/SHA256SUMS"
  format=tar file=$(offered "$name-[0-9.]*-linux-$arch\\.tar\\.gz")
  # A portal has this archive only if its usual build needs a newer glibc than the oldest supported one.
  portable=$(offered "$name-[0-9.]*-glibc[0-9.]*-linux-$arch\\.tar\\.gz")
  if [ -n "$portable" ] && [ -n "$file" ]; then
    download "$file"
    needed=$(tar -xzOf "$work/$file" | grep -aoE 'GLIBC_2\.[0-9]+' | sort -V | tail -n 1)
    if is_older "${glibc#* }" "${needed#*_}"; then file=$portable; return; fi
  fi
  if [ -e "/usr/lib/clusterportal/$name.files" ]; then
    : # installed from an archive before
  elif have apt-get && dpkg-query -W libc6 >/dev/null 2>&1; then
    format=deb file=$(offered "${name}_[0-9.]*_$deb_arch\\.deb")
  elif have rpm && rpm -q glibc >/dev/null 2>&1; then
    format=rpm file=$(offered "$name-[0-9.]*-[0-9]*\\.$machine\\.rpm")
  fi
  [ -n "$file" ] || refuse "The portal has no $format package for $machine. Build the portal's package with the agent for $arch."
}

install_package() {
  version=$(printf %s "$file" | sed "s/^${name}[-_]\\([0-9.]*\\).*/\\1/")
  if installed=$("$agent" --version 2>/dev/null) && ! is_older "$installed" "$version"; then
    echo "The agent $installed is already installed."
    return
  fi
  download "$file"
  echo "Installing $file"
  [ -e "$agent" ] || [ -e "/usr/local/sbin/$name" ] || [ -e "$state/identity.json" ] || undo=yes
  case $format in
    deb) DEBIAN_FRONTEND=noninteractive apt-get install -qq --reinstall --no-remove --no-install-recommends \
      -o Dpkg::Use-Pty=0 -o DPkg::Lock::Timeout=300 -o APT::Sandbox::User=root "$work/$file" ;;
    rpm) rpm -U --replacepkgs "$work/$file" ;;
    tar) mkdir "$work/tree" && tar -xzf "$work/$file" -C "$work/tree" && sh "$work/tree/install.sh" ;;
  esac </dev/null || fail "$file could not be installed. Correct the cause above and run the command again; the token is still unused."
}

remove_package() {
  case $format in
    deb) if [ -e "$settings" ]; then dpkg --remove "$name"; else dpkg --purge "$name"; fi ;;
    rpm) rpm -e "$name" ;;
    tar) sh "/usr/lib/clusterportal/$name-install.sh" remove ;;
  esac >/dev/null 2>&1 || true
  rmdir "$state" 2>/dev/null || true
  [ -e "$agent" ] || echo "node.sh: The agent is not left installed." >&2
}

set_value() { # key, value
  [ -n "$2" ] || return 0
  ! grep -qxF "$1 = $2" "$work/agent.conf" || return 0
  sed -i "/^[[:space:]]*$1[[:space:]]*=/d" "$work/agent.conf"
  [ -z "$(tail -c 1 "$work/agent.conf")" ] || echo >>"$work/agent.conf"
  printf '%s = %s\n' "$1" "$2" >>"$work/agent.conf"
}

draft_settings() {
  if [ -e "$settings" ]; then cat "$settings"; else cat <<'TEXT'; fi >"$work/agent.conf"
# Settings of the ClusterPortal agent. After a change: clusterportal-agent restart
#ca-file = /etc/clusterportal/ca.pem
#proxy = http://proxy.example:3128
#metrics = 192.0.2.11:9469
#watchdog = /dev/watchdog
#watchdog-seconds = 10
TEXT
  set_value portal "$portal"
  set_value ca-file "$ca_file"
  set_value proxy "$proxy"
}

use_token() { # the agent's command and its options
  set -- "$@" --portal "$portal" --config "$work/agent.conf" --token-file -
  [ -z "$fingerprint" ] || set -- "$@" --fingerprint "$fingerprint"
  printf %s "$token" | "$agent" "$@" || fail "Enrolment failed. Correct the cause above and run the command again."
}

enrol() {
  use_token enroll --node "$node"
  [ "${node%%.*}" = "$host" ] || printf 'Note: the host name of this machine is "%s", and it is now node "%s".\n' "$host" "$node"
}

# That happens when the package's own restart has failed, which rpm does not report.
runs_replaced_program() {
  readlink "/proc/$(systemctl show --property MainPID --value "$name")/exe" | grep -q ' (deleted)$'
}

start() {
  changed=no
  [ "$step" != enrol ] || changed=yes
  if [ ! -e "$settings" ] || [ "$(cat "$settings")" != "$(cat "$work/agent.conf")" ]; then
    mkdir -p "${settings%/*}"
    install -m 0600 "$work/agent.conf" "$settings.new" # a proxy's URL may hold a password
    mv -f "$settings.new" "$settings"
    changed=yes
  fi
  ! runs_replaced_program || changed=yes
  # Unlike "systemctl restart", this keeps VIPs and services.
  if [ "$changed" = yes ] && systemctl is-active --quiet "$name"; then
    "$agent" restart || fail "The running agent still has its previous program or settings. Run: systemctl restart $name"
  fi
  systemctl enable --quiet --now "$name" ||
    fail "The agent is enrolled but did not start. See \"journalctl -u $name\", then run this again."
  printf 'The agent of node "%s" is running. "%s status" shows its state.\n' "$node" "$name"
}

main() {
  read_options "$@"
  check_host
  umask 022
  work=$(mktemp -d) undo=no
  trap '[ "$undo" = no ] || remove_package; rm -rf "$work"' EXIT
  trap 'exit 1' HUP INT TERM
  if [ "$(id -u)" -ne 0 ]; then run_as_root "$@"; return; fi
  check_token
  choose_package
  draft_settings
  install_package
  case $step in
    none) echo "This machine is already enrolled." ;;
    enrol) enrol ;;
    adopt) use_token adopt ;;
  esac
  undo=no
  start
}

# Nothing runs unless the whole script has arrived.
{ main "$@"; }
