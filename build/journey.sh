# shellcheck shell=bash
# "test journey": the README's commands as a new user runs them, on a machine that has only git and the .NET SDK.

fresh_machine=$root/build/fresh-machine

test_journey() { # commit
  local commit results suite=journey status=0
  [ $# -le 1 ] || fail "usage: ./portal test journey [COMMIT]"
  is_root || fail "The journey needs root to install its minimal Debian."
  commit=$(git -C "$root" rev-parse --quiet --verify "${1:-HEAD}^{commit}") || fail "This checkout has no commit \"${1:-HEAD}\"."
  check_namespaces
  check_sdk
  check_space /tmp 5000
  use_peers
  [ -n "${FRESH_MACHINE:-}" ] || exec "$fresh_machine" with "$root/portal" test journey "$commit"
  cd "$root" || exit
  results=$(mktemp -d)
  clone_for_newcomer "$commit"
  stage_of "$results" "build of the browser test" briefly build_tests Journey.Tests
  step "Following README.md of ${commit:0:8} as an ordinary user"
  stage_of "$results" "./portal up and the browser" run_project "$results" Journey.Tests --filter Suite=journey
  if sum_results "$results" >/dev/null; then stage_of "$results" "./portal test" test_as_newcomer; fi
  print_stages "$results"
  sum_results "$results" || status=1
  keep_results "$results" journey
  return "$status"
}

clone_for_newcomer() { # commit
  local home=$FRESH_MACHINE/home/newcomer
  git clone --quiet --no-hardlinks --no-checkout "$root" "$home/clusterportal"
  git -C "$home/clusterportal" checkout --quiet --detach "$1"
  chown -R --reference="$home" "$home"
}

# Adds the results of the README's test command to the caller's.
test_as_newcomer() {
  local clone=$FRESH_MACHINE/home/newcomer/clusterportal line
  line=$(grep -m 1 '^    \./portal test' "$clone/README.md") || fail "README.md has no test command."
  step "newcomer\$ ${line#    }"
  "$fresh_machine" run newcomer "set -e; cd clusterportal; $line
    ! git status --porcelain | grep ." </dev/null || touch "$results/portal test.crashed"
  [ ! -d "$clone/TestResults/last" ] || cp "$clone"/TestResults/last/{*.trx,*.log,flaky} "$results"
}
