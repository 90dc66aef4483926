# shellcheck shell=bash
# "soak": proofs that take as long as one lets them, each with a ledger that goes on where the last run ended.

soak_usage() {
  cat <<'TEXT'
usage: ./portal soak VERB

The verbs with real agents, peers or guests need root. "./portal test NAME" runs all other long tests.

  simulate [RUNS [CORES]]
                    simulate many runs, resuming where the last soak ended (default: 100000 on all cores)
  pacemaker [CLUSTERS]
                    compare imported Pacemaker clusters with crm_simulate (default: 1000)
  machines [MINUTES [SCENE...]]
                    inject faults into real agents in network namespaces (default: 60 minutes);
                    scenes: faults, hosts (firewall, links, addresses, routes, MAC, conditions), serial, jitter, busy
  starts [COUNT [host|lab]]
                    start the released agent again and again on one CPU, here and in the lab (default: 200 in each)
  routed            run the tests of routed VIPs with Debian 13's BIRD 3 and FRR 10; "test soak" ends with this
  databases [AGENT [FAULTS [SEED]]]
                    write to replicated databases during seeded faults (default: all agents)
  postgresql [OPTION...]
                    follow the PostgreSQL guide with versions 13 and 18, in both layouts of the settings
  faults [PATTERN] [OPTION...]
                    play the fault table's cells, resuming where the last run ended; --help lists the options
  compose           run the commands of docker-compose.yml with Docker
  fuzz [MINUTES]    fuzz the importers with AFL++ (default: 10 minutes)
TEXT
}

soak() {
  local kind=${1:-help}
  [ $# -eq 0 ] || shift
  case $kind in
    routed) prepare_machine ;;
    pacemaker | machines | starts | fuzz | databases | postgresql | faults | compose) enter_peer_layer ;;
  esac
  case $kind in
    help | -h | --help) soak_usage ;;
    simulate) soak_simulate "$@" ;;
    pacemaker) soak_pacemaker "$@" ;;
    machines) soak_machines "$@" ;;
    starts) soak_starts "$@" ;;
    fuzz) soak_fuzz "$@" ;;
    databases) soak_databases "$@" ;;
    postgresql) soak_postgresql "$@" ;;
    faults) soak_faults "$@" ;;
    compose) soak_compose ;;
    routed) soak_routed ;;
    *) soak_usage >&2; fail "There is no verb \"soak $kind\"." ;;
  esac
}

# The tests of routed VIPs, of every suite, with the newer generation of daemons on the nodes.
soak_routed() {
  check_sdk
  prepare_newer_daemons
  ROUTING_DAEMONS=$newer_daemons test_verb Agent.Host Tests.Bgp.
  ROUTING_DAEMONS=$newer_daemons test_verb Lab ActiveActiveTests
  ROUTING_DAEMONS=$newer_daemons test_verb Lab RoutedDirectorTests
}

# Placement and start order of imported clusters, against Pacemaker's own scheduler.
soak_pacemaker() {
  local clusters=${1:-1000}
  [[ $clusters =~ ^[1-9][0-9]{0,6}$ ]] || fail "\"$clusters\" is not a number of clusters."
  check_sdk
  install_packages "pacemaker-cli-utils|crm_simulate, to compare imports with|test -x /usr/sbin/crm_simulate"
  simulate --pacemaker "1..$clusters" </dev/null
}

# Feeds the importers and exporters with files that AFL++ mutates, guided by coverage. Later runs go on from the inputs found so far.
soak_fuzz() { # minutes
  local minutes=${1:-10} folder=${PORTAL_DATA:-$root/.portal}/soak/fuzz built=$root/tests/Fuzz/bin/Release/net11.0 findings
  [[ $minutes =~ ^[1-9][0-9]{0,4}$ ]] || fail "\"$minutes\" is not a number of minutes."
  check_sdk
  install_packages "afl++|mutates the importers' input|have afl-fuzz"
  compile tests/Fuzz
  mkdir -p "$folder/seeds" "$folder/program"
  cp -r "$built/." "$folder/program"
  dotnet "$built/ClusterPortal.Fuzz.dll" seeds "$root/tests/Shared.Tests/Fixtures" "$folder/seeds"
  dotnet "$built/ClusterPortal.Fuzz.dll" instrument "$folder/program/ClusterPortal.Shared.dll"
  step "Fuzzing for $minutes minutes; the log is $folder/log"
  AFL_SKIP_BIN_CHECK=1 AFL_SKIP_CPUFREQ=1 AFL_NO_AFFINITY=1 AFL_NO_UI=1 AFL_AUTORESUME=1 AFL_FAST_CAL=1 AFL_DISABLE_TRIM=1 \
    AFL_I_DONT_CARE_ABOUT_MISSING_CRASHES=1 AFL_MAP_SIZE=65536 AFL_FORKSRV_INIT_TMOUT=120000 \
    afl-fuzz -i "$folder/seeds" -o "$folder/found" -t 30000 -V $((minutes * 60)) -- dotnet "$folder/program/ClusterPortal.Fuzz.dll" \
    >"$folder/log" 2>&1 </dev/null || fail "afl-fuzz failed: see $folder/log."
  grep -E '^(execs_done|edges_found|corpus_count) ' "$folder/found/default/fuzzer_stats"
  findings=$(find "$folder/found/default/crashes" "$folder/found/default/hangs" -name 'id:*')
  [ -z "$findings" ] || fail "These inputs crash or hang; \"dotnet $built/ClusterPortal.Fuzz.dll replay FILE\" shows why: $findings"
}

