# shellcheck shell=bash
# "bench": measurements of the released programs, most of them beside a peer in the same run.

benchmarks=$root/tests/Benchmarks/bin/Release/net11.0/ClusterPortal.Benchmarks.dll

bench_usage() {
  cat <<'TEXT'
usage: ./portal bench VERB

  all [NAME...]    run every published comparison, or the named ones, and write the tables of docs/figures.md
  defaults         measure a power loss in the HAProxy pair beside keepalived, each with its default timing
  pauses           measure what network pauses of 0.3 to 30 s cost clients, beside keepalived and Pacemaker
  loss             count needless failovers while 10 to 30 % of the heartbeats are lost, beside keepalived
  failover [RUNS] [--intervals 1,0.1,0.01] [--fault power]
                   measure failover beside keepalived, in the same namespaces (default: 10 runs at each keepalive)
  addresses [RUNS] [COUNT]
                   measure the downtime of a planned move of 1,000 VIPs, beside keepalived
  reliability [MINUTES]
                   find the shortest deadtime that survives 20 % heartbeat loss and its downtime, beside keepalived
  routed [RUNS [ROW]]
                   measure routed VIPs beside keepalived with BIRD and FRR; ROW is a part of a row's name
  active-active    count the connections that are reset when an active-active director comes or goes, in the lab
  agent [NODES...] measure memory and major faults in the HAProxy pair, and the cost of idle agents (default: 2, 5 and 16 nodes)
  observer         measure what the client tests of 1,000 VIPs cost a node
  ipvs [uml]       measure the director's table beside ipvsadm, keepalived and a bare loop, in the lab
  packets          measure the time for each packet on the owner, beside a host whose addresses were set by hand
  throughput       measure connections and packets a second through IPVS beside keepalived, under QEMU
  ocf              measure a planned move of three OCF resources beside Pacemaker
  web [RUNS]       measure the downtime of Apache on NFS beside heartbeat and Pacemaker, on booted guests (default: 3 runs)
  postgresql [RUNS]
                   measure power losses and a switchover of PostgreSQL beside Patroni (default: 3 runs)
  connections      fail over with ten thousand established connections, in the lab
  checks [lab]     measure thousands of health checks; in the lab with keepalived beside them
  real-server [RUNS]
                   count failed requests after a real server loses power, beside keepalived, in the lab
  memory [MINUTES] watch the agent's memory under 100 HTTPS checks a second (default: 60 minutes)
  moves [COUNT]    watch the agent's memory over planned moves, with and without a portal, beside keepalived (default: 3,000)
  up               time the phases of "up" in a fresh clone with an empty NuGet cache
  scale [ROW]      measure plan, apply, status and the Status page at a usual size and at ten times that
  calls [--size NAME]... [--runs 3] [CALL...]
                   time every everyday command, REST route and page, beside keepalived's check; CALL is a part of a row's name;
                   sizes: 20, 1000 and 10000 real servers, 10000-pools, 10000-clusters
  import           measure the import and export of 5,000 services
  dashboard [N...] [fleet]
                   measure event latency, cost and page size with N open dashboards, and with "fleet" the list and the search
                   of 300 clusters with three years of history (default: 1 50 200 fleet)
  portal [ROW...] [--agents 5000] [--peer CHECKOUT]
                   measure portals with simulated agents; rows: cpu, memory, wal, replicas, weight, ack, restart, enrol;
                   more sizes: --nodes 5, --seconds 60, --warm-up 30, --saves 100, --services 1000,10000
TEXT
}

bench() {
  case ${1:-help} in
    help | -h | --help) bench_usage ;;
    all | calls | defaults | failover | addresses | loss | routed | agent | observer | ipvs | web | connections | checks | real-server | \
      reliability | active-active | packets | throughput | import | dashboard | portal | memory | moves | up | scale | ocf | \
      pauses | postgresql)
      if [[ $1 =~ ^(routed|active-active)$ ]]; then prepare_machine; else enter_peer_layer; fi
      "bench_${1/-/_}" "${@:2}" ;;
    *) bench_usage >&2; fail "There is no verb \"bench $1\"." ;;
  esac
}

check_runs() { [[ $1 =~ ^[1-9][0-9]{0,2}$ ]] || fail "\"$1\" is not a valid number of runs: 1 to 999."; }

prepare_bench() {
  is_root || fail "Network namespaces of several hosts need root."
  check_sdk
  install_packages "keepalived|stands beside the product in the figures|have keepalived" \
    "nftables|drops and counts packets, and reads the VIP filter|have nft"
  build_agent_and_probes
  export CLUSTERPORTAL_AGENT=$agent_program
}

