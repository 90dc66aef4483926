# shellcheck shell=bash
# "soak faults": build/faults plays the cells of the fault table.

soak_faults() { # pattern and options of build/faults/run
  is_root || fail "The guides' lab needs root."
  install_for_guides
  install_packages "nftables|drops frames in the lab's switches|have nft"
  [[ " $* " =~ \ (--packages|--help|-h)\  ]] || (package --arch "$host_arch" agent server)
  "$root/build/faults/run" "$@" </dev/null
}
