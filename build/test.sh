# shellcheck shell=bash
# "test": which checks and tests run, and in what order.

test_usage() {
  cat <<'TEXT'
usage: ./portal test [extended | all | soak] [PROJECT] [NAME]

  ./portal test                   the standard suite: every layer, as any user, with the packages of "up"
  ./portal test changed [COMMIT]  static checks, analyzers, the standard suite, and the longer tests of what has changed since COMMIT
  ./portal test NAME              the tests, in any project and suite, whose namespace, class or method contains NAME
  ./portal test PROJECT [NAME]    one project; "extended", "all" or "soak" before it selects its suite
  ./portal test PAGE.md [OPTION]  follow one guide of the manual; "guides" follows all; see build/guide run --help (root)
  ./portal test extended          the other tests of CI, with analyzers, linters, peers, a browser and the released programs (root)
  ./portal test all               the standard and the extended suite in one pass (root)
  ./portal test soak              the tests that take too long for CI (root)
  ./portal test journey [COMMIT]  the README's commands, as an ordinary user on a minimal Debian (root)

  PORTAL_SEED=N         other random cases
  PORTAL_RUNS=N         how many faults, changes or clusters a random test draws
  PORTAL_EXHAUSTIVE=1   every case, where a test takes a sample
  PORTAL_ALLOW_SKIPS=1  a test that this machine cannot run does not fail the command

TEXT
  say "Projects: $(test_projects | sed 's/\.Tests$//' | paste -sd' ')"
}

# These only compute, so they can share the cores with a compiler.
computing=(Shared.Tests Agent.Core.Tests Client.Tests)
# A browser needs whole seconds of a core, which it does not get beside the dozens of agents and databases of the other projects.
with_browser=(Journey.Tests EndToEnd.Tests)
# Guests take both cores.
guests=Machines.Tests

test_verb() {
  local suite=standard
  [[ ${PORTAL_RUNS:-1} =~ ^[1-9][0-9]{0,5}$ ]] || fail "\"$PORTAL_RUNS\" is not a number of runs."
  [[ ${PORTAL_SEED:-1} =~ ^[0-9]{1,9}$ ]] || fail "\"$PORTAL_SEED\" is not a seed."
  case ${1:-} in
    -h | --help | help) test_usage; return ;;
    journey) test_journey "${@:2}"; return ;;
    changed) test_changed "${@:2}"; return ;;
    static) check_statically; return ;; # started by .ci/run, not by people
    prepare) build_beside_installation; return ;; # started by .ci/run, not by people
    precompile) precompile; return ;; # started by .ci/run, not by people
    guides) test_guides '' "${@:2}"; return ;;
    *.md) test_guides "$@"; return ;;
    extended | all | soak) suite=$1; shift ;;
  esac
  run_suite "$@"
  if [ "$suite" = soak ] && [ $# -eq 0 ]; then soak_routed; fi
}

# dpkg uses one core, and often waits for the disk.
build_beside_installation() {
  local installation
  cd "$root"
  check_sdk
  { ! have apt-get || fill_peer_cache; } &
  installation=$!
  (build_with_analyzers) || { wait "$installation"; exit 1; }
  wait "$installation"
}

check_statically() {
  check_sdk
  use_peers
  cd "$root"
  briefly check_sources
  briefly check_migrations
}

# Compiles the native programs with the CPU time that nothing else wants. It needs a session of its own: Linux shares the
# processors between sessions first, and only then by the priority of their processes.
precompile() {
  local program
  use_peers
  [ ! -e /proc/self/autogroup ] || say 19 >/proc/self/autogroup
  chrt --idle --pid 0 "$BASHPID"
  export SharedCompilationId=clusterportal-idle # other builds must not use a compiler server that has this priority
  for program in agent cli; do release_program "$program" "$host_arch"; done
}

