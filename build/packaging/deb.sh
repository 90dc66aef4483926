# shellcheck shell=bash
# Makes a .deb of a staged tree. Reads the variables of package_program.

declare -A deb_arch_of=([x64]=amd64 [arm64]=arm64)

# .NET loads OpenSSL and ICU by name at run time, in whichever version is there.
deb_depends() {
  printf 'libc6 (>= %s), libssl3t64 | libssl3 | libssl1.1' "$glibc"
  [ "$program" = server ] || return 0
  printf ', libgcc-s1, libstdc++6, passwd, postgresql (>= 15), tzdata, %s' "$(seq -f 'libicu%g' -s ' | ' 80 -1 66)"
}

deb_changelog() {
  printf '%s (%s) stable; urgency=medium\n\n' "$name" "$version"
  sed -n "/^## $version\$/,/^## / { s/^- /* /p; /^  /p }" "$root/CHANGELOG.md" | fmt -t -w 76 | sed 's/^/  /'
  printf '\n -- %s  %s\n' "$maintainer" "$(date -uR -d "@$SOURCE_DATE_EPOCH")"
}

deb_script() { # tree, name, body
  printf '#!/bin/sh\nset -e\n%s\n' "$3" >"$1/DEBIAN/$2"
  chmod 0755 "$1/DEBIAN/$2"
}

# shellcheck disable=SC2016 # "$1" belongs to the maintainer scripts
deb_scripts() { # tree
  local setup=/usr/lib/clusterportal/$program-setup purge=''
  # The agent's identity goes with its settings. The portal's database and sealing key are never deleted for the operator.
  [ "$program" != agent ] || purge='[ "$1" != purge ] || rm -rf /var/lib/clusterportal-agent /etc/clusterportal/agent.conf
[ "$1" != purge ] || rmdir /etc/clusterportal 2>/dev/null || true'
  deb_script "$1" postinst '[ "$1" != configure ] || '"$setup installed"
  deb_script "$1" prerm '[ "$1" != remove ] || '"$setup removing"
  deb_script "$1" postrm "$purge"$'\n''[ "$1" != remove ] || [ ! -d /run/systemd/system ] || systemctl daemon-reload'
}

build_deb() { # staged tree, output file
  local tree=$1.deb
  cp -al "$1" "$tree"
  deb_changelog | gzip -9n >"$tree/usr/share/doc/$name/changelog.gz"
  install -D -m 0644 "$packaging/lintian-overrides" "$tree/usr/share/lintian/overrides/$name"
  mkdir "$tree/DEBIAN"
  cat >"$tree/DEBIAN/control" <<TEXT
Package: $name
Version: $version
Architecture: ${deb_arch_of[$arch]}
Maintainer: $maintainer
Installed-Size: $(du -sk "$tree" | cut -f1)
Depends: $(deb_depends)
Recommends: ca-certificates
Section: admin
Priority: optional
Description: ${summary_of[$program]}
$(fmt -w 76 <<<"$about ${description_of[$program]}" | sed 's/^/ /')
TEXT
  (cd "$tree" && find usr -type f -print0 | LC_ALL=C sort -z | xargs -0 md5sum >DEBIAN/md5sums)
  [ ! -d "$tree/etc" ] || (cd "$tree" && find etc -type f -printf '/%p\n' >DEBIAN/conffiles)
  deb_script "$tree" preinst "$(cat "$packaging/check-processor")"
  if [ "$program" = cli ]; then deb_script "$tree" postrm "[ \"\$1\" != remove ] || $relink"; else deb_scripts "$tree"; fi
  dpkg-deb --root-owner-group -Zgzip -z6 --build "$tree" "$2" >/dev/null
}
