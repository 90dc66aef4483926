# shellcheck shell=bash
# "test": which checks and tests run, and in what order.

test_usage() {
  cat <<'TEXT'
usage: ./portal test [extended | all] [NAME [FILTER]]

  ./portal test             analyzers, format check and the standard suite: every layer, in about ten minutes
  ./portal test extended    the long suites, with the self-contained agent
  ./portal test all         both, as CI runs them
  ./portal test NAME        one project, without analyzers; "extended" or "all" before NAME selects its suite
  ./portal test NAME FILTER the tests of that project, in either suite, whose full name contains FILTER

TEXT
  say "Projects: $(test_projects | sed 's/\.Tests$//' | paste -sd' ')"
}

test_projects() { (cd "$root/tests" && printf '%s\n' *.Tests Lab); }

# Two lanes, one for each core. The second has the tests with real agents, whose timing suffers if two such projects run at once.
first_lane=(Shared.Tests Agent.Core.Tests Client.Tests Lab Server.Tests)

test_verb() {
  local suites=(standard) projects only='' suite results status=0
  case ${1:-} in
    -h | --help | help) test_usage; return ;;
    extended) suites=(extended); shift ;;
    all) suites=(standard extended); shift ;;
  esac
  [ $# -le 2 ] || { test_usage >&2; fail "Too many arguments."; }
  mapfile -t projects < <(test_projects | if [ $# -gt 0 ]; then grep -ixF -e "${1%/}" -e "$1.Tests"; else cat; fi)
  [ ${#projects[@]} -gt 0 ] || { test_usage >&2; fail "There is no test project \"$1\"."; }
  [ $# -lt 2 ] || only=$2 suites=(selected)
  export DOTNET_CLI_UI_LANGUAGE=en # the output of the tests is read
  cd "$root"
  check_sdk
  check_space "$root" 4000
  if [ $# -gt 0 ]; then prepare_project "${projects[0]}"; else prepare_all "${suites[0]}"; fi
  results=$(mktemp -d)
  for suite in "${suites[@]}"; do run_suite "$results" "${projects[@]}"; done
  again "$results"
  sum_results "$results" || status=1
  keep_results "$results"
  return "$status"
}

prepare_machine() {
  is_root || [ "${PORTAL_ALLOW_SKIPS:-}" = 1 ] ||
    fail "Tests with namespaces, mounts and real servers need root. Run this as root, or skip them with PORTAL_ALLOW_SKIPS=1 ./portal test."
  install_for_test
  install_for_lab uml
}

prepare_project() { # project
  case $1 in
    Shared.Tests | Agent.Core.Tests | Client.Tests) ;; # nothing but computation
    *) prepare_machine ;;
  esac
  build_tests "$1"
  [ "$1" != Lab ] || build_tests Agent.Linux.Tests
}

build_tests() { # project
  step "Building $1"
  dotnet build "tests/$1" "${quick_build[@]}" -v quiet </dev/null || fail "$1 does not build: see the messages above."
}

prepare_all() { # first suite
  export CI=true
  prepare_machine
  step "Restoring exactly what the lock files name"
  twice dotnet tool restore
  twice dotnet restore ClusterPortal.sln
  step "Building; a warning is an error"
  dotnet build ClusterPortal.sln -c Release --no-restore -nologo -v minimal
  [ "$1" != standard ] || static_checks
}

static_checks() {
  local format
  step "Format, scripts and migrations"
  dotnet format whitespace ClusterPortal.sln --verify-no-changes --no-restore &
  format=$!
  shellcheck --external-sources --check-sourced portal .ci/run build/compose/*.sh Server/Install/node.sh build/lab/*
  shellcheck build/machines/{boot,qemu-root,client,arm64-init}
  shellcheck build/packaging/{link,install.sh,*/setup,server/clusterportal-server}
  dotnet ef migrations has-pending-model-changes --project Server --configuration Release --no-build
  wait "$format"
}

# A registry may fail to answer once.
twice() { "$@" || { say "once more: $*"; "$@"; }; }

# Runs the caller's suite. A test is in the standard suite unless it has the trait Suite=extended; Suite=both puts it in both.
run_suite() { # results, projects...
  local results=$1 project first=() second=() beside; shift
  for project in "${first_lane[@]}"; do
    if [[ " $* " == *" $project "* ]] && has_suite "$project"; then first+=("$project"); fi
  done
  for project in "$@"; do
    if [[ " ${first_lane[*]} Machines.Tests " != *" $project "* ]] && has_suite "$project"; then second+=("$project"); fi
  done
  prepare_programs " ${first[*]} ${second[*]} "
  step "Tests: $suite"
  run_lane "$results" "${first[@]}" &
  beside=$!
  run_lane "$results" "${second[@]}"
  wait "$beside"
  # Guests take both cores. Their tests without the trait belong to "./portal soak guests".
  if [[ " $* " == *" Machines.Tests "* && $suite != standard ]]; then
    prepare_guests
    run_lane "$results" Machines.Tests
  fi
}

prepare_guests() {
  local image
  machines build &
  image=$!
  (package --arch x64)
  wait "$image"
  publish_agent
}

has_suite() { [ "$suite" != extended ] || grep -rqsE --include='*.cs' 'Trait\("Suite", "(extended|both)"\)' "tests/$1"; }

prepare_programs() { # projects, with a space on either side
  if [[ $1 == *" EndToEnd.Tests "* ]]; then
    build_programs
    export PORTAL_SKIP_BUILD=1 # "up" in the end-to-end tests takes these
  fi
  # Several agents that compile themselves would stall the lab's single processor.
  if [[ $suite == extended && $1 =~ \ (Lab|EndToEnd.Tests|Agent.Host.Tests)\  || $suite == selected && $1 == *" Lab "* ]]; then
    publish_agent
  fi
}

run_lane() { # results, projects...
  local results=$1 project filter; shift
  case $suite in
    standard) filter='Suite!=extended' ;;
    extended) filter='(Suite=extended|Suite=both)' ;;
    selected) filter="FullyQualifiedName~$only" ;;
  esac
  for project in "$@"; do
    case $project in
      Lab) run_lab "$results" "$filter" ;;
      Agent.Core.Tests) simulating run_project "$results" "$project" --filter "$filter" ;;
      Agent.Linux.Tests) run_project "$results" "$project" --filter "$filter&FullyQualifiedName!~LinuxIpvs" ;; # those run in the lab
      *) run_project "$results" "$project" --filter "$filter" ;;
    esac
  done
}

keep_results() { # results
  mkdir -p TestResults
  rm -rf TestResults/last
  mv "$1" TestResults/last
}
