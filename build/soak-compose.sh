# shellcheck shell=bash
# "soak compose": runs the commands in the header of docker-compose.yml with Debian's Docker and Compose, in a guest.

# shellcheck source=build/compose/stand-ins/images.sh
source "$root/build/compose/stand-ins/images.sh"

compose_lab=compose$$

soak_compose() (
  is_root || fail "The machine lab needs root."
  compose_began=$(now)
  export MACHINES_DEBIAN=13 MACHINES_PACKAGES="docker.io docker-cli docker-compose docker-buildx" MACHINES_TIMEOUT=900
  check_sdk
  build_compose_images
  trap 'machines down "$compose_lab"' EXIT
  boot_compose_guest
  load_compose_images
  copy_compose_project
  MACHINES_TIMEOUT=3600 on_compose_guest 'cd /root/clusterportal && /root/journey.sh'
  say "docker-compose.yml passed in $(($(now) - compose_began)) s."
)

boot_compose_guest() {
  step "Booting a guest with Docker"
  # QEMU is too slow for the portal. User-mode Linux has no IPv4 nftables, so Docker needs Debian's other iptables.
  MACHINES_KERNEL=uml MACHINES_MEMORY=2048 machines up "$compose_lab" 1
  on_compose_guest 'update-alternatives --quiet --set iptables /usr/sbin/iptables-legacy'
  on_compose_guest 'systemctl start docker && docker --version && docker compose version'
}

load_compose_images() {
  local image archive=$compose_cache/image.tar
  step "Loading the images"
  for image in docker.io/library/postgres:17 localhost/built-{portal,agent}:latest; do
    rm -f "$archive"
    image_tool push --quiet "$image" "docker-archive:$archive:$image"
    machines run "$compose_lab" 1 'docker load --quiet' <"$archive"
  done
  rm "$archive"
}

on_compose_guest() { machines run "$compose_lab" 1 "$1" </dev/null; }

# The guest has no network to build with. Its Dockerfiles name the finished images, so that Compose still has to build and tag them.
copy_compose_project() {
  local program project=/root/clusterportal
  machines copy "$compose_lab" 1 "$root"/{docker-compose.yml,.dockerignore} "$project"
  machines copy "$compose_lab" 1 "$root/build/compose" "$project/build"
  machines copy "$compose_lab" 1 "$root/build"/{common.sh,compose/journey.sh} /root
  for program in portal agent; do
    say "FROM localhost/built-$program" | machines run "$compose_lab" 1 "cat >$project/build/compose/$program.Dockerfile"
  done
  # Mapping all compiled code twice is too slow for user-mode Linux.
  on_compose_guest "echo ENV DOTNET_EnableWriteXorExecute=0 >>$project/build/compose/portal.Dockerfile"
}