# Random histories of five simulated minutes, each from its seed. The ledger has what each commit of the simulated code has done: the same command goes on where the last
# one ended, however it ended.
soak_simulate() {
  local histories=${1:-100000} cores=${2:-$(nproc)} folder=${PORTAL_DATA:-$root/.portal}/soak commit
  local simulated=(Agent/Core Agent/Linux/Gate/Shortcuts Shared tests/Agent.Simulation)
  commit=$(git -C "$root" log -1 --format=%h -- "${simulated[@]}" 2>/dev/null || say unknown)
  [ -z "$(git -C "$root" status --porcelain -- "${simulated[@]}" 2>/dev/null)" ] || commit+=-changed
  check_sdk
  mkdir -p "$folder"
  folder=$(realpath "$folder")
  # A copy of its own: what is built meanwhile does not disturb it.
  msbuild publish tests/Agent.Simulation -o "$folder/simulator-$commit" -v quiet ||
    fail "The simulator does not build: see the messages above."
  step "$histories histories on $cores cores; the ledger is $folder/simulate.jsonl"
  simulating dotnet "$folder/simulator-$commit/ClusterPortal.Agent.Simulation.dll" --soak "$folder/simulate.jsonl" --commit "$commit" --count "$histories" --cores "$cores"
}

# Real agents on hosts of their own (root only), cut, killed, stopped and restarted; who answers for the address is asked a hundred times a second.
soak_machines() {
  local minutes=${1:-60} ledger=${PORTAL_DATA:-$root/.portal}/soak/machines.csv scenes
  [[ $minutes =~ ^[1-9][0-9]{0,4}$ ]] || fail "\"$minutes\" is not a number of minutes."
  scenes=("${@:2}")
  [ $# -gt 1 ] || scenes=(hosts faults serial hosts faults jitter hosts faults busy)
  is_root || fail "Network namespaces of several hosts need root."
  check_sdk
  install_packages "gcc|gives each agent a wall clock of its own|have gcc" "libc6-dev|gives each agent a wall clock of its own|test -e /usr/include/stdio.h" \
    "nftables|cuts cables and reloads firewalls|have nft" "iputils-ping|the client of disturbed hosts|have ping"
  mkdir -p "${ledger%/*}"
  ledger=$(realpath "$ledger")
  build_agent_and_probes
  gcc -O2 -shared -fPIC -o "$root/tests/Benchmarks/bin/wallclock.so" "$root/tests/Benchmarks/Soak/wallclock.c"
  step "Soaking for $minutes minutes; each fault is a line in $ledger"
  CLUSTERPORTAL_AGENT=$agent_program dotnet "$root/tests/Benchmarks/bin/Release/net11.0/ClusterPortal.Benchmarks.dll" \
    soak "$minutes" "$ledger" "$root/tests/Benchmarks/bin/wallclock.so" "${scenes[@]}"
}

# The released agent, started again and again on one CPU: pinned on this machine, and in the lab, whose system calls are slow.
soak_starts() { # count, host or lab
  local count=${1:-200} where=${2:-both} soak
  [[ $count =~ ^[1-9][0-9]{0,4}$ ]] || fail "\"$count\" is not a number of starts."
  [[ $where =~ ^(host|lab|both)$ ]] || fail "\"$where\" is neither host nor lab."
  is_root || fail "Network namespaces and real-time priority need root."
  check_sdk
  build_agent_and_probes
  soak=(env "CLUSTERPORTAL_AGENT=$agent_program"
    dotnet "$root/tests/Benchmarks/bin/Release/net11.0/ClusterPortal.Benchmarks.dll" starts "$count")
  if [ "$where" != lab ]; then
    step "$count starts, pinned to one CPU of this machine"
    "${soak[@]}"
  fi
  if [ "$where" != host ]; then
    step "$count starts in a guest with one CPU"
    lab -t $((120 + count * 10)) "${soak[@]}"
  fi
}

build_agent_and_probes() {
  publish_agent
  step "Building the probes"
  compile tests/Benchmarks
}
