# shellcheck shell=bash
# "soak guides": follows each page of the manual that lists its hosts. build/guide is the runner.

install_for_guides() {
  install_packages "mmdebstrap|installs the hosts' Debian|have mmdebstrap" "e2fsprogs|makes their disks|have mke2fs" \
    "user-mode-linux|the guests' kernel|have linux.uml" "openssh-client|runs commands in guests|have ssh" \
    "python3|runs the guides|test -x /usr/bin/python3" "iproute2|makes the networks|have ip" "openssl|the BMCs' keys|have openssl"
}

soak_guides() { # part of a page's path, options of "build/guide run"
  local page runnable broken=()
  is_root || fail "The guides' lab needs root."
  cd "$root" || exit
  mapfile -t runnable < <(grep -rlx --include='*.md' '<!-- lab' README.md docs | grep -F -- "${1:-}" | sort)
  [ ${#runnable[@]} -gt 0 ] || fail "No guide that runs has \"${1:-}\" in its path."
  install_for_guides
  [[ " $* " == *" --packages "* ]] || (package --arch "$host_arch")
  for page in "${runnable[@]}"; do
    step "$page"
    build/guide run "$page" "${@:2}" </dev/null || broken+=("$page")
  done
  [ ${#broken[@]} = 0 ] || fail "These guides do not work as written: ${broken[*]}"
}
