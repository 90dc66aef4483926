# shellcheck shell=bash
# Runs one test project, on this machine or in the lab, and notices when it crashes.

# Without it, tests/SuiteFramework.cs skips all but the standard suite. Here the filters choose the tests.
export PORTAL_FULL_SUITE=1

# logged NAME LOG COMMAND...: the output goes to the log, and the message of each failed test is also printed at once.
# It follows the file, because a process that a test has left behind would hold a pipe open.
logged() {
  local command
  : >"$2"
  "${@:3}" </dev/null >>"$2" 2>&1 &
  command=$!
  tail --pid="$command" --sleep-interval=0.2 --lines=+1 --follow "$2" | print_failures "$1"
  wait "$command"
}

# Of a runner's output on standard input: the name of each failed test, and the first lines of its message.
print_failures() { # name of the project
  local line lines_left=0
  sed --unbuffered 's/\x1b\[[0-9;]*m//g' | while IFS= read -r line; do
    case $line in
      '  Failed ClusterPortal.'*) say "FAILED in $1: ${line#  Failed }"; lines_left=8 ;;
      '  Error Message:'*) ;;
      '  Stack Trace:'*) lines_left=0 ;;
      *) if ((lines_left-- > 0)); then say "${line:0:300}"; fi ;;
    esac
  done
}

# run_project RESULTS PROJECT ARGUMENTS...: leaves PROJECT+SUITE.trx, and PROJECT+SUITE.crashed when the run did not come to its end.
# The whole output appears at the end, because several run at a time. The caller's array "around" has words to put before the command.
run_project() {
  local results=$1 project=$2 name=$2${suite:++$suite} began status=0; shift 2
  local limit=40m
  case ${suite:-} in
    soak | changed) limit=24h ;;
    selected) limit=24h; set -- --logger 'console;verbosity=detailed' "$@" ;; # with what the tests print
    journey | emulation) ;;
    *) set -- --blame-hang-timeout 10m --blame-hang-dump-type none "$@" ;; # names the test when none has ended for this long
  esac
  began=$(now)
  logged "$project" "$results/$name.log" timeout --kill-after=10 "$limit" "${around[@]}" \
    dotnet test "tests/$project/bin/Release/net11.0/ClusterPortal.${project%.Tests}.Tests.dll" --nologo --results-directory "$results" \
    --logger "trx;LogFileName=$name.trx" "$@" || status=$?
  say "--- $project, $(($(now) - began)) s"
  grep -v -e '^Test run for ' -e '^A total of ' -e '^VSTest version' -e '^Starting test execution' -e '^Results File' -e '^$' \
    -e '^VSTEST_ARTIFACTS_DIRECTORY' -e 'All tests finished running' -e '^\[xUnit.net [0-9:.]*\]   .*[^]]$' "$results/$name.log" | tail -n 400 || true
  grep -so 'Simulated: [^<]*' "$results/$name.trx" || true # how many histories ran
  ran_to_end "$status" "$results/$name.log" "$results/$name.trx" || touch "$results/$name.crashed"
}

# ran_to_end STATUS LOG TRX...: a failed test explains the status 1, but not a test host that died as well.
ran_to_end() {
  local status=$1 log=$2; shift 2
  if [ ! -f "$1" ] || grep -q -e 'Test Run Aborted' -e 'test run was aborted' "$log"; then return 1; fi
  [ "$status" -eq 0 ] || { [ "$status" -eq 1 ] && [[ $'\n'$(outcomes "$@") == *$'\nFailed'* ]]; }
}

# The tests that need ip_vs, all in one boot.
run_lab() { # results, filter
  local name=Lab${suite:++$suite} began status=0; began=$(now)
  logged Lab "$1/$name.log" lab_tests "$1/$name" "${2:-}" || status=$?
  ran_to_end "$status" "$1/$name.log" "$1/$name"/*.trx || touch "$1/$name.crashed"
  say "--- Lab, $(($(now) - began)) s"
  say "$(tail -n $((status == 0 ? 5 : 200)) "$1/$name.log" | sed 's/\x1b\[[0-9;]*m//g')" # its console has colours
}
