# shellcheck shell=bash
# Builds the portal and the agent into out/, for "up", "test", "bench" and "soak".

programs=$root/out
server_program=$programs/server/ClusterPortal.Server.dll
# By default the demo runs the agent on the installed .NET runtime: trimming and precompiling it would double the first start.
agent_program=${CLUSTERPORTAL_AGENT:-$programs/demo-agent/clusterportal-agent}

# Some build images turn the compiler server off, which makes a build with analyzers four times as slow.
export UseSharedCompilation=true

# Every verb restores and compiles through this function, so that the tests get the programs that a user gets.
# The analyzers change no output and take longer than the compiler, so only CI and the full suite run them.
msbuild() { # build or publish, project, more arguments
  local analyzers=false
  [ "${CI:-}" != true ] || analyzers=true
  DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=0x10000000 DOTNET_CLI_UI_LANGUAGE=en \
    briefly dotnet "$1" "$root/$2" -c Release -nologo -tl:off -nodeReuse:false -p:RestoreLockedMode=true -p:RunAnalyzers=$analyzers \
    "${@:3}" </dev/null
}

compile() { # project or solution
  msbuild build "$1" -v minimal | show_progress "$(now)" || fail "$1 does not build: see the messages above."
}

publish() { # project, folder, more arguments
  msbuild publish "$1" -o "$programs/$2" -v quiet "${@:3}" || fail "$1 does not build: see the messages above."
}

# The agent that users install. This script and its children use it from here on.
publish_agent() {
  release_program agent "$host_arch"
  rm -rf "$programs/agent"
  cp -r "$release/agent-$host_arch" "$programs/agent"
  agent_program=$programs/agent/clusterportal-agent
  export CLUSTERPORTAL_AGENT=$agent_program
}

# Changes when the SDK changes, or a source file is added, removed or written.
sources_fingerprint() (
  cd "$root"
  dotnet --list-sdks
  find Server Client Agent Shared docs examples CHANGELOG.md build/programs.* Directory.* global.json \
    -name bin -prune -o -name obj -prune -o -type f -printf '%p %s %T@\n' | LC_ALL=C sort | sha256sum
)

build_programs() {
  local began fingerprint stamp=$programs/fingerprint
  began=$(now) fingerprint=$(sources_fingerprint)
  if [ -e "$server_program" ] && [ -d "$programs/demo-agent" ] && [ "$(cat "$stamp" 2>/dev/null)" = "$fingerprint" ]; then
    say "The portal and the agent are up to date."
    return
  fi
  step "Building the portal and the agent (one or two minutes the first time)"
  rm -f "$stamp"
  compile build/programs.slnf
  publish Server/Server.csproj server --no-build
  # A copy, so that the next build does not replace the files of running agents.
  rm -rf "$programs/demo-agent" "$programs/demo-cli"
  cp -r "$root/Agent/Host/bin/Release/net11.0" "$programs/demo-agent"
  cp "$root/Agent/Demo/bin/Release/net11.0/ClusterPortal.Agent.Demo.dll" "$programs/demo-agent"
  say "$fingerprint" >"$stamp"
  say "built in $(($(now) - began)) s"
}

# Shortens MSBuild's output to a line for each project, and prints a line at least every ten seconds.
show_progress() { # start time
  local line status
  while :; do
    read -r -t 10 line && status=0 || status=$?
    if [ "$status" -gt 128 ]; then
      line="still working"
    elif [ "$status" -ne 0 ]; then
      return 0
    fi
    case $line in
      '' | Restored\ * | Build\ succeeded* | 0\ * | Time\ Elapsed* | *up-to-date*) continue ;;
      Determining\ *) line="restoring packages" ;;
      *' -> '*) line="compiled ${line%% -> *}" ;;
    esac
    printf '%4d s  %s\n' $(($(now) - $1)) "$line"
  done
}

simulate() {
  check_sdk
  compile tests/Agent.Simulation >&2
  dotnet "$root/tests/Agent.Simulation/bin/Release/net11.0/ClusterPortal.Agent.Simulation.dll" "$@"
}
