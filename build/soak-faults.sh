# shellcheck shell=bash
# "soak faults": build/faults plays the cells of the fault table.

run_in_fault_lab() { # program of build/faults, its arguments
  is_root || fail "The guides' lab needs root."
  install_for_guides
  install_packages "nftables|drops frames in the lab's switches|have nft"
  [[ " $* " =~ \ (--packages|--help|-h)\  ]] || (package --arch "$host_arch" agent server)
  "$root/build/faults/$1" "${@:2}" </dev/null
}

soak_faults() { run_in_fault_lab run "$@"; }

bench_postgresql() { run_in_fault_lab beside-patroni "$@"; }
