#!/bin/sh
# Installs or upgrades this archive's program on a system without dpkg or rpm. "install.sh remove" removes it.
set -eu
name=@NAME@
setup=/usr/lib/clusterportal/@PROGRAM@-setup
record=/usr/lib/clusterportal/$name.files

fail() { echo "install.sh: $*" >&2; exit 1; }

remove() {
  [ -e "$record" ] || fail "$name was not installed from an archive."
  [ ! -x "$setup" ] || "$setup" removing
  xargs rm -f <"$record"
  rm -f "$record"
  for link in /usr/lib/clusterportal/*-link; do [ ! -x "$link" ] || "$link"; done # another package may provide "clusterportal"
  find /usr/lib/clusterportal /usr/share/clusterportal "/usr/share/doc/$name" -depth -type d -empty -delete 2>/dev/null || true
  [ ! -d /run/systemd/system ] || systemctl daemon-reload
}

# Every file is copied before any is replaced, so a full disk leaves the installed version whole.
copy_files() {
  files=$(find usr -type f; find etc -type f 2>/dev/null | while read -r conf; do [ -e "/$conf" ] || echo "$conf"; done)
  trap 'for file in $files; do rm -f "/$file.new"; done' EXIT
  for file in $files; do install -D -m "$(stat -c %a "$file")" "$file" "/$file.new"; done
  for file in $files; do mv -f "/$file.new" "/$file"; done
  trap - EXIT
  install -D -m 0755 install.sh "/usr/lib/clusterportal/$name-install.sh"
  { find usr -type f | sed 's|^|/|'; echo "/usr/lib/clusterportal/$name-install.sh"; } >"$record"
}

[ "$(id -u)" -eq 0 ] || fail "Run this as root."
case ${1:-} in
  remove) remove; exit ;;
  '') ;;
  *) fail "usage: install.sh [remove]" ;;
esac
cd "$(dirname "$0")"
[ -d usr ] || fail "Run the install.sh of an unpacked archive."
[ "$(uname -m)" = '@MACHINE@' ] || fail "This archive is for @MACHINE@ and this machine is $(uname -m). Use the archive for this machine."
# @CHECK_PROCESSOR@
glibc=$(getconf GNU_LIBC_VERSION 2>/dev/null | cut -d' ' -f2)
printf '%s\n' '@GLIBC@' "${glibc:-0}" | sort -VC || fail "This build needs glibc @GLIBC@ or newer and this machine has ${glibc:-none}."
if dpkg-query -W -f '${Status}' "$name" 2>/dev/null | grep -q ' installed' || rpm -q "$name" >/dev/null 2>&1; then
  fail "$name is installed as a package. Upgrade it with the package manager."
fi
umask 022
copy_files
[ ! -x "$setup" ] || "$setup" installed
