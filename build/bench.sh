# shellcheck shell=bash
# "bench": figures from a demonstration of its own, beside whatever runs already.

bench() {
  local runs=10 keepalives=1,0.1,0.01 usage="usage: ./portal bench failover [RUNS] [--intervals SECONDS,SECONDS...] [--fault NAME], or: ./portal bench addresses [RUNS] [COUNT], or: ./portal bench real-server [RUNS], or: ./portal bench agent [NODES...], or: ./portal bench ipvs [uml], or: ./portal bench connections, or: ./portal bench checks [lab], or: ./portal bench import, or: ./portal bench dashboard [DASHBOARDS...], or: ./portal bench portal [ROW...] [OPTION...]"
  [ "${1:-}" != agent ] || { shift; bench_agent "$@"; return; }
  [ "${1:-}" != addresses ] || { bench_addresses "${2:-3}" "${3:-1000}"; return; }
  [ "${1:-}" != real-server ] || { bench_real_server "${2:-3}"; return; }
  [ "${1:-}" != ipvs ] || { bench_ipvs "${2:-qemu}"; return; }
  [ "${1:-}" != web ] || { bench_web "${2:-3}"; return; }
  [ "${1:-}" != connections ] || { bench_connections; return; }
  [ "${1:-}" != dashboard ] || { shift; bench_dashboard "$@"; return; }
  [ "${1:-}" != portal ] || { shift; bench_portal "$@"; return; }
  [ "${1:-}" != checks ] || { bench_checks "${2:-}"; return; }
  [ "${1:-}" != import ] || { bench_import; return; }
  [ "${1:-}" != routed ] || { bench_routed "${2:-3}"; return; }
  [ "${1:-}" = failover ] || fail "$usage"
  shift
  [[ ${1:-} != [0-9]* ]] || { runs=$1; shift; }
  [ "${1:-}" != --intervals ] || { keepalives=${2:-}; shift 2; }
  [ "${1:-}" != --fault ] || { export PORTAL_FAULT=${2:-}; shift 2; }
  [ $# -eq 0 ] || fail "$usage"
  [[ $runs =~ ^[1-9][0-9]{0,2}$ ]] || fail "\"$runs\" is not a valid number of runs: 1 to 999."
  [[ $keepalives =~ ^[0-9]+(\.[0-9]+)?(,[0-9]+(\.[0-9]+)?)*$ ]] || fail "\"$keepalives\" is not a list of intervals such as 1,0.1."
  check_sdk
  install_packages "keepalived|stands beside the product in the figures|have keepalived"
  IFS=, read -r -a keepalives <<<"$keepalives"
  local folder up_pid
  folder=$(mktemp -d /tmp/cpb-XXXXXX)
  chmod 0755 "$folder"
  publish_agent
  step "Building the probes"
  dotnet build "$root/tests/Benchmarks" -c Release -v quiet -nologo
  PORTAL_DATA=$folder PORTAL_PORT=$(free_port) setsid "$root/portal" up </dev/null >"$folder/up.log" 2>&1 &
  up_pid=$!
  # shellcheck disable=SC2064
  trap "end_bench $up_pid '$folder'" EXIT
  trap 'exit 130' INT TERM HUP
  step "Starting a demonstration of its own (log: $folder/up.log)"
  { wait_for 600 bench_ready "$up_pid" "$folder" && [ -e "$folder/run/complete" ]; } || fail "It did not come up: $(tail -n 5 "$folder/up.log")"
  runtime=$folder/run
  PORTAL_SCRIPT=$root/portal PORTAL_DATA=$folder PORTAL_URL=$(<"$runtime/url") PORTAL_TOKEN_FILE=$runtime/token PORTAL_AGENT=$agent_program \
    dotnet "$root/tests/Benchmarks/bin/Release/net10.0/ClusterPortal.Benchmarks.dll" failover "$runs" "${keepalives[@]}"
}

# A portal alone, with an empty database: what plans, imports, exports and open pages cost it.
bench_dashboard() { # [DASHBOARDS...]
  [ $# -gt 0 ] || set -- 1 50 200
  check_sdk
  install_packages "chromium|the browser that looks at the pages|have chromium"
  local folder url portal_pid
  folder=$(mktemp -d /tmp/cpb-XXXXXX)
  chmod 0755 "$folder"
  url=http://127.0.0.1:$(free_port)
  step "Building the portal and the probes"
  publish Server/Server.csproj server
  dotnet build "$root/tests/Benchmarks" -c Release -v quiet -nologo
  dotnet "$server_program" --urls "$url" --DataDirectory "$folder/data" --Bootstrap:TokenFile "$folder/token" </dev/null >"$folder/portal.log" 2>&1 &
  portal_pid=$!
  # shellcheck disable=SC2064
  trap "end_bench $portal_pid '$folder'" EXIT
  trap 'exit 130' INT TERM HUP
  wait_for 120 curl -fs -o /dev/null "$url/healthz" || fail "The portal did not come up: $(tail -n 5 "$folder/portal.log")"
  dotnet "$root/tests/Benchmarks/bin/Release/net10.0/ClusterPortal.Benchmarks.dll" dashboard "$url" "$folder/token" "$portal_pid" "$@"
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
  dotnet build "$root/tests/Benchmarks" -c Release -v quiet -nologo
  [ -z "$peer" ] || dotnet publish "$peer/Server" -c Release -v quiet -nologo -p:RunAnalyzers=false \
    --artifacts-path "$programs/peer-build" -o "$programs/peer"
  for server in "$release/server-$host_arch/ClusterPortal.Server" ${peer:+"$programs/peer/ClusterPortal.Server.dll"}; do
    dotnet "$root/tests/Benchmarks/bin/Release/net10.0/ClusterPortal.Benchmarks.dll" portal "$server" "${options[@]}"
  done
}

# Files of 5,000 services read and written, without a portal.
bench_import() {
  check_sdk
  step "Building"
  dotnet build "$root/tests/Benchmarks" -c Release -v quiet -nologo
  dotnet "$root/tests/Benchmarks/bin/Release/net10.0/ClusterPortal.Benchmarks.dll" import
}

# Agents on hosts of their own with nothing to do: processor, memory, bytes and time for each packet.
bench_agent() {
  [ $# -gt 0 ] || set -- 2 5 16
  is_root || fail "Network namespaces of several hosts need root."
  check_sdk
  build_agent_and_probes
  CLUSTERPORTAL_AGENT=$agent_program dotnet "$root/tests/Benchmarks/bin/Release/net10.0/ClusterPortal.Benchmarks.dll" agent "$@"
}

# A planned move of many VIPs, IPv4 and IPv6, beside keepalived.
bench_addresses() { # RUNS COUNT
  [[ $1 =~ ^[1-9][0-9]{0,2}$ ]] || fail "\"$1\" is not a valid number of runs: 1 to 999."
  [[ $2 =~ ^[1-9][0-9]{0,3}$ ]] || fail "\"$2\" is not a valid number of addresses: 1 to 9999."
  is_root || fail "Network namespaces of several hosts need root."
  check_sdk
  install_packages "keepalived|stands beside the product in the figures|have keepalived"
  build_agent_and_probes
  CLUSTERPORTAL_AGENT=$agent_program dotnet "$root/tests/Benchmarks/bin/Release/net10.0/ClusterPortal.Benchmarks.dll" addresses "$1" "$2" 4 6
}

# Routed VIPs beside keepalived with the same routing daemons, then active-active directors in the lab.
bench_routed() { # RUNS
  [[ $1 =~ ^[1-9][0-9]?$ ]] || fail "\"$1\" is not a number of runs: 1 to 99."
  is_root || fail "Network namespaces of several hosts need root."
  check_sdk
  prepare_machine
  build_agent_and_probes
  CLUSTERPORTAL_AGENT=$agent_program dotnet "$root/tests/Benchmarks/bin/Release/net10.0/ClusterPortal.Benchmarks.dll" routed "$1"
  [ "${PORTAL_SKIP_BUILD:-}" = 1 ] || dotnet build "$root/tests/Lab" -c Release -v quiet -nologo
  lab -t 900 -- env "CLUSTERPORTAL_AGENT=$agent_program" dotnet vstest "$root/tests/Lab/bin/Release/net10.0/ClusterPortal.Lab.Tests.dll" \
    --TestCaseFilter:FullyQualifiedName~ActiveActiveBenchmark "--logger:console;verbosity=detailed"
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
  local options=()
  case $1 in
    qemu) options=(-q) ;;
    uml) ;;
    *) fail "There is no lab \"$1\": qemu or uml." ;;
  esac
  check_sdk
  install_packages "keepalived|stands beside the product in the figures|have keepalived" "gcc|builds the bare loop|have gcc" "libc6-dev|builds the bare loop|test -e /usr/include/stdio.h"
  step "Building"
  dotnet build "$root/tests/Benchmarks" -c Release -v quiet -nologo
  gcc -O2 -o "$root/tests/Benchmarks/bin/bare" "$root/tests/Benchmarks/Ipvs/bare.c"
  cd "$root"
  lab "${options[@]}" -t 900 -- dotnet tests/Benchmarks/bin/Release/net10.0/ClusterPortal.Benchmarks.dll ipvs tests/Benchmarks/bin/bare
}

# Ten thousand established connections, and a failover.
bench_connections() {
  check_sdk
  step "Building"
  dotnet build "$root/tests/Lab" -c Release -v quiet -nologo
  lab -t 1800 -m 4096 -- dotnet vstest "$root/tests/Lab/bin/Release/net10.0/ClusterPortal.Lab.Tests.dll" \
    '--TestCaseFilter:Proof=long&FullyQualifiedName!~ExistingClient' "--logger:console;verbosity=detailed"
}

# The web pair on NFS under heartbeat, Pacemaker and the agent, on the same booted guests.
bench_web() { # runs
  [[ $1 =~ ^[1-9]$ ]] || fail "\"$1\" is not a number of runs from 1 to 9."
  cd "$root"
  check_sdk
  publish_agent
  build_tests Machines.Tests
  PORTAL_RUNS=$1 dotnet test tests/Machines.Tests -c Release --no-build --nologo --filter Proof=bench \
    --logger 'console;verbosity=detailed' </dev/null
}
