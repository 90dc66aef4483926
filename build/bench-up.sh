# shellcheck shell=bash
# "bench up": the first "up" of a fresh clone, phase by phase.

bench_up() {
  [ $# -eq 0 ] || fail "usage: ./portal bench up"
  is_root || fail "The process namespace in which CPU time is counted needs root."
  check_sdk
  install_for_up
  local folder up_pid output
  folder=$(mktemp -d /tmp/cpb-XXXXXX)
  chmod 0755 "$folder"
  git clone -q "$root" "$folder/clone" || { rm -rf "$folder"; fail "This needs a Git checkout: it clones the last commit."; }
  mkfifo "$folder/output"
  # With caches and a compiler server of its own. That server does not start if its name has a slash.
  env -u CLUSTERPORTAL_AGENT "PORTAL_DATA=$folder/data" "PORTAL_PORT=$(free_port)" "NUGET_PACKAGES=$folder/packages" \
    "NUGET_HTTP_CACHE_PATH=$folder/http" "SharedCompilationId=${folder##*/}-compiler" MSBUILDDISABLENODEREUSE=1 \
    setsid unshare --pid --ipc --mount-proc --kill-child "$folder/clone/portal" up </dev/null >"$folder/output" 2>&1 &
  up_pid=$!
  # shellcheck disable=SC2064
  trap "end_bench_up $up_pid '$folder'" EXIT
  trap 'exit 130' INT TERM HUP
  exec {output}<"$folder/output"
  time_phases "$up_pid" "$folder" <&"$output"
  say ''
  phase_table <"$folder/phases" | tee ${PORTAL_FIGURES:+"$PORTAL_FIGURES/up.md"}
  say "Not included: the .NET SDK, git clone, and the distribution's packages."
}

# Reads the output of "up" until the link, and notes the time and CPU time at which each phase begins.
time_phases() { # process, folder
  local line phase began
  began=$(now)
  say "$EPOCHREALTIME 0 Check the machine" >"$2/phases"
  while read -r -t 600 line; do
    case $line in
      '==> Building'*) phase='Download NuGet packages, compile' ;;
      '==> Starting the portal'*) phase='Create the database, start the portal' ;;
      '==> Creating the cluster'*) phase='Create the cluster, enrol its nodes' ;;
      '==> Starting the demonstration'*) phase='Start the cluster, until it serves' ;;
      'The cluster is not healthy'*) fail "$line" ;;
      'Sign in once by: '*) phase=end ;;
      *) phase='' ;;
    esac
    [ -z "$phase" ] || say "$EPOCHREALTIME $(namespace_cpu "$1") $phase" >>"$2/phases"
    [ "$phase" != end ] || { check_link "${line##* }" "$2/cookies"; return; }
    [ -z "$line" ] || printf '%4d s | %s\n' $(($(now) - began)) "$line"
  done
  fail "\"up\" printed no link: see the messages above."
}

# Seconds of all processes, ended ones included (proc_pid_stat(5), fields 14 to 17).
namespace_cpu() { # process
  { cat "/proc/$1"/root/proc/[0-9]*/stat 2>/dev/null || true; } |
    LC_ALL=C awk -v hz="$(getconf CLK_TCK)" '{ sub(/.*\) /, ""); ticks += $12 + $13 + $14 + $15 } END { print ticks / hz }'
}

# Opens the link, presses its button, and reads the cluster with the cookie.
check_link() { # link, cookie file
  local browse=(curl -fsSL -m 60 -b "$2" -c "$2") url=${1%/sign-in*} token
  { token=$("${browse[@]}" "$1" | sed -n 's/.*name="__RequestVerificationToken" value="\([^"]*\)".*/\1/p' | tail -n 1) &&
    "${browse[@]}" -o /dev/null -d "${1#*\?}" -d "__RequestVerificationToken=$token" "$url/account/once" &&
    "${browse[@]}" "$url/api/v1/clusters/$demo_cluster/status" | json_string grade | grep -q .; } || fail "The link does not sign in."
}

phase_table() {
  printf '| Phase of the first start | Seconds | CPU seconds |\n|---|---|---|\n'
  LC_ALL=C awk 'NR == 1 { began = $1 } NR > 1 { printf "| %s | %.0f | %.0f |\n", name, $1 - time, $2 - cpu }
    { time = $1; cpu = $2; sub(/^[^ ]* [^ ]* /, ""); name = $0 }
    END { printf "| **Until the link** | **%.0f** | %.0f |\n", time - began, cpu }'
}

# unshare passes no signal on, so its child gets it.
end_bench_up() { # process, folder
  xargs -r -a "/proc/$1/task/$1/children" kill -TERM 2>/dev/null || true
  wait_for 20 ended "$1" || kill -KILL "$1" 2>/dev/null || true
  rm -rf "$2" "$2-compiler"
}
