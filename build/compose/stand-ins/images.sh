# shellcheck shell=bash
# Builds the images of docker-compose.yml without a registry or a daemon, on stand-ins for their base images.

compose_cache=${XDG_CACHE_HOME:-$HOME/.cache}/clusterportal-compose

# In namespaces of its own, so that no mount or compiler server outlasts it.
image_tool() {
  nice timeout 3600 unshare --mount --pid --fork --kill-child --mount-proc \
    buildah --root "$compose_cache/storage" --runroot "$compose_cache/run" --storage-driver overlay "$@" </dev/null
}

build_image() { # tag, Dockerfile, context, options...
  step "Building the image $1"
  # The OCI format has no HEALTHCHECK.
  image_tool build --pull-never --layers --isolation chroot --format docker --tag "$1" --file "$2" "${@:4}" "$3" ||
    fail "$2 does not build: see the messages above."
}

build_debian_stand_in() {
  local tag=docker.io/library/debian:13-slim container
  ! image_tool inspect --type image "$tag" >/dev/null 2>&1 || return 0
  step "Installing Debian 13 for the base images (once)"
  nice unshare --mount --uts --ipc --pid --fork --kill-child --mount-proc mmdebstrap --quiet --mode=root --variant=minbase \
    --aptopt='Acquire::Retries "3"' --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/'{doc,locale}'/*' \
    trixie "$compose_cache/debian.tar" http://deb.debian.org/debian </dev/null ||
    fail "Debian could not be installed: see the messages above."
  container=$(image_tool from scratch)
  image_tool add --quiet "$container" "$compose_cache/debian.tar" /
  image_tool config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$container"
  image_tool commit --quiet --rm --format docker "$container" "$tag"
  rm "$compose_cache/debian.tar"
}

build_compose_images() {
  local program stand_ins=$root/build/compose/stand-ins
  install_packages "buildah|builds container images without a daemon|have buildah" "mmdebstrap|installs their Debian|have mmdebstrap"
  mkdir -p "$compose_cache/nuget"
  check_space "$compose_cache" 8000
  build_debian_stand_in
  build_image docker.io/library/postgres:17 "$stand_ins/postgres.Dockerfile" "$stand_ins"
  build_image mcr.microsoft.com/dotnet/sdk:10.0 "$stand_ins/sdk.Dockerfile" "$DOTNET_ROOT"
  build_image mcr.microsoft.com/dotnet/aspnet:10.0 "$stand_ins/aspnet.Dockerfile" "$DOTNET_ROOT"
  for program in portal agent; do
    build_image "localhost/built-$program" "$root/build/compose/$program.Dockerfile" "$root" \
      --volume "$compose_cache/nuget:/root/.nuget/packages" \
      --volume "${SSL_CERT_FILE:-/etc/ssl/certs/ca-certificates.crt}:/run/host-certificates.crt:ro"
  done
}