# Runs a command on a kernel with ip_vs, and keeps its tables.
bench_in_lab() { # uml or qemu, seconds, command...
  local options=(-t "$2")
  [ "$1" = uml ] || options+=(-q)
  [ -z "${PORTAL_FIGURES:-}" ] || options+=(-o "$PORTAL_FIGURES")
  (OPTIND=1 lab "${options[@]}" -- env "CLUSTERPORTAL_AGENT=$agent_program" ${PORTAL_FIGURES:+PORTAL_FIGURES=/out} "${@:3}")
}

bench_lab_test() { # seconds, class, runs
  compile tests/Lab
  bench_in_lab uml "$1" "BENCH_RUNS=${3:-1}" dotnet vstest "$root/tests/Lab/bin/Release/net11.0/ClusterPortal.Lab.Tests.dll" \
    "--TestCaseFilter:FullyQualifiedName~$2" "--logger:console;verbosity=detailed"
}

# Every published comparison, or the named ones. Each replaces its tables in docs/figures.md as soon as it ends.
bench_all() { # [NAME...]
  local name failed=()
  [ $# -gt 0 ] || set -- defaults pauses failover reliability throughput checks agent ocf
  prepare_bench
  build_programs
  export PORTAL_FIGURES=$root/TestResults/figures
  for name; do
    rm -rf "$PORTAL_FIGURES"
    mkdir -p "$PORTAL_FIGURES"
    step "bench $name"
    "$root/portal" bench "$name" && dotnet "$benchmarks" figures "$root/docs/figures.md" || failed+=("$name")
  done
  [ ${#failed[@]} -eq 0 ] || fail "These failed, and their tables in docs/figures.md are unchanged: ${failed[*]}."
}

# In "bench all": the published rows, each with as many runs as its comparison needs.
bench_failover() { # [RUNS] [--intervals LIST] [--fault NAME]
  local runs=10 keepalives=1,0.1,0.01 folder up_pid
  [ $# -gt 0 ] || [ -z "${PORTAL_FIGURES:-}" ] || runs=published keepalives=0.1
  [[ ${1:-} != [0-9]* ]] || { runs=$1; check_runs "$1"; shift; }
  [ "${1:-}" != --intervals ] || { keepalives=${2:-}; shift 2; }
  [ "${1:-}" != --fault ] || { export PORTAL_FAULT=${2:-}; shift 2; }
  [ $# -eq 0 ] || fail "usage: ./portal bench failover [RUNS] [--intervals SECONDS,SECONDS...] [--fault NAME]"
  [[ $keepalives =~ ^[0-9]+(\.[0-9]+)?(,[0-9]+(\.[0-9]+)?)*$ ]] || fail "\"$keepalives\" is not a list of intervals such as 1,0.1."
  prepare_bench
  IFS=, read -r -a keepalives <<<"$keepalives"
  folder=$(mktemp -d /tmp/cpb-XXXXXX)
  chmod 0755 "$folder"
  PORTAL_DATA=$folder PORTAL_PORT=$(free_port) setsid "$root/portal" up </dev/null >"$folder/up.log" 2>&1 &
  up_pid=$!
  # shellcheck disable=SC2064
  trap "end_bench $up_pid '$folder'" EXIT
  trap 'exit 130' INT TERM HUP
  step "Starting a demonstration of its own (log: $folder/up.log)"
  { wait_for 600 bench_ready "$up_pid" "$folder" && [ -e "$folder/run/complete" ]; } || fail "It did not come up: $(tail -n 5 "$folder/up.log")"
  runtime=$folder/run
  PORTAL_SCRIPT=$root/portal PORTAL_DATA=$folder PORTAL_URL=$(<"$runtime/url") PORTAL_TOKEN_FILE=$runtime/token PORTAL_AGENT=$agent_program \
    dotnet "$benchmarks" failover "$runs" "${keepalives[@]}"
}

# A portal alone, with an empty database: what plans, imports, exports and open pages cost it.
bench_dashboard() { # [DASHBOARDS...] [fleet]
  [ $# -gt 0 ] || set -- 1 50 200 fleet
  check_sdk
  install_packages "chromium|the browser that looks at the pages|have chromium"
  local folder url portal_pid
  folder=$(mktemp -d /tmp/cpb-XXXXXX)
  chmod 0755 "$folder"
  url=http://127.0.0.1:$(free_port)
  step "Building the portal and the probes"
  publish Server/Server.csproj server
  compile tests/Benchmarks
  # One token enrols the whole fleet, which a fast machine does sooner than the default rate limit allows.
  dotnet "$server_program" --urls "$url" --DataDirectory "$folder/data" --Bootstrap:TokenFile "$folder/token" \
    --Api:RequestsPerSecond 10000 </dev/null >"$folder/portal.log" 2>&1 &
  portal_pid=$!
  # shellcheck disable=SC2064
  trap "end_bench $portal_pid '$folder'" EXIT
  trap 'exit 130' INT TERM HUP
  wait_for 120 curl -fs -o /dev/null "$url/healthz" || fail "The portal did not come up: $(tail -n 5 "$folder/portal.log")"
  dotnet "$benchmarks" dashboard "$url" "$folder/token" "$portal_pid" "$folder/data" "$@"
}

# The portal of the packages, with thousands of simulated agents. With --peer, the portal of that checkout is measured afterwards.
bench_portal() { # [ROW...] [OPTION...]
  local options=() peer='' server
  while [ $# -gt 0 ]; do
    if [ "$1" = --peer ]; then
      peer=${2:-}
      [ -f "$peer/Server/Server.csproj" ] || fail "--peer takes a checkout of ClusterPortal; \"$peer\" has no Server/Server.csproj."
      shift 2
    else
      options+=("$1")
      shift
    fi
  done
  check_sdk
  install_packages "postgresql|the portal's own database|has_postgresql"
  step "Building the portal and the probes"
  release_program server "$host_arch"
  compile tests/Benchmarks
  [ -z "$peer" ] || dotnet publish "$peer/Server" -c Release -v quiet -nologo -p:RunAnalyzers=false \
    --artifacts-path "$programs/peer-build" -o "$programs/peer"
  for server in "$release/server-$host_arch/ClusterPortal.Server" ${peer:+"$programs/peer/ClusterPortal.Server.dll"}; do
    dotnet "$benchmarks" portal "$server" "${options[@]}"
  done
}

bench_scale() { # [ROW]
  prepare_bench
  install_packages "postgresql|the portal's own database|has_postgresql"
  release_program server "$host_arch"
  dotnet "$benchmarks" scale-node "${1:-}"
  dotnet "$benchmarks" scale-portal "$release/server-$host_arch/ClusterPortal.Server" "${1:-}"
}

# The released programs, with a pair of real agents: first without a portal, then with one.
bench_calls() { # [OPTION...] [CALL...]
  prepare_bench
  install_packages "postgresql|the portal's own database|has_postgresql"
  release_program server "$host_arch"
  release_program cli "$host_arch"
  dotnet "$benchmarks" calls "$release/server-$host_arch/ClusterPortal.Server" "$release/cli-$host_arch/clusterportal" "$@"
}

# Files of 5,000 services read and written, without a portal.
bench_import() {
  check_sdk
  step "Building"
  compile tests/Benchmarks
  dotnet "$benchmarks" import
}

# Agents on hosts of their own with nothing to do: processor, memory, bytes and time for each packet.
bench_agent() {
  [ $# -gt 0 ] || [ -n "${PORTAL_FIGURES:-}" ] || set -- 2 5 16
  prepare_bench
  install_packages "haproxy|the service of the pair|have haproxy"
  dotnet "$benchmarks" agent "$@"
}

bench_defaults() {
  prepare_bench
  install_packages "haproxy|the service of the pair|have haproxy"
  dotnet "$benchmarks" defaults
}

bench_ocf() {
  prepare_bench
  install_packages "pacemaker|stands beside the product|have pacemakerd" "corosync|its membership|have corosync"
  dotnet "$benchmarks" ocf
}

bench_pauses() {
  prepare_bench
  install_packages "pacemaker|stands beside the product|have pacemakerd" "corosync|its membership|have corosync" \
    "resource-agents|its VIP|test -e /usr/lib/ocf/resource.d/heartbeat/IPaddr2"
  dotnet "$benchmarks" pauses
}

bench_observer() {
  prepare_bench
  dotnet "$benchmarks" observer
}

# A planned move of many VIPs, IPv4 and IPv6, beside keepalived.
bench_addresses() { # RUNS COUNT
  check_runs "${1:-13}" # each has two moves
  [[ ${2:-1} =~ ^[1-9][0-9]{0,3}$ ]] || fail "\"$2\" is not a valid number of addresses: 1 to 9999."
  prepare_bench
  dotnet "$benchmarks" addresses "${1:-13}" "${2:-1000}" 4 6
}

# Routed VIPs beside keepalived with the same routing daemons.
bench_routed() { # [RUNS [ROW]]
  check_runs "${1:-3}"
  prepare_bench
  dotnet "$benchmarks" routed "${1:-3}" "${2:-}"
}

# Connections that are reset when an active-active director comes or goes.
bench_active_active() {
  prepare_bench
  bench_lab_test 900 ActiveActiveBenchmark
}

# Needless failovers while heartbeats are lost, beside keepalived.
bench_loss() {
  prepare_bench
  dotnet "$benchmarks" loss
}

# Downtime at the shortest deadtime that survives heartbeat loss, beside keepalived.
bench_reliability() { # [MINUTES]
  [[ ${1:-10} =~ ^[1-9][0-9]{0,2}$ ]] || fail "\"$1\" is not a valid number of minutes: 1 to 999."
  prepare_bench
  dotnet "$benchmarks" reliability "${1:-10}"
}

# Thousands of health checks. keepalived needs ip_vs, so it is beside them only in the lab.
bench_checks() { # [lab]
  prepare_bench
  install_packages "nginx|answers the checks|have nginx"
  if [ "${1:-}" = lab ] || [ -n "${PORTAL_FIGURES:-}" ]; then
    bench_in_lab uml 900 dotnet "$benchmarks" checks
  else
    dotnet "$benchmarks" checks
  fi
}

bench_memory() { # MINUTES
  [[ ${1:-60} =~ ^[1-9][0-9]{0,3}$ ]] || fail "\"$1\" is not a valid number of minutes: 1 to 9999."
  prepare_bench
  install_packages "nginx|answers the checks|have nginx"
  dotnet "$benchmarks" memory "${1:-60}"
}

bench_moves() { # COUNT
  [[ ${1:-3000} =~ ^[1-9][0-9]{1,5}$ ]] || fail "\"$1\" is not a valid number of moves: 10 to 999999."
  prepare_bench
  install_packages "haproxy|the service of the pair|have haproxy" "postgresql|the portal's own database|has_postgresql"
  step "Building the portal"
  publish Server/Server.csproj server
  dotnet "$benchmarks" moves "${1:-3000}" "$server_program"
}

# Failed requests after a real server's node loses power, with real agents and then with keepalived.
bench_real_server() { # RUNS
  check_runs "${1:-2}"
  prepare_bench
  bench_lab_test $((300 + 300 * ${1:-2})) RealServerBenchmark "${1:-2}"
}

bench_ready() { ended "$1" || [ -e "$2/run/complete" ]; }

end_bench() {
  kill -TERM "$1" 2>/dev/null || true
  wait_for 60 ended "$1" || true
  rm -rf "$2"
}

# A port that nobody listens on right now.
free_port() {
  local candidate
  for candidate in $(shuf -i 20000-32000 -n 20); do
    (exec 3<>"/dev/tcp/127.0.0.1/$candidate") 2>/dev/null || { printf '%s' "$candidate"; return; }
  done
  fail "None of twenty ports tried is free."
}

# All contenders in one boot of the lab; under QEMU on a kernel with two processors.
bench_ipvs() { # qemu or uml
  [[ ${1:-qemu} =~ ^(qemu|uml)$ ]] || fail "There is no lab \"$1\": qemu or uml."
  prepare_bench
  gcc -O2 -o "$root/tests/Benchmarks/bin/bare" "$root/tests/Benchmarks/Ipvs/bare.c"
  bench_in_lab "${1:-qemu}" 900 dotnet "$benchmarks" ipvs "$root/tests/Benchmarks/bin/bare"
}

load_program=$root/tests/Benchmarks/bin/load

prepare_load() {
  prepare_bench
  gcc -O2 -o "$load_program" "$root/tests/Benchmarks/Traffic/load.c"
}

# What the VIP filter costs each packet, beside a host whose addresses were set by hand.
bench_packets() {
  prepare_load
  dotnet "$benchmarks" packets "$load_program"
}

# Traffic through IPVS beside keepalived. Only QEMU's kernel has both ip_vs and the VIP filter.
bench_throughput() {
  prepare_load
  install_packages "linux-perf|profiles the kernel|have perf"
  bench_in_lab qemu 900 dotnet "$benchmarks" throughput "$load_program"
}

# Ten thousand established connections, and a failover.
bench_connections() {
  check_sdk
  step "Building"
  compile tests/Lab
  lab -t 1800 -m 4096 -- dotnet vstest "$root/tests/Lab/bin/Release/net11.0/ClusterPortal.Lab.Tests.dll" \
    '--TestCaseFilter:Proof=long&FullyQualifiedName!~ExistingClient' "--logger:console;verbosity=detailed"
}

# The web pair on NFS under heartbeat, Pacemaker and the agent, on the same booted guests.
bench_web() { # runs
  check_runs "${1:-3}"
  cd "$root"
  is_root || fail "The guides' lab needs root."
  check_sdk
  install_for_guides
  (package --arch x64 agent)
  build_tests Machines.Tests
  PORTAL_RUNS=${1:-3} dotnet test tests/Machines.Tests -c Release --no-build --nologo --filter Proof=bench \
    --logger 'console;verbosity=detailed' </dev/null
}
