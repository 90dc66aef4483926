# shellcheck shell=bash
# Compiles the released programs into out/release/PROGRAM-ARCH: NativeAOT for the agent and the CLI, self-contained for the portal.

release=$programs/release
oldest_glibc=2.27
sysroot_glibc=2.28 # the oldest of conda-forge that has getrandom, which the runtime calls
declare -A machine_of=([x64]=x86_64 [arm64]=aarch64)
if [ "$(uname -m)" = aarch64 ]; then host_arch=arm64; else host_arch=x64; fi

# "portable" is the agent as ReadyToRun, which needs no linker and so does not depend on this machine's glibc.
declare -A project_of=([agent]=Agent/Host [portable]=Agent/Host [cli]=Client/Cli [server]=Server)
declare -A sources_of=([agent]='Agent Client/Shell Client/Text' [portable]='Agent Client/Shell Client/Text'
  [cli]='Client/Cli Client/Shell Client/Text' [server]='Server Client Agent/Core Agent/Operations docs examples CHANGELOG.md')

# Changes with the names and contents of the files below these paths.
content_hash() (
  cd "$root"
  find "$@" \( -name bin -o -name obj \) -prune -o -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum
)

# The newest glibc that any of these ELF files asks for.
needed_glibc() { readelf --version-info --wide "$@" | grep -o 'GLIBC_[0-9.]*[0-9]' | cut -d_ -f2 | sort -V | tail -n 1; }

runs_on_oldest_glibc() { printf '%s\n' "$(needed_glibc "$1")" "$oldest_glibc" | sort -VC; }

# Prints the folder of an old C library to link against, or nothing where micromamba cannot provide one.
old_sysroot() { # arch
  local machine=${machine_of[$1]} prefix=${XDG_CACHE_HOME:-$HOME/.cache}/clusterportal/sysroot-$sysroot_glibc-$1 name
  name=sysroot_linux-${machine/x86_64/64}
  if [ ! -e "$prefix/complete" ]; then
    have micromamba || return 0
    rm -rf "$prefix"
    timeout 300 micromamba create -y -q -p "$prefix" -c conda-forge --no-deps "$name=$sysroot_glibc" >&2 </dev/null || return 0
    touch "$prefix/complete"
  fi
  say "$prefix/$machine-conda-linux-gnu/sysroot"
}

install_linker() { # arch
  local triple=${machine_of[$1]}-linux-gnu
  if [ "$1" = "$host_arch" ]; then
    install_packages "gcc|links the released programs|have $triple-gcc" "libc6-dev|the same|test -e /usr/include/stdio.h"
  else
    install_packages "gcc-${triple/_/-}|links the programs for $1|have $triple-gcc" \
      "libc6-dev-${1/x64/amd64}-cross|the same|test -e /usr/$triple/include/stdio.h"
  fi
}

package_hashes() { grep -o '"contentHash": "[^"]*"' "$1" | sort -u; } # lock file

# A release may add the compiler's packages to those that were tested, but not change or drop one.
check_locked_packages() { # project
  [ -z "$(comm -23 <(package_hashes "$root/$1/packages.lock.json") <(package_hashes "$root/$1/obj/release.lock.json"))" ] ||
    fail "The release build of $1 lacks a locked package: compare $1/packages.lock.json with $1/obj/release.lock.json."
}

# The programs share one build folder, so a second caller waits. The compiler server outlives the build, and must not inherit the lock.
release_program() ( # program, arch
  mkdir -p "$release"
  exec 8<"$release"
  flock 8
  compile_release "$@" 8<&-
)

compile_release() { # program, arch
  local folder=$release/$1-$2 triple=${machine_of[$2]}-linux-gnu sysroot='' options sources fingerprint
  case $1 in
    agent | cli)
      install_linker "$2"
      sysroot=$(old_sysroot "$2")
      # No package has debug symbols, and they are most of what the compiler would write. A profile needs NativeDebugSymbols=true.
      options=(-p:Native=true "-p:NativeDebugSymbols=${NativeDebugSymbols:-false}"
        "-p:CppCompilerAndLinker=$root/build/packaging/link" "-p:ObjCopyName=$triple-objcopy") ;;
    *) options=(--self-contained) ;;
  esac
  read -ra sources <<<"${sources_of[$1]}"
  fingerprint=$(dotnet --list-sdks; say "$sysroot ${options[*]}"
    content_hash "${sources[@]}" Shared "$root"/Directory.* global.json build/release.{sh,targets} \
      build/packaging/{link,yield.c,tool-call.c,open-files.c,packed-tables.c})
  [ "$(cat "$folder.stamp" 2>/dev/null)" != "$fingerprint" ] || return 0
  step "Compiling the released $1 for $2 (a few minutes)"
  rm -rf "$folder" "$folder.stamp"
  compile "${project_of[$1]}"
  # The compiler and runtime packs are not in the lock files, so this restore keeps its files apart.
  LINK_TRIPLE=$triple LINK_SYSROOT=$sysroot publish "${project_of[$1]}" "release/$1-$2" -r "linux-$2" "${options[@]}" \
    --artifacts-path "$release/build" -p:RuntimeIdentifiers= -p:RestoreLockedMode=false -p:NuGetLockFilePath=obj/release.lock.json \
    -p:ProduceReferenceAssembly=false "-p:CustomAfterDirectoryBuildTargets=$root/build/release.targets"
  check_locked_packages "${project_of[$1]}"
  find "$folder" \( -name '*.pdb' -o -name '*.dbg' -o -name '*.xml' ! -name 'ClusterPortal.*' \) -delete
  [ "$1" = server ] || rm -f "$folder"/*.xml # only the OpenAPI document needs the comments
  cp "$release/build/bin/$(basename "$root/${project_of[$1]}"/*.csproj .csproj)/release_linux-$2"/*.deps.json "$folder.deps.json"
  say "$fingerprint" >"$folder.stamp"
}
