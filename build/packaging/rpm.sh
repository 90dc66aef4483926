# shellcheck shell=bash
# Makes an .rpm of a staged tree. Reads the variables of package_program.

rpm_spec() { # staged tree
  local setup=/usr/lib/clusterportal/$program-setup
  cat <<TEXT
Name: $name
Version: $version
Release: 1
Summary: ${summary_of[$program]}
License: see /usr/share/doc/$name/copyright
Packager: $maintainer
AutoReqProv: no
Requires: glibc >= $glibc
Requires: (libssl.so.3()(64bit) or libssl.so.1.1()(64bit))
Recommends: ca-certificates
TEXT
  # SUSE calls tzdata "timezone". A file of it cannot be required instead, because zypper does not load the repositories' file lists.
  [ "$program" != server ] || say "Requires: bash, libicu, libstdc++.so.6()(64bit), postgresql-server >= 15, util-linux
Requires: (tzdata or timezone)
Requires(post): /usr/sbin/useradd"
  printf '\n%%description\n%s\n\n%%files\n' "$(fmt -w 76 <<<"$about ${description_of[$program]}")"
  (cd "$1" && find . -type d -path '*clusterportal*' -printf '%%dir /%P\n' -o -type f -printf '/%P\n') | LC_ALL=C sort |
    sed 's|^/etc/|%config(noreplace) &|; s|^/usr/share/man/|%doc &|'
  printf '\n%%pre\n%s\n' "$(cat "$packaging/check-processor")"
  if [ "$program" = cli ]; then
    printf '\n%%postun\n%s\n' "$relink"
    return
  fi
  # %posttrans, because the files of the previous version are only gone by then.
  cat <<TEXT

%posttrans
$setup installed

%preun
[ "\$1" -ne 0 ] || $setup removing

%postun
[ "\$1" -ne 0 ] || [ ! -d /run/systemd/system ] || systemctl daemon-reload
TEXT
}

build_rpm() { # staged tree, output file
  rpm_spec "$1" >"$1.spec"
  cp -al "$1" "$1.rpm"
  rpmbuild -bb --quiet --target "${machine_of[$arch]}-linux" --buildroot "$1.rpm" --dbpath "$1.top/db" --define "_topdir $1.top" \
    --define "_rpmdir $(dirname "$2")" --define "_rpmfilename $(basename "$2")" --define '_binary_payload w6.gzdio' \
    --define '_build_id_links none' --define '_buildhost localhost' --define 'use_source_date_epoch_as_buildtime 1' "$1.spec" >/dev/null
}