# Runs the caller's suite; filter_of says which tests are in it.
run_suite() { # project, filter
  local projects sources=() only='' results status=0 whole=$(($# == 0))
  [ $# -le 2 ] || { test_usage >&2; fail "Too many arguments."; }
  select_tests "$@"
  if ((!whole)) && [ "$suite" = standard ] && ! has_suite "${projects[0]}"; then suite=all; fi
  prepare_suite
  results=$(mktemp -d)
  if wants_static_checks; then stage_of "$results" "static checks" check_sources; fi
  stage_of "$results" "build" build_suite
  if wants_static_checks; then stage_of "$results" "migrations" check_migrations; fi
  mapfile -t projects < <(for project in "${projects[@]}"; do if has_suite "$project"; then say "$project"; fi; done)
  if [ "$suite" = standard ]; then
    stage_of "$results" "tests" run_standard
  else
    stage_of "$results" "the released agent" prepare_programs
    stage_of "$results" "the IPVS lab, packages and computing tests" compute_beside_lab
    stage_of "$results" "tests with real agents and servers" run_real
    stage_of "$results" "tests with a browser, and guides" run_with_browser
    if is_chosen "$guests"; then stage_of "$results" "packages and guests" run_guests; fi
    stage_of "$results" "retries" again "$results"
  fi
  [ "$suite" = selected ] || print_stages "$results"
  if ((whole)) && [ "$suite" = standard ]; then describe_full_suite; fi
  sum_results "$results" || status=1
  keep_results "$results" last
  return "$status"
}

# .ci/run makes them before the journey, and then sets the variable.
wants_static_checks() { ((whole)) && [[ $suite =~ extended|all ]] && [ -z "${PORTAL_STATIC_CHECKS_PASSED:-}" ]; }

describe_full_suite() {
  cat <<'TEXT'

"./portal test all" (as root, about 45 minutes) adds analyzers and linters, the released programs and packages, a browser, real IPVS,
more faults with real agents, and comparisons with keepalived, ldirectord and Pacemaker. It installs these into a cache, not on the host.

TEXT
}

only_computes() { [ ${#projects[@]} -eq 1 ] && [[ " ${computing[*]} " == *" ${projects[0]} "* ]]; }

needs_peers() {
  case $suite in
    standard) false ;;
    changed) is_root && has_namespaces ;;
    selected) is_root && has_namespaces && ! selection_is_standard ;;
  esac
}

prepare_suite() {
  export DOTNET_CLI_UI_LANGUAGE=en # the output of the tests is read
  # Builds and tests start hundreds of short .NET processes. Profiling, early recompilation and spinning only cost them CPU time.
  export "${brief_settings[@]}"
  cd "$root"
  check_sdk
  check_space "$root" 4000
  if needs_peers; then
    prepare_machine
    if [[ $suite =~ soak|selected ]]; then prepare_selection; fi
  elif ! only_computes; then
    install_for_up
    # Such a host can still run all other tests.
    has_namespaces || { explain_namespaces /proc/sys; say "The tests in namespaces are skipped."; export PORTAL_ALLOW_SKIPS=1; }
  fi
}

prepare_machine() {
  if is_root && has_namespaces; then
    use_peers
    install_identity_provider
    install_openapi_tools
  elif [ "${PORTAL_ALLOW_SKIPS:-}" != 1 ]; then
    fail "Tests with mounts, peers and real servers need root, outside an unprivileged container. Any user can run ./portal test."
  fi
}

build_suite() {
  local project
  if ((!whole)); then
    for project in "${projects[@]}"; do build_tests "$project"; done
    ! is_chosen Lab || build_tests Agent.Linux.Tests
  elif [ "$suite" = standard ]; then
    step "Building the programs and their tests"
    compile build/tests.slnf
  else
    build_with_analyzers
  fi
}

build_with_analyzers() {
  step "Building with analyzers; a warning is an error"
  export CI=true
  twice dotnet tool restore
  compile ClusterPortal.sln
}

build_tests() { # project
  step "Building $1"
  compile "tests/$1"
}

# A registry may fail to answer once.
twice() { "$@" || { say "once more: $*"; "$@"; }; }

is_chosen() { [[ " ${projects[*]} " == *" $1 "* ]]; } # project

has_suite() { # project
  case $suite in
    standard) grep -qF "tests/$1/" "$root/build/tests.slnf" ;;
    soak) grep -rqsF --include='*.cs' 'Trait("Suite", "soak")' "tests/$1" ;;
    extended | all) [ "$1" != "$guests" ] ;;
  esac
}

# The agents run as they do in the demo: on the installed runtime, and without optimising their code at the start.
run_standard() {
  step "Testing"
  local first
  briefly run_lane Server.Tests &
  first=$!
  briefly run_lane "${computing[@]}" Agent.Linux.Tests Checks.Tests &
  briefly run_lane Agent.Host.Tests
  wait "$first"
  wait $!
}

prepare_programs() {
  local debian
  { if is_chosen Journey.Tests; then build/guide prepare; provide_qemu_kernel; fi; } & # now, because they mostly wait for downloads
  debian=$!
  if is_chosen EndToEnd.Tests || is_chosen Journey.Tests; then build_programs; fi # now, so that no "up" compiles beside agents
  if needs_released_agent; then publish_agent; fi
  wait "$debian"
}

# The lab runs one test at a time, on one core, and often waits. Compilers and simulations have no deadlines, so they take the rest.
compute_beside_lab() {
  local in_lab computed
  run_lane Lab &
  in_lab=$!
  with_low_priority run_computing &
  computed=$!
  if is_chosen Journey.Tests; then
    with_low_priority package --arch "$host_arch"
    # The tests start these programs hundreds of times, and the released ones start in a fraction of the time.
    export CLUSTERPORTAL_CLI=$release/cli-$host_arch/clusterportal
    export CLUSTERPORTAL_SERVER=$release/server-$host_arch/ClusterPortal.Server
    if simulates_apart; then with_low_priority run_emulated; fi
  fi
  wait "$computed"
  wait "$in_lab"
}

with_low_priority() (
  renice -n 19 -p "$BASHPID" >/dev/null
  "$@"
)

# Beside real agents, the portal's simulations and an emulated guest would take the CPU time that heartbeats need.
simulates_apart() { [[ $suite =~ extended|all ]] || { [ "$suite" = changed ] && selection_mentions '"Work", "simulation"'; }; }

