# shellcheck shell=bash
# Debian 13's BIRD 3 and FRR 10, unpacked with their libraries. The machine's own packages stay as they are.

# Sets newer_daemons to a folder of programs, for the tests' ROUTING_DAEMONS. FRR gives up root, so it is outside root's home.
prepare_newer_daemons() {
  local tree=/var/cache/clusterportal-routing program libraries
  newer_daemons=$tree/programs
  [ ! -d "$newer_daemons" ] || return 0
  is_root || fail "The tests with routing daemons need root."
  step "Unpacking Debian 13's BIRD and FRR into $tree"
  rm -rf "$tree"
  unpack_packages trixie "$tree" bird3 frr frr-pythontools
  libraries=$tree/usr/lib/$(uname -m)-linux-gnu
  mkdir "$newer_daemons.new"
  for program in "$tree"/usr/{sbin/bird,sbin/birdc,bin/vtysh,lib/frr/{zebra,mgmtd,staticd,bfdd,bgpd}}; do
    printf '#!/bin/sh\nexec "%s" --library-path "%s" "%s" "$@"\n' "$libraries"/ld-linux-* "$libraries:$libraries/frr" "$program" |
      install -m 755 /dev/stdin "$newer_daemons.new/${program##*/}"
  done
  ln -s "$tree/usr/lib/frr/frr-reload.py" "$newer_daemons.new"
  mv "$newer_daemons.new" "$newer_daemons"
}

# With their dependencies, from the machine's Debian mirror. No package script runs.
unpack_packages() { # release, folder, packages...
  local state=$2/apt mirror package apt
  # shellcheck disable=SC2016 # apt expands it
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
  [ -n "$mirror" ] || fail "apt knows no Debian mirror: run \"apt-get update\" on a Debian machine."
  mkdir -p "$state"/{lists,archives}/partial
  say "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $1 main" >"$state/sources.list"
  apt=(apt-get -qq -o Acquire::Retries=3 -o "Dir::Etc::SourceList=$state/sources.list" -o Dir::Etc::SourceParts=-
    -o "Dir::State=$state" -o Dir::State::Status=/dev/null -o "Dir::Cache=$state")
  { "${apt[@]}" update && "${apt[@]}" install --download-only --no-install-recommends "${@:3}"; } </dev/null ||
    fail "${*:3} could not be fetched from $mirror: see the messages above."
  for package in "$state"/archives/*.deb; do dpkg-deb --extract "$package" "$2"; done
  rm -rf "$state"
}
