# shellcheck shell=bash
# Words to the person, and where things are.

# An ordinary Debian user has no sbin directory on the PATH, but may run nft and bridge in a user namespace.
[[ :$PATH: == *:/usr/sbin:* ]] || export PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin

# A proxy cannot reach the portal or the tests' servers on this machine's loopback.
no_proxy=${no_proxy:-${NO_PROXY:-}}
[[ $no_proxy == '*' || $no_proxy == *localhost,127.0.0.1,::1 ]] || no_proxy=${no_proxy:+$no_proxy,}localhost,127.0.0.1,::1
export no_proxy

# For commands that talk only to this machine and its network namespaces.
# shellcheck disable=SC2034 # some scripts that source this file do not use it
without_proxy=(env -u http_proxy -u https_proxy -u all_proxy -u HTTP_PROXY -u HTTPS_PROXY -u ALL_PROXY)

# The commit of the release from which the tests upgrade.
# shellcheck disable=SC2034 # as above
previous_release=6cad9800

say() { printf '%s\n' "$*"; }
step() { printf '\n==> %s\n' "$*"; }
fail() { printf 'portal: %s\n' "$*" >&2; exit 1; }

is_root() { [ "$(id -u)" -eq 0 ]; }
have() { command -v "$1" >/dev/null 2>&1; }
digest() { sha256sum | cut -c1-12; }

# Seconds since the epoch; for bounded waits.
now() { printf '%(%s)T' -1; }

# wait_for SECONDS COMMAND...: true as soon as the command is.
wait_for() {
  local until=$(($(now) + $1)); shift
  until "$@"; do
    [ "$(now)" -lt "$until" ] || return 1
    sleep 0.1
  done
}

# The value of a string property of flat JSON on standard input.
json_string() { sed -n 's/.*"'"$1"'" *: *"\([^"]*\)".*/\1/p' | head -n 1; }

# For .NET programs that end within minutes or mostly idle: by default they spend more time optimising their code than they gain from it.
# The runtime also counts no calls while new code is being loaded, which in a compiler or a test host is nearly always.
brief_settings=(DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=0x2000 DOTNET_TC_CallCountingDelayMs=0
  DOTNET_EnableWriteXorExecute=0 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0)

briefly() {
  local -x DOTNET_TieredCompilation=1 "${brief_settings[@]}"
  "$@"
}

# For millions of simulated steps: fewer and larger collections, the framework compiled for this processor, and a longer profile before code is optimised.
# No setting of a project does the same.
simulating() { DOTNET_TieredPGO=1 DOTNET_GCgen0size=0x4000000 DOTNET_ReadyToRun=0 DOTNET_TC_CallCountThreshold=0x400 "$@"; }

# The portal's simulations gain from the profile too, but end before compiling the framework again pays off.
simulating_briefly() { DOTNET_TieredPGO=1 DOTNET_GCgen0size=0x4000000 DOTNET_gcConcurrent=0 "$@"; }