run_computing() {
  local filter
  run_lane "${computing[@]}"
  if is_chosen Server.Tests && simulates_apart; then
    filter="$(filter_of Server.Tests)&Work=simulation"
    suite=simulations simulating_briefly run_project "$results" Server.Tests --filter "$filter"
  fi
}

run_emulated() {
  local filter
  filter="$(filter_of Journey.Tests)&Work=emulation"
  suite=emulation run_project "$results" Journey.Tests --filter "$filter"
}

# It starts in a fraction of the time. Several agents that compile themselves would stall the lab's single processor.
needs_released_agent() {
  case $suite in
    selected) is_chosen Lab || is_chosen Journey.Tests ||
      { is_root && selection_mentions 'AgentProgram\.Released|Setting\("PORTAL_RUNS'; } ;;
    *) is_chosen Lab || is_chosen Journey.Tests || is_chosen EndToEnd.Tests || is_chosen Agent.Host.Tests ;;
  esac
}

# The portal's tests take about as long as those of all projects that no other stage names.
run_real() {
  local project rest=() portal
  for project in "${projects[@]}"; do
    [[ " ${computing[*]} Lab Server.Tests ${with_browser[*]} $guests " == *" $project "* ]] || rest+=("$project")
  done
  run_lane Server.Tests &
  portal=$!
  run_lane "${rest[@]}"
  wait "$portal"
}

run_with_browser() {
  local first
  run_lane "${with_browser[0]}" &
  first=$!
  run_lane "${with_browser[@]:1}"
  wait "$first"
}

run_guests() {
  prepare_guests
  run_lane "$guests"
}

prepare_guests() {
  install_for_guides
  install_for_repository
  install_packages "dnf|reads the signed repository|have dnf"
  if selection_mentions 'class Arm64Tests'; then (package --arch arm64 agent); fi
  if selection_mentions 'class (Package|Repository|Playbook|Arm64|StandaloneRole|Watch)Tests'; then
    (package --arch x64)
    build_programs
  else
    (package --arch x64 agent)
  fi
  publish_agent
}

# Suite=both is for tests of the standard suite that run again with the released agent and CLI.
filter_of() { # project
  case $suite in
    standard) say 'Suite!=extended&Suite!=soak' ;;
    extended) say '(Suite=extended|Suite=both)&Suite!=soak' ;;
    all) say 'Suite!=soak&Suite!=journey' ;;
    selected) say "FullyQualifiedName~$only&Suite!=journey&Proof!=bench" ;;
    changed) changed_filter "$1" ;;
    *) say "Suite=$suite" ;;
  esac
}

# Lets any user make network namespaces, as the demo does. The shell stays as process 1, to reap the orphans.
as_namespace_root=(unshare "${own_namespaces[@]}" bash -ec 'mount -t tmpfs tmpfs /run; ip link set lo up; "$@"; exit' tests)

run_lane() { # projects; it leaves out those that are not chosen
  local project filter around threads=()
  for project in "$@"; do
    is_chosen "$project" || continue
    filter=$(filter_of "$project") around=()
    case $project in
      Agent.Host.Tests | Agent.Linux.Tests) if ! in_peer_layer && has_namespaces; then around=("${as_namespace_root[@]}"); fi ;;
    esac
    [ "$suite" != standard ] || around+=("${without_proxy[@]}") # its servers have many addresses, and it downloads nothing
    case $project in
      Lab)
        [ "$suite" = selected ] || filter+='&Proof!=long'
        run_lab "$results" "$filter" ;;
      Agent.Core.Tests) run_core_tests "$filter" ;;
      Agent.Linux.Tests) # the others run in the lab
        run_project "$results" "$project" --filter "$filter&FullyQualifiedName!~LinuxIpvs&FullyQualifiedName!~OnVlan" ;;
      Agent.Host.Tests) # most of its extended tests wait for the timers of real agents
        [ "$suite" != extended ] || threads=(-- xUnit.MaxParallelThreads=3)
        run_project "$results" "$project" --filter "$filter" "${threads[@]}" ;;
      Server.Tests)
        ! simulates_apart || filter+='&Work!=simulation'
        run_project "$results" "$project" --filter "$filter" -- xUnit.MaxParallelThreads=3 ;; # its tests often wait
      Journey.Tests)
        ! simulates_apart || filter+='&Work!=emulation'
        run_project "$results" "$project" --filter "$filter" ;;
      *) run_project "$results" "$project" --filter "$filter" ;;
    esac
  done
}

# Outside a soak, the core is fastest when each method is optimised at its first call. Only the test host gets those settings,
# because they cost each of the runner's own processes several seconds.
run_core_tests() { # filter
  if [ "$suite" = soak ]; then
    simulating run_project "$results" Agent.Core.Tests --filter "$1"
  else
    run_project "$results" Agent.Core.Tests --filter "$1" \
      -e DOTNET_TieredCompilation=0 -e DOTNET_ReadyToRun=0 -e DOTNET_GCgen0size=0x4000000
  fi
}

keep_results() { # results, name
  mkdir -p TestResults
  rm -rf "TestResults/${2:?}"
  mv "$1" "TestResults/$2"
}
