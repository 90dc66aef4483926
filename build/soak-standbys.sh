# shellcheck shell=bash
# "soak standbys": three guides set up their clusters, and build/neglect breaks their standbys. They mostly wait, so all run at once.

soak_standbys() { # site or "all", pattern of the faults' names
  local sites=${1:-all} site job jobs=() failed=0
  [[ $sites =~ ^(all|pair|lvs|postgresql)$ ]] || fail "usage: ./portal soak standbys [all|pair|lvs|postgresql [FAULTS]]"
  [ "$sites" != all ] || sites='pair lvs postgresql'
  is_root || fail "The guides' lab needs root."
  install_for_guides
  (package --arch "$host_arch" agent)
  for site in $sites; do
    neglect_site "$site" "${2:-}" </dev/null &
    jobs+=($!)
  done
  for job in "${jobs[@]}"; do wait "$job" || failed=1; done
  [ $failed = 0 ] || fail "The soak has failed."
}

neglect_site() { # site, pattern
  local lab=neglect-$1 guide
  case $1 in
    pair) guide=("$root/docs/guides/pair.md" --until 'Rehearse a failover') ;;
    lvs) guide=("$root/build/neglect/lvs.md") ;;
    postgresql) guide=("$root/tests/Guides/postgresql-three-copies.md") ;;
  esac
  if ! "$root/build/guide" run "${guide[@]}" --lab "$lab" || ! "$root/build/neglect/run" "$lab" "$@"; then
    fail "The lab still runs. To remove it: build/guide down $lab"
  fi
  "$root/build/guide" down "$lab"
}
