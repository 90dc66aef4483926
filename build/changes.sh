# shellcheck shell=bash
# Finds the changed files, and their tests by the table in tests/README.md. Call these functions at the top of the checkout.

# The commit at which this work left its upstream branch or main. Where that leaves no change, the last commit counts as the change.
default_base() {
  local base
  base=$(git merge-base HEAD '@{upstream}' 2>/dev/null || git merge-base HEAD main 2>/dev/null || say HEAD)
  [ -n "$(changed_files "$base")" ] || base=$(git rev-parse --quiet --verify HEAD~1 || say HEAD)
  say "$base"
}

changed_files() { # commit
  git -c core.quotePath=false diff --name-only --no-renames "$1" --
  git -c core.quotePath=false ls-files --others --exclude-standard
}

# The test paths in the row whose product path is the longest that contains the file.
mapped_paths() { # file
  awk -F'|' -v file="$1/" '
    /^\| `/ {
      gsub(/[`,]/, "")
      for (i = split($2, paths, " "); i > 0; i--)
        if (index(file, paths[i] "/") == 1 && length(paths[i]) > longest) { longest = length(paths[i]); tests = $3 }
    }
    END { print tests }' tests/README.md
}

is_in_test_project() { [[ $1 =~ ^tests/([^/]+\.Tests|Lab)/ ]]; } # file

# A test class stands for itself, and a fixture or a base class for the tests of the nearest folder that has any.
tests_near() { # path below tests
  local path=$1
  if [[ $path == *Tests.cs && ! -e tests/$path ]]; then return; fi
  while [[ $path == */* && -z $(class_files "$path") ]]; do path=${path%/*}; done
  class_files "$path"
}

# The files that declare a test class.
class_files() ( # paths below tests
  cd tests || exit
  grep -rlsE --include='*.cs' --exclude-dir={bin,obj} '^public .*class \w+(Tests|Soak)\b' "$@" || true
)

mapped_tests() { # file
  local patterns pattern path
  read -r -a patterns <<<"$(mapped_paths "$1")"
  for pattern in "${patterns[@]}"; do
    while read -r path; do class_files "${path#tests/}"; done < <(compgen -G "tests/$pattern")
  done
}

# Of the changed files on standard input: the files of their tests, below tests.
tests_of_changes() {
  local file
  while read -r file; do
    if is_in_test_project "$file"; then tests_near "${file#tests/}"; else mapped_tests "$file"; fi
  done | sort -u
}

# The full names of the public classes in these files.
classes_in() ( # files below tests
  cd tests || exit
  awk '/^namespace / { space = $2; sub(/;/, "", space) }
    /^public / && match($0, /class [A-Za-z0-9_]+/) { print space "." substr($0, RSTART + 6, RLENGTH - 6) }' "$@" </dev/null
)
