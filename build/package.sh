# shellcheck shell=bash
# "package": stages each program as it lies on a host, and makes a .deb, an .rpm and a tar archive of that tree.

packaging=$root/build/packaging
packages=$programs/packages
# shellcheck source=build/packaging/manual.sh
source "$packaging/manual.sh"
# shellcheck source=build/packaging/notices.sh
source "$packaging/notices.sh"
# shellcheck source=build/packaging/deb.sh
source "$packaging/deb.sh"
# shellcheck source=build/packaging/rpm.sh
source "$packaging/rpm.sh"
# shellcheck source=build/packaging/collection.sh
source "$packaging/collection.sh"
# shellcheck source=build/packaging/image.sh
source "$packaging/image.sh"

# Once the CLI's package is removed, that of the agent or the portal provides the command again.
# shellcheck disable=SC2016 # for the package's scripts
relink='for link in /usr/lib/clusterportal/*-link; do [ ! -x "$link" ] || "$link"; done'
about='ClusterPortal provides high availability and layer 4 load balancing for Linux.'
declare -A package_of=([agent]=clusterportal-agent [cli]=clusterportal [server]=clusterportal-server)
declare -A summary_of=([agent]='failover and load balancing agent of ClusterPortal' [cli]='command line client of ClusterPortal'
  [server]='dashboard and REST API of ClusterPortal')
declare -A description_of=(
  [agent]='The agent runs on each node. It exchanges heartbeats, moves VIPs and services, and maintains the IPVS table.'
  [cli]='This client shows and changes clusters through the REST API of a portal.'
  [server]='The portal stores cluster definitions, shows their status and serves the agent to new nodes. Failover does not depend on it.')

package_usage() {
  cat <<'TEXT'
usage: ./portal package [--arch x64|arm64] [--sign KEY] [agent|image|cli|server|ansible...]
       ./portal sign KEY [PACKAGES [REPOSITORY]]

"package" writes .deb, .rpm, tar archives, the agent's container image and the Ansible collection to out/packages (default: everything).
With a GnuPG key, it also writes signed apt and dnf repositories to out/repository.
"sign" makes those repositories of existing packages, without the .NET SDK.
TEXT
}

