# shellcheck shell=bash
# "test changed": the checks and tests that a change can break, without NativeAOT, packages or guests.

test_changed() { # commit
  local suite=changed projects=() sources=() left_out=() base changes results status=0 with_standard=1
  [ $# -le 1 ] || fail "usage: ./portal test changed [COMMIT]"
  cd "$root" || exit
  git rev-parse --git-dir >/dev/null 2>&1 || fail "\"test changed\" needs a git checkout. Run ./portal test instead."
  base=$(git rev-parse --quiet --verify "${1:-$(default_base)}^{commit}") || fail "This checkout has no commit \"${1:-HEAD}\"."
  changes=$(changed_files "$base")
  prepare_suite
  if touches_only_test_classes "$changes"; then with_standard=0; fi
  select_changed "$changes"
  step "Files changed since ${base:0:8}: $(grep -c . <<<"$changes"). Test files that belong to them: $((${#sources[@]} + ${#left_out[@]}))"
  results=$(mktemp -d)
  stage_of "$results" "static checks" check_sources_if_possible
  stage_of "$results" "build" build_with_analyzers
  stage_of "$results" "migrations" check_migrations
  if ((with_standard)) || [ ${#sources[@]} -eq 0 ]; then stage_of "$results" "the standard suite" run_whole_standard; fi
  if [ ${#sources[@]} -gt 0 ]; then stage_of "$results" "the tests of the change" run_changed; fi
  print_stages "$results"
  name_left_out
  sum_results "$results" || status=1
  keep_results "$results" last
  return "$status"
}

touches_only_test_classes() { ! grep -qv '^tests/.*Tests\.cs$' <<<"$1"; } # changed files

# Sorts the tests of the changes into the caller's sources and left_out, and sets its projects.
select_changed() { # changed files
  local file
  while read -r file; do
    if is_standard_file "$file"; then
      ((with_standard)) || sources+=("$file")
    elif needs_release "$file" || ! needs_peers; then
      left_out+=("$file")
    else
      sources+=("$file")
    fi
  done < <(tests_of_changes <<<"$1")
  mapfile -t projects < <(for file in "${sources[@]}"; do say "${file%%/*}"; done | sort -u)
}

is_standard_file() { # file below tests
  local sources=("$1") projects=("${1%%/*}")
  selection_is_standard
}

needs_release() { # file below tests
  case ${1%%/*} in
    Lab | Journey.Tests | "$guests") true ;;
    *) grep -qE 'AgentProgram\.Released \?\? throw|CLUSTERPORTAL_\w+_AGENT|Setting\("PORTAL_RUNS' "tests/$1" ;;
  esac
}

check_sources_if_possible() {
  if needs_peers; then
    check_sources
  else
    check_format
    say "The linters of the scripts are installed only for root, so they do not run."
  fi
}

run_whole_standard() {
  local suite=standard projects
  mapfile -t projects < <(test_projects)
  run_standard
}

run_changed() {
  step "Testing $(basename -a -s .cs "${sources[@]}" | paste -sd' ')"
  prepare_selection
  if is_chosen EndToEnd.Tests; then build_programs; fi
  run_computing
  briefly run_real
  run_with_browser
  again "$results"
}

changed_filter() { # project
  local files classes
  mapfile -t files < <(printf '%s\n' "${sources[@]}" | grep "^$1/")
  classes=$(classes_in "${files[@]}" | sed 's/^/FullyQualifiedName~/' | paste -sd'|')
  if ((with_standard)); then say "($classes)&(Suite=extended|Suite=soak)"; else say "($classes)"; fi
}

name_left_out() {
  [ ${#left_out[@]} -gt 0 ] || return 0
  step "These also belong to the change, but need root, the released programs or a guest. Run one with ./portal test PROJECT NAME."
  printf '%s\n' "${left_out[@]%.cs}" |
    awk -F/ '{ names[$1] = names[$1] " " $NF } END { for (project in names) print project ":" names[project] }' | sort | fold -s -w 120
}
