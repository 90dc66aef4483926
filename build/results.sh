# shellcheck shell=bash
# Reads the trx files of a test run and gives the verdict.

expected_skips=${BASH_SOURCE[0]%/*}/expected-skips.txt

# outcomes FILE...: a line for each test case, with tabs between Passed, Failed or Skipped, its method, and its name with arguments.
outcomes() {
  local file
  for file in "$@"; do
    [ -f "$file" ] || continue
    awk -v OFS='\t' '
      function attribute(name) { return match($0, " " name "=\"[^\"]*") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : "" }
      /<UnitTestResult / {
        outcome = attribute("outcome"); method = name = attribute("testName"); sub(/\(.*/, "", method)
        print (outcome == "Passed" ? outcome : outcome == "NotExecuted" ? "Skipped" : "Failed"), method, name
      }' "$file"
  done
}

methods() { outcomes "$1" | awk -F'\t' -v outcome="$2" '$1 == outcome { print $2 }' | sort -u; } # trx file, outcome

# Like outcomes, for a whole run. A flaky test has passed.
final_outcomes() { # results
  touch "$1/flaky"
  outcomes "$1"/*.trx "$1"/Lab*/*.trx | awk -F'\t' -v OFS='\t' -v list="$1/flaky" '
    BEGIN { while ((getline name <list) > 0) flaky[name] }
    { if ($2 in flaky && $1 == "Failed") $1 = "Passed"; print }'
}

# Of the outcomes on standard input: the skipped methods that are not in the list.
unexpected_skips() {
  awk -F'\t' -v list="$expected_skips" '
    BEGIN { while ((getline line <list) > 0) if (split(line, words, " ") > 1 && line !~ /^#/) expected[words[1]] }
    $1 == "Skipped" && !($2 in expected) { print $2 }' | sort -u
}

explain_skips() { # methods
  say "These tests were skipped, and build/expected-skips.txt does not list them:"
  awk 'NR <= 40 { print "  " $0 } END { if (NR > 40) print "  and " NR - 40 " more" }' <<<"$1"
  if is_root; then
    say "A program or kernel feature that they need is missing: see the messages of the installation above."
  else
    say "Tests with namespaces, mounts and real servers need root, and this run was made by $(id -un)."
  fi
  say "On a machine that cannot run them, PORTAL_ALLOW_SKIPS=1 ./portal test accepts the skips."
}

# The CPU seconds that this machine has used since its boot.
cpu_seconds() { awk -v ticks="$(getconf CLK_TCK)" '$1 == "cpu" { print int(($2 + $3 + $4 + $7 + $8) / ticks) }' /proc/stat; }

# stage_of RESULTS NAME COMMAND...: runs the command, and records how long it took and how much CPU time the machine used meanwhile.
stage_of() {
  local stage_began cpu_before
  stage_began=$(now)
  cpu_before=$(cpu_seconds)
  "${@:3}"
  printf '%5d s  %5d s of CPU  %s\n' $(($(now) - stage_began)) $(($(cpu_seconds) - cpu_before)) "$2" >>"$1/stages"
}

print_stages() { # results
  step "Time of each stage"
  awk '{ print; total += $1; cpu += $3 } END { printf "%5d s  %5d s of CPU  in all\n", total, cpu }' "$1/stages"
}

# Ends with the one line of figures. Non-zero if a test failed or was skipped unexpectedly, a project crashed, or nothing ran.
sum_results() { # results
  local all unexpected file passed failed skipped
  all=$(final_outcomes "$1")
  passed=$(grep -c '^Passed' <<<"$all" || true)
  failed=$(grep -c '^Failed' <<<"$all" || true)
  skipped=$(grep -c '^Skipped' <<<"$all" || true)
  for file in "$1"/*.crashed; do
    [ -e "$file" ] || continue
    say "CRASHED: $(basename "$file" .crashed) did not run to its end"
    failed=$((failed + 1))
  done
  unexpected=$(unexpected_skips <<<"$all")
  [ "${PORTAL_ALLOW_SKIPS:-}" != 1 ] || unexpected=
  [ -z "$unexpected" ] || explain_skips "$unexpected"
  if [ "$skipped" -gt 0 ]; then say "$passed passed, $failed failed, $skipped skipped"; else say "$passed passed, $failed failed"; fi
  [ "$passed" -gt 0 ] && [ "$failed" -eq 0 ] && [ -z "$unexpected" ]
}
