# shellcheck shell=bash
# "test NAME": finds the tests that a name selects, and prepares what they need. It reads the source, so nothing else is built.

test_projects() { (cd "$root/tests" && printf '%s\n' *.Tests Lab); }

project_named() { test_projects | grep -ixF -e "${1%/}" -e "$1.Tests"; }

# The test files that declare every part of a dotted name, in a namespace, a class or a method.
sources_declaring() ( # name, projects
  cd "$root/tests" || exit
  [[ $1 =~ ^[A-Za-z0-9_.+]+$ ]] || return 0
  candidates=$(grep -rlE --include='*.cs' --exclude-dir={bin,obj} '\[\w*(Fact|Theory)\b|class \w+Tests\b' "${@:2}" || true)
  for part in ${1//[.+]/ }; do
    candidates=$(xargs -r grep -liE "(^namespace|class|public (async )?(void|Task)) [A-Za-z0-9_.]*$part" <<<"$candidates" || true)
  done
  [ -z "$candidates" ] || say "$candidates"
)

# A mistyped name fails before anything is installed or built. The parts of an inherited test's name are in different files.
check_spelling() { # name
  local part
  [[ $1 =~ ^[A-Za-z0-9_.+]+$ ]] || return 0
  for part in ${1//[.+]/ }; do
    grep -rqiF --include='*.cs' --exclude-dir={bin,obj} "$part" "$root/tests" || fail "No test has \"$part\" in its name."
  done
}

# Sets the caller's projects. For a name that is no project, it also sets its suite, only (the name) and sources.
select_tests() { # nothing, a project, a name, or a project and a name
  mapfile -t projects < <(test_projects)
  [ $# -gt 0 ] || return 0
  if project_named "$1" >/dev/null; then
    projects=("$(project_named "$1")")
    only=${2:-}
    check_spelling "$only"
  else
    [ $# -eq 1 ] || { test_usage >&2; fail "There is no test project \"$1\"."; }
    only=$1
    mapfile -t projects < <(sources_declaring "$only" "${projects[@]}" | cut -d/ -f1 | sort -u)
    [ ${#projects[@]} -gt 0 ] || { test_usage >&2; fail "No project, test or guide has the name \"$1\"."; }
  fi
  [ -n "$only" ] || return 0
  suite=selected
  mapfile -t sources < <(sources_declaring "$only" "${projects[@]}")
  # These tests of the kernel's calls run in the lab.
  if is_chosen Agent.Linux.Tests && ! is_chosen Lab && selection_mentions 'class \w*(LinuxIpvs|OnVlan)'; then projects+=(Lab); fi
}

# Whether the source of a selected test matches. Without a list of sources, all of the chosen projects count.
selection_mentions() ( # regular expression
  cd "$root/tests" || exit
  grep -rqP --include='*.cs' --exclude-dir={bin,obj} -e "$1" "${sources[@]:-${projects[@]}}"
)

selection_is_standard() {
  local project
  for project in "${projects[@]}"; do suite=standard has_suite "$project" || return 1; done
  ! selection_mentions '"Suite", "(extended|soak)"|\[(?!Namespace)\w+(Fact|Theory)\b'
}

# The programs that only soak tests need, and that the cache of the peers therefore lacks.
prepare_selection() {
  if selection_mentions 'class CloudScriptTests'; then
    install_packages "awscli|runs the AWS script against a mock|test -x /usr/bin/aws" "hcloud-cli|the same for Hetzner|have hcloud"
  fi
  if selection_mentions 'class ConntrackdTests'; then
    install_packages "conntrackd|carries a gateway's connections over a move|test -x /usr/sbin/conntrackd"
  fi
  if selection_mentions '^namespace .*\.(Bgp|Lab)\b'; then
    install_packages "frr-pythontools|reloads FRR|test -x /usr/lib/frr/frr-reload.py"
  fi
  if selection_mentions CLUSTERPORTAL_PREVIOUS_AGENT; then publish_previous_agent; fi
}

# The agent of the previous release, built from the repository's history.
publish_previous_agent() {
  local folder=$release/$previous_release
  export CLUSTERPORTAL_PREVIOUS_AGENT=$folder/clusterportal-agent
  [ ! -e "$folder/clusterportal-agent" ] || return 0
  step "Building the agent of $previous_release"
  (
    source=$(mktemp -d)
    trap 'rm -rf "$source"' EXIT
    git -C "$root" archive "$previous_release" | tar -x -C "$source" || fail "This needs the commit $previous_release: use a full clone."
    use_previous_sdk
    cd "$source" || exit # global.json counts only from the working directory
    dotnet publish "$source/Agent/Host" -c Release -nologo -r linux-x64 -p:RestoreLockedMode=false -o "$folder" -v quiet \
      -p:RunAnalyzers=false -p:Native=true -p:CppCompilerAndLinker=gcc </dev/null
  )
}
