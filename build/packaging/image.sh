# shellcheck shell=bash
# The agent's container image, as an archive for "docker load" and "podman load". It needs no engine, no registry and no root.

# The agent needs OpenSSL, sh and setsid. The others are for checks and hooks.
image_packages='base-files,base-passwd,netbase,ca-certificates,libssl3t64,dash,util-linux,coreutils,grep,sed,curl'
image_repository=localhost/clusterportal-agent

# Packages the agent's archive for the caller's arch, unless nothing in it has changed.
package_image() {
  local file=$packages/clusterportal-image-$version-linux-$arch.tar.gz stamp=$release/image-$arch.packaged work=$release/work
  local agent=$packages/clusterportal-agent-$version-linux-$arch.tar.gz base fingerprint
  base=${XDG_CACHE_HOME:-$HOME/.cache}/clusterportal/image-base-$arch-$(digest <"$packaging/image.sh").tar
  # A week bounds how long the image can lack Debian's security updates.
  [ -n "$(find "$base" -mtime -7 2>/dev/null)" ] || build_image_base "$base"
  fingerprint=$(cat "$base" "$agent" | sha256sum)
  if [ "$(cat "$stamp" 2>/dev/null)" = "$fingerprint" ] && [ -e "$file" ]; then
    say "The image for $arch is up to date."
    return
  fi
  step "Packaging the image for $arch"
  rm -rf "$work" "$stamp"
  mkdir -p "$work/image"
  cp "$base" "$work/image/debian.tar"
  stage_image_agent "$work/tree" "$agent"
  image_tar "$work/tree" >"$work/image/agent.tar"
  (cd "$work/image" && write_image_description)
  image_tar "$work/image" | gzip -6n >"$file"
  rm -rf "$work"
  say "$fingerprint" >"$stamp"
}

image_tar() (cd "$1" && tar --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" -c -- *)

# Debian's packages are only unpacked, because their scripts would need root, and an emulator for another arch.
build_image_base() { # archive
  local tree=$release/work/debian mirror=http://deb.debian.org keyring=/usr/share/keyrings/debian-archive-keyring.gpg
  install_packages "mmdebstrap|unpacks the image's Debian|have mmdebstrap" "debian-archive-keyring|verifies it|test -e $keyring"
  step "Fetching Debian 13 for the image for $arch"
  rm -rf "$release/work"
  mkdir -p "$release/work" "$(dirname "$1")"
  # shellcheck disable=SC2016 # the hook's shell expands them
  local describe='dpkg-deb -f "$deb" | sed "1a Status: install ok installed"; echo'
  # shellcheck disable=SC2016
  mmdebstrap --quiet --mode=chrootless --skip=check/chrootless --variant=extract --architectures="${deb_arch_of[$arch]}" \
    --aptopt='Acquire::Retries "3"' --keyring="$keyring" --include="$image_packages" \
    --extract-hook='for deb in "$1"/var/cache/apt/archives/*.deb; do '"$describe"'; done >"$1/packages"' \
    trixie "$tree" "deb $mirror/debian trixie main" "deb $mirror/debian-security trixie-security main" </dev/null ||
    fail "Debian could not be fetched for the image: see the messages above. To leave it out: ./portal package agent cli server ansible"
  (cd "$tree" && configure_image_base)
  rm -f "${1%-*}"-*.tar
  image_tar "$tree" >"$1.new"
  mv "$1.new" "$1"
}

configure_image_base() {
  mv packages var/lib/dpkg/status # for vulnerability scanners
  cat usr/share/ca-certificates/mozilla/*.crt >etc/ssl/certs/ca-certificates.crt
  cp usr/share/base-passwd/passwd.master etc/passwd
  cp usr/share/base-passwd/group.master etc/group
  rm -rf dev/* etc/{apt,hostname,resolv.conf} usr/share/{bash-completion,info,locale,man} var/{cache,lib}/apt
  find usr/share/doc -type f ! -name copyright -delete
  find . -type f -perm /6000 -exec chmod ug-s {} +
}

# The state directory is no VOLUME: the agent could not tell such an unnamed volume, which "down" abandons, from one that lasts.
stage_image_agent() { # tree, the agent's archive
  mkdir -p "$1"/{etc/clusterportal,usr/bin,var/lib/clusterportal-agent}
  chmod 0700 "$1/var/lib/clusterportal-agent"
  tar -x -f "$2" -C "$1" clusterportal-agent usr/sbin usr/share/doc
  rm "$1/clusterportal-agent"
  ln -s ../sbin/clusterportal-agent "$1/usr/bin/clusterportal"
}

# The health check asks only whether the agent answers. If it judged the cluster, a lost peer would get the last owner restarted.
write_image_description() {
  local second=000000000 created config
  created=$(date -u -d "@$SOURCE_DATE_EPOCH" +%FT%TZ)
  cat >config <<JSON
{
  "architecture": "${deb_arch_of[$arch]}", "os": "linux", "created": "$created",
  "config": {
    "Env": ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"],
    "Entrypoint": ["/usr/sbin/clusterportal-agent"], "Cmd": ["run"],
    "Healthcheck": {
      "Test": ["CMD", "/usr/sbin/clusterportal-agent", "status"],
      "Interval": 10$second, "Timeout": 20$second, "StartPeriod": 30$second, "Retries": 3
    },
    "Labels": { "org.opencontainers.image.title": "clusterportal-agent", "org.opencontainers.image.version": "$version" }
  },
  "rootfs": { "type": "layers", "diff_ids": ["sha256:$(sha256_of debian.tar)", "sha256:$(sha256_of agent.tar)"] },
  "history": [{ "created": "$created", "created_by": "Debian 13" }, { "created": "$created", "created_by": "The agent" }]
}
JSON
  config=$(sha256_of config).json
  mv config "$config"
  cat >manifest.json <<JSON
[{ "Config": "$config", "RepoTags": ["$image_repository:$version", "$image_repository:latest"], "Layers": ["debian.tar", "agent.tar"] }]
JSON
}

sha256_of() { sha256sum "$1" | cut -d' ' -f1; }
