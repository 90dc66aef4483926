# shellcheck shell=bash
# "soak compose": runs the commands in the header of docker-compose.yml with Debian's Docker and Compose, on a host of the lab.
# The lab reaches no registry, so the base images are stand-ins.

compose_lab=compose$$
compose_cache=${XDG_CACHE_HOME:-$HOME/.cache}/clusterportal-compose

soak_compose() (
  is_root || fail "The machine lab needs root."
  compose_began=$(now)
  trap 'machines down "$compose_lab"' EXIT
  prepare_compose_host
  on_compose_host 'cd /root/clusterportal && build/compose/journey.sh'
  say "docker-compose.yml passed in $(($(now) - compose_began)) s."
)

prepare_compose_host() {
  export MACHINES_DEBIAN=13 MACHINES_PACKAGES="docker.io docker-cli docker-compose docker-buildx" MACHINES_TIMEOUT=3600
  check_sdk
  mkdir -p "$compose_cache"
  check_space "$compose_cache" 8000
  step "Starting a host with Docker"
  machines up "$compose_lab" 1 --kernels 0 --containers
  on_compose_host 'systemctl start docker && docker --version && docker compose version'
  project_archive | machines run "$compose_lab" 1 'mkdir /root/clusterportal && tar -x -C /root/clusterportal'
  import_debian_stand_in
  copy_nuget_packages
  build_stand_ins
}

on_compose_host() { machines run "$compose_lab" 1 "$1" </dev/null; }

# The working tree, without what git ignores.
project_archive() { git -C "$root" ls-files -z --cached --others --exclude-standard | tar -c -C "$root" --null --ignore-failed-read -T -; }

# Containers cannot resolve the name of the lab's mirror.
import_debian_stand_in() {
  local archive=$compose_cache/debian.tar
  if [ -z "$(find "$archive" -mtime -7 2>/dev/null)" ]; then
    step "Installing Debian 13 for the base images"
    # shellcheck disable=SC2016 # the hook's shell expands it
    unshare --mount --uts --ipc --pid --fork --kill-child --mount-proc mmdebstrap --quiet --mode=root --variant=minbase --format=tar \
      --aptopt='Acquire::Retries "3"' --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/'{doc,locale}'/*' \
      --customize-hook='echo "deb http://10.77.0.254/debian trixie main" >"$1/etc/apt/sources.list"' \
      trixie "$archive.new" http://deb.debian.org/debian </dev/null || fail "Debian could not be installed: see the messages above."
    mv "$archive.new" "$archive"
  fi
  machines run "$compose_lab" 1 'docker import - debian:13-slim' <"$archive"
}

# Restores as the two Dockerfiles do, in a copy, so that the working tree keeps its own obj folders.
copy_nuget_packages() {
  local copy=$compose_cache/project
  local restore=(dotnet restore --verbosity quiet --packages "$compose_cache/nuget" -p:Configuration=Release -p:_IsPublishing=true)
  step "Fetching the NuGet packages"
  rm -rf "$copy"
  mkdir "$copy"
  project_archive | tar -x -C "$copy"
  (cd "$copy" && "${restore[@]}" Server/Server.csproj && "${restore[@]}" Agent/Host/Agent.Host.csproj --use-current-runtime)
  rm -rf "$copy"
  machines copy "$compose_lab" 1 "$compose_cache"/nuget/*/*/*.nupkg /root/nuget
}

build_stand_ins() {
  local folder=/root/clusterportal/build/compose/stand-ins
  step "Building the base images"
  machines copy "$compose_lab" 1 "$DOTNET_ROOT"/* /root/dotnet
  on_compose_host "cd $folder && docker build -q -t postgres:17 -f postgres.Dockerfile . &&
    docker build -q -t mcr.microsoft.com/dotnet/aspnet:11.0 -f aspnet.Dockerfile /root/dotnet &&
    docker build -q -t mcr.microsoft.com/dotnet/sdk:11.0 -f sdk.Dockerfile --build-context nuget=/root/nuget /root/dotnet"
}
