# shellcheck shell=bash
# Retry is opt-in: a failed test runs once more only if it has the trait Retry=allowed. That is for tests with real servers or browsers
# that cannot observe a split-brain or lost data. A crashed project and the lab never run again: what they saw is unknown.
most_second_chances=5

again() { # results
  local results=$1 file project names filter suite=''
  for file in "$results"/*.trx; do
    [ ! -e "${file%.trx}.crashed" ] || continue
    project=$(basename "$file" .trx)
    project=${project%+*}
    names=$(methods "$file" Failed)
    if [ -z "$names" ] || [ "$(wc -l <<<"$names")" -gt "$most_second_chances" ]; then continue; fi
    filter=$(awk '{ print "FullyQualifiedName=" $0 }' <<<"$names" | paste -sd'|')
    mkdir -p "$results/again"
    say "Retrying those failed tests of $project that allow it, if any"
    run_project "$results/again" "$project" --filter "($filter)&Retry=allowed&Proves!=safety" |
      sed 's/^No test matches.*/None of them allows a retry./'
    [ -e "$results/again/$project.crashed" ] || forgive "$results" "$project"
  done
}

# Adds to RESULTS/flaky each method that passed in all its cases the second time.
forgive() { # results, project
  local second=$1/again/$2.trx name
  while read -r name; do
    say "FLAKY: $name failed, and passed when it ran again alone"
    say "$name" >>"$1/flaky"
  done < <(comm -23 <(methods "$second" Passed) <({ methods "$second" Failed; methods "$second" Skipped; } | sort -u))
}
