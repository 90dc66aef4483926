# shellcheck shell=bash
# "test guides": follows each page of the manual that lists its hosts. build/guide is the runner.

install_for_guides() {
  install_packages "mmdebstrap|installs the hosts' Debian|have mmdebstrap" "e2fsprogs|makes their disks|have mke2fs" \
    "user-mode-linux|the guests' kernel|have linux.uml" "openssh-client|runs commands in guests|have ssh" \
    "python3|runs the guides|test -x /usr/bin/python3" "iproute2|makes the networks|have ip" "openssl|the BMCs' keys|have openssl" \
    "qemu-system-x86|runs the guests that have Debian's kernel|have qemu-system-x86_64" "cpio|packs their first files|have cpio" \
    "kmod|lists their modules|have depmod" "gcc|compiles a library for user-mode Linux|have gcc" \
    "libc6-dev|the same|test -e /usr/include/stdio.h"
}

# The upgrade guide starts from the packages of the previous release, as that release builds them.
package_previous_release() {
  local commit=$previous_release folder=$root/out/previous
  [ ! -e "$folder/$commit" ] || return 0
  step "Building the packages of $commit"
  (
    source=$(mktemp -d)
    trap 'rm -rf "$source"' EXIT
    git clone --quiet --no-checkout "$root" "$source"
    git -C "$source" checkout --quiet "$commit" || fail "This needs the commit $commit: use a full clone."
    use_previous_sdk
    cd "$source" || exit # global.json counts only from the working directory
    ./portal package --arch "$host_arch"
    rm -rf "$folder"
    install -D -m 644 -t "$folder" "$source"/out/packages/*.deb
    : >"$folder/$commit"
  )
}

# A file's name must match whole, so that pair.md does not select web-pair.md.
guides_matching() { # a file's name or path, or any other part of a path
  local part=$1 page
  [[ $part != *.md ]] || part=/${part#./}
  grep -rlx --include='*.md' '<!-- lab' ./README.md ./docs ./tests/Guides | sort | while read -r page; do
    if [[ $page == *"$part"* ]] || grep -qF -- "$part: " <(grep '^<!-- follow ' "$page"); then echo "${page#./}"; fi
  done
}

test_guides() { # part of a page's path, options of "build/guide run"
  local page runnable broken=()
  is_root || fail "The guides' lab needs root."
  enter_peer_layer
  cd "$root" || exit
  mapfile -t runnable < <(guides_matching "${1:-}")
  [ ${#runnable[@]} -gt 0 ] || fail "No guide that runs has \"${1:-}\" in its path."
  install_for_guides
  [[ " $* " == *" --packages "* ]] || (package --arch "$host_arch")
  if grep -q /opt/lab/previous "${runnable[@]}"; then package_previous_release; fi
  for page in "${runnable[@]}"; do
    step "$page"
    build/guide run "$page" "${@:2}" </dev/null || broken+=("$page")
  done
  [ ${#broken[@]} = 0 ] || say "These guides do not work as written: ${broken[*]}"
  say "$((${#runnable[@]} - ${#broken[@]})) passed, ${#broken[@]} failed"
  [ ${#broken[@]} = 0 ]
}