package() {
  local archs=() wanted=() arch program version maintainer key=''
  while [ $# -gt 0 ]; do
    case $1 in
      --arch) [[ ${2:-} =~ ^(x64|arm64)$ ]] || fail "--arch takes x64 or arm64."; archs+=("$2"); shift ;;
      --sign) [ -n "${2:-}" ] || fail "--sign takes the fingerprint or the mail address of a GnuPG key."; key=$2; shift ;;
      agent | image | cli | server | ansible) wanted+=("$1") ;;
      help | -h | --help) package_usage; return ;;
      *) package_usage >&2; fail "\"package\" has no argument \"$1\"." ;;
    esac
    shift
  done
  [ ${#archs[@]} -gt 0 ] || archs=(x64 arm64)
  [ ${#wanted[@]} -gt 0 ] || wanted=(agent image cli server ansible)
  [[ " ${wanted[*]} " != *" server "* ]] || wanted+=(agent) # the portal serves it to new nodes
  [[ " ${wanted[*]} " != *" image "* ]] || wanted+=(agent)
  check_sdk
  check_space "$root" 3000
  install_packages "dpkg|makes .deb files|have dpkg-deb" "rpm|makes .rpm files|have rpmbuild" "binutils|reads programs|have readelf"
  if [ -n "$key" ]; then
    install_for_repository
    "$packaging/repository" "$key" # before the long compilation
  fi
  version=$(product_version)
  grep -qxF "## $version" "$root/CHANGELOG.md" || fail "CHANGELOG.md has no section \"## $version\". Add one."
  maintainer=${PACKAGE_MAINTAINER:-ClusterPortal maintainers <maintainers@clusterportal.example>}
  export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git -C "$root" log -1 --format=%ct 2>/dev/null || now)}
  umask 022
  mkdir -p "$packages"
  find "$packages" -type f ! -name "*[-_]${version}[-_.]*" -delete
  for program in agent cli server; do
    [[ " ${wanted[*]} " == *" $program "* ]] || continue
    for arch in "${archs[@]}"; do package_program; done
  done
  [[ " ${wanted[*]} " != *" image "* ]] || for arch in "${archs[@]}"; do package_image; done
  [[ " ${wanted[*]} " != *" ansible "* ]] || package_collection
  write_checksums "$packages"
  step "Packages in $packages"
  ls "$packages"
  [ -z "$key" ] || sign_packages "$key"
}

sign_packages() { # key, folder of the packages, repository
  [[ $# == [123] && $1 == [!-]* ]] || fail "usage: ./portal sign KEY [PACKAGES [REPOSITORY]]"
  local target=${3:-$programs/repository}
  install_for_repository
  step "Writing the signed repository to $target"
  "$packaging/repository" "$1" "${2:-$packages}" "$target"
}

product_version() { sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' "$root/Directory.Build.props"; }

write_checksums() (cd "$1" && sha256sum clusterportal* >SHA256SUMS)

# Packages the caller's program for its arch, unless nothing in it has changed.
package_program() {
  local name=${package_of[$program]} built=$release/$program-$arch work=$release/work files fingerprint glibc
  files=("$packages/${name}_${version}_${deb_arch_of[$arch]}.deb" "$packages/$name-$version-1.${machine_of[$arch]}.rpm"
    "$packages/$name-$version-linux-$arch.tar.gz")
  release_program "$program" "$arch"
  [ "$program" != server ] || release_program cli "$arch"
  fingerprint=$(say "$maintainer"; content_hash "$built.stamp" build/package.sh build/packaging CHANGELOG.md docs examples
    [ "$program" != server ] || sha256sum "$packages"/clusterportal-agent* "$release/cli-$arch.stamp")
  if [ "$(cat "$built.packaged" 2>/dev/null)" = "$fingerprint" ] && ls "${files[@]}" >/dev/null 2>&1; then
    say "$name for $arch is up to date."
    return
  fi
  step "Packaging $name for $arch"
  rm -rf "$work" "$built.packaged"
  stage "$work/tree"
  build_deb "$work/tree" "${files[0]}"
  build_rpm "$work/tree" "${files[1]}"
  build_archive "$work/tree" "${files[2]}"
  [ "$program" != agent ] || package_for_oldest_glibc
  rm -rf "$work"
  say "$fingerprint" >"$built.packaged"
}

package_for_oldest_glibc() {
  local archive=$packages/$name-$version-glibc$oldest_glibc-linux-$arch.tar.gz
  rm -f "$archive"
  ! runs_on_oldest_glibc "$built/$name" || return 0
  say "Without micromamba the agent is linked against this machine's glibc and needs $glibc. Older hosts get $(basename "$archive")."
  release_program portable "$arch"
  built=$release/portable-$arch stage "$work/portable"
  build_archive "$work/portable" "$archive"
}

stage() { # tree
  local doc=$1/usr/share/doc/$name command=$1/usr/sbin/$name section=8 run elf library
  [ "$program" != cli ] || command=$1/usr/bin/$name section=1
  mkdir -p "$doc" "$(dirname "$command")" "$1/usr/share/man/man$section" "$1/usr/share/bash-completion/completions"
  "stage_$program" "$1"
  [ "$program" = cli ] || install -D "$packaging/$program/setup" "$1/usr/lib/clusterportal/$program-setup"
  [ "$program" = cli ] || install -D "$packaging/link-command" "$1/usr/lib/clusterportal/$program-link"
  mapfile -t elf < <(find "$built" -type f \( -name '*.so' -o -name "$name" -o -name ClusterPortal.Server \))
  [ "$program" != server ] || elf+=("$release/cli-$arch/clusterportal")
  glibc=$({ needed_glibc "${elf[@]}"; say "$oldest_glibc"; } | sort -V | tail -n 1)

  run=("$command")
  if [ "$program" != server ] && [ "$arch" != "$host_arch" ]; then
    install_packages "qemu-user|runs --help of the programs for $arch|have qemu-${machine_of[$arch]}"
    run=("qemu-${machine_of[$arch]}" -L "/usr/${machine_of[$arch]}-linux-gnu" "$command")
  fi
  # The fallback agent has the same commands, and may lack the libraries to run here.
  [ -e "$work/help" ] ||
    collect_help "${run[@]}" -- | sed "s/\[default: $(uname -n | cut -d. -f1)\]/[default: host name]/" >"$work/help"
  man_page "$name" "$section" "${summary_of[$program]}" <"$work/help" | gzip -9n >"$1/usr/share/man/man$section/$name.$section.gz"
  completion "$name" <"$work/help" >"$1/usr/share/bash-completion/completions/$name"
  stage_manual "$doc"
  # The portal's published list leaves out design-time packages. A native program has only the list that it was compiled from.
  notices "$(compgen -G "$built/*.deps.json" || say "$built.deps.json")" >"$doc/THIRD-PARTY-NOTICES"
  [ "$program" != server ] || notices "$release/cli-$arch.deps.json" >"$doc/THIRD-PARTY-NOTICES.cli"
  [ "$program" != server ] || for library in "$root"/Client/wwwroot/lib/*; do
    printf '\n\n======== %s, in the dashboard ========\n\n' "${library##*/}"
    cat "$library/LICENSE.txt"
  done >>"$doc/THIRD-PARTY-NOTICES"
  say "Copyright $(date -u -d "@$SOURCE_DATE_EPOCH" +%Y) the ClusterPortal authors. The project has not published a licence.
THIRD-PARTY-NOTICES in this folder covers the software of others that this package contains." >"$doc/copyright"
}

# Messages name these pages. The screenshots are left out for their size; the portal serves them.
stage_manual() { # folder
  local file
  while read -r file; do
    install -D -m 0644 "$root/$file" "$1/$file"
  done < <(cd "$root" && find docs examples -name '*.md' -o -name '*.yaml' -o -name '*.schema.json')
  gzip -9n <"$root/CHANGELOG.md" >"$1/CHANGELOG.md.gz"
  while read -r file; do mend_links "$file"; done < <(find "$1" -name '*.md')
}

# Of what the package lacks, a picture is dropped, and a link to a file of the source tree becomes plain text.
mend_links() { # page
  local target
  sed -i 's|/CHANGELOG\.md)|/CHANGELOG.md.gz)|g' "$1"
  while read -r target; do
    [ ! -e "${1%/*}/$target" ] || continue
    sed -i -E "s|!\[[^]]*\]\($target\)||g; s|\[([^]]*)\]\($target(#[^)]*)?\)|\1|g" "$1"
  done < <(grep -oP '\]\(\K[\w./-]+(?=[#)])' "$1" | sort -u)
}

stage_cli() { install "$built/$name" "$1/usr/bin/"; }

stage_agent() {
  install "$built/$name" "$1/usr/sbin/"
  install -D -m 0644 -t "$1/usr/lib/systemd/system" "$built"/*.service
  install -D -m 0644 "$packaging/agent/needrestart.conf" "$1/etc/needrestart/conf.d/$name.conf"
  install -d "$1/etc/clusterportal" # for agent.conf, and a topology file with its secret
  install -D -t "$1/usr/lib/clusterportal" "$packaging"/agent/cloud/*
  install -m 0644 -t "$1/usr/lib/clusterportal" "$packaging"/agent/*.cil
  install -D -m 0644 -t "$1/usr/share/$name" "$packaging/server/monitoring/alerts.yml"
}

stage_server() {
  local lib=$1/usr/lib/clusterportal/server downloads=$1/usr/share/clusterportal/downloads
  mkdir -p "$(dirname "$lib")"
  cp -r "$built" "$lib"
  rm -f "$lib"/{createdump,libcoreclrtraceptprovider.so,libmscordaccore.so,libmscordbi.so} # for debuggers and LTTng
  find "$lib" -type f -exec chmod 0644 {} +
  chmod 0755 "$lib/ClusterPortal.Server"
  install "$release/cli-$arch/clusterportal" "$1/usr/lib/clusterportal/"
  sed "s/@VERSION@/$version/" "$packaging/server/$name" >"$1/usr/sbin/$name"
  chmod 0755 "$1/usr/sbin/$name"
  install -D -m 0644 -t "$1/usr/lib/systemd/system" "$packaging/server/$name.service"
  install -D -m 0644 -t "$1/etc/clusterportal" "$packaging/server/server.conf"
  install -D -m 0644 -t "$1/usr/share/clusterportal/monitoring" "$packaging"/server/monitoring/*
  install -D -m 0644 -t "$downloads" "$packages"/clusterportal-agent*
  write_checksums "$downloads"
}

# The tree with install.sh. The agent and the CLI are also at the top, as hard links, for use without installing.
build_archive() { # staged tree, output file
  sed "s/@NAME@/$name/; s/@PROGRAM@/$program/; s/@MACHINE@/${machine_of[$arch]}/g; s/@GLIBC@/$glibc/g" \
    "$packaging/install.sh" | sed -e "/@CHECK_PROCESSOR@/{r $packaging/check-processor" -e 'd}' >"$1/install.sh"
  chmod 0755 "$1/install.sh"
  case $program in
    agent) ln "$1/usr/sbin/$name" "$1/usr/lib/systemd/system/$name.service" "$1" ;;
    cli) ln "$1/usr/bin/$name" "$1" ;;
  esac
  (cd "$1" && tar --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" -c -- *) | gzip -6n >"$2"
}
